// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.sender.JointReadRun;
import io.paxos.internal.group.sender.JointReadRun.Answered;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.KeyRanges;
import io.paxos.internal.node.apply.ReadTask.Kind;
import io.paxos.internal.node.time.ReadTime;
import io.paxos.internal.simulation.bank.SimulatedReadPort.Query;
import io.paxos.internal.simulation.host.HostCluster;
import io.paxos.internal.simulation.host.SimulatedHostProcess;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads all accounts of {@link ExchangeScenes} at one commit time, from random replicas. A <em>joint</em> read is a
 * {@link JointReadRun}. Any other one names a time in the recent past or the near future. It checks:
 *
 * <ul>
 *   <li>{@code ReadsAtATimeAreExact}: each answer has exactly the commands up to its time.
 *   <li>{@code ReadsAreNotOld}: a joint read includes all commands that were acknowledged before it began.
 *   <li>{@code JointReadsAreComplete}: a joint read shows each account, also during a split.
 *   <li>{@code MomentsBalance}: in a run without payments, the accounts have the first total at each answered time.
 *   <li>{@code JointReadsEnd}: after the faults, a joint read succeeds.
 * </ul>
 */
final class TimedReadScenes {

    /** The deadline of a read during the faults. A longer one would only pause the locks again and again. */
    private static final int READ_TIMEOUTS = 16;

    private static final int LAST_READ_TIMEOUTS = 100;

    private record Answer(int key, long micros, int count, int gain) {}

    private final HostCluster hosts;
    private final KeyHistories histories;
    private final boolean hasPayments;
    private final SplittableRandom random;
    private final long timeoutMillis;
    private final List<Answer> answers = new ArrayList<>();
    private int jointSuccesses;
    private String lastFailure = "it has not ended";

    TimedReadScenes(HostCluster hosts, KeyHistories histories, boolean hasPayments) {
        this.hosts = hosts;
        this.histories = histories;
        this.hasPayments = hasPayments;
        this.random = hosts.scheduler().independentRandom("timed reads");
        this.timeoutMillis = hosts.config().electionTimeoutMaxMillis();
    }

    /** Sometimes begins a read through this host. */
    void maybeRead(SimulatedHostProcess caller) {
        var port = new SimulatedReadPort(hosts, caller, random);
        long presentMicros = port.presentMicros();
        if (presentMicros > 0 && random.nextInt(16) == 0) {
            readJointly(port, READ_TIMEOUTS);
        } else if (presentMicros > 0 && random.nextInt(8) == 0) {
            var time = new ReadTime(Math.max(1, presentMicros + random.nextLong(-500_000, 100_000)), false);
            readOnce(port, time);
        }
    }

    /** Reads each key by itself, or each group as a whole. */
    private void readJointly(SimulatedReadPort port, int timeouts) {
        int[] countsMin = IntStream.range(0, KeyedCommand.KEYS)
                .map(histories::acknowledgedCountOf)
                .toArray();
        var run = new JointReadRun<List<Answer>>(
                port,
                timeouts * timeoutMillis,
                result -> onJointRead(result.values(), countsMin),
                failed -> lastFailure = failed.toString());
        if (random.nextBoolean()) {
            run.read((time, left, onEnded) -> port.send(queriesOfKeys(port), Kind.LINEARIZABLE, time, left, onEnded));
        } else {
            run.readAll(
                    port,
                    numbers -> (time, left, onEnded) ->
                            port.send(queriesOfGroups(port, numbers), Kind.LINEARIZABLE, time, left, onEnded));
        }
    }

    private void onJointRead(List<List<Answer>> parts, int[] countsMin) {
        List<Answer> found = parts.stream().flatMap(List::stream).toList();
        jointSuccesses++;
        hosts.require(hasAllKeys(found), "JointReadsAreComplete", found + " lacks a key");
        checkTotal(found);
        found.forEach(each -> hosts.require(
                each.count >= countsMin[each.key],
                "ReadsAreNotOld",
                each + " follows the acknowledged count " + countsMin[each.key]));
    }

    /** Does not confirm the list of groups, so the keys of a split can be missing. */
    private void readOnce(SimulatedReadPort port, ReadTime time) {
        List<Query<List<Answer>>> queries = random.nextBoolean()
                ? queriesOfKeys(port)
                : queriesOfGroups(
                        port, List.copyOf(hosts.checks().latest().groups().keySet()));
        port.send(queries, Kind.AT_LEAST, time, READ_TIMEOUTS * timeoutMillis, replies -> {
            List<Answer> found = replies.stream()
                    .flatMap(reply ->
                            reply instanceof Answered<List<Answer>> some ? some.value().stream() : Stream.empty())
                    .toList();
            if (hasAllKeys(found)) {
                checkTotal(found);
            }
        });
    }

    private static boolean hasAllKeys(List<Answer> found) {
        return found.stream().map(Answer::key).distinct().count() == KeyedCommand.KEYS;
    }

    private void checkTotal(List<Answer> found) {
        int total = found.stream().mapToInt(Answer::gain).sum();
        hosts.require(found.size() == KeyedCommand.KEYS, "MomentsBalance", found + " has a key twice");
        hosts.require(hasPayments || total == 0, "MomentsBalance", found + " shows a gain of " + total);
    }

    private List<Query<List<Answer>>> queriesOfKeys(SimulatedReadPort port) {
        return hosts.checks().latest().groups().values().stream()
                .flatMap(group -> keysIn(group.hashSlots()).stream().map(key -> queryOf(port, group, List.of(key))))
                .toList();
    }

    private List<Query<List<Answer>>> queriesOfGroups(SimulatedReadPort port, List<Integer> numbers) {
        return hosts.checks().latest().groups().values().stream()
                .filter(group -> numbers.contains(group.number()))
                .map(group -> queryOf(port, group, List.of()))
                .toList();
    }

    /** @param keys none for all keys of the group */
    private Query<List<Answer>> queryOf(SimulatedReadPort port, GroupRecord group, List<Integer> keys) {
        List<NodeId> running = group.fullVoters().stream()
                .filter(host -> port.replicaOf(group, host) != null)
                .toList();
        NodeId host = running.isEmpty() ? NodeId.NONE : running.get(random.nextInt(running.size()));
        List<Integer> hashSlots = keys.stream().map(KeyedCommand::hashSlotOf).toList();
        return new Query<>(group, host, hashSlots, (replica, time) -> {
            List<byte[]> named = keys.stream().map(KeyedCommand::bytesOf).toList();
            replica.exchange().reads().name(named);
            if (replica.ranges().refusalOf(named) != null) {
                return slot -> new JointReadRun.Locked<>();
            }
            GroupRange range = replica.ranges().range();
            HashSlotRange owned = range != null
                    ? range.owned()
                    : KeyRanges.atFounding(group.number(), hosts.settings().groups());
            KeyCounts counts = replica.keyCounts();
            List<Answer> found = (keys.isEmpty() ? keysIn(owned) : keys)
                    .stream()
                            .map(key -> new Answer(key, time.micros(), counts.countOf(key), counts.gainOf(key)))
                            .toList();
            return slot -> {
                answers.addAll(found);
                return new Answered<>(found);
            };
        });
    }

    private static List<Integer> keysIn(HashSlotRange range) {
        return IntStream.range(0, KeyedCommand.KEYS)
                .filter(key -> range.contains(KeyedCommand.hashSlotOf(key)))
                .boxed()
                .toList();
    }

    /** Call it after all commands have ended, because a command can get its time after the read. */
    void finish(SimulatedHostProcess caller) {
        hosts.require(
                hosts.await(
                        ExchangeScenes.END_ELECTION_TIMEOUTS,
                        () -> caller.core().commitClock().problems().isEmpty()
                                && caller.core().commitClock().presentMicros() > 0),
                "JointReadsEnd",
                "commit time does not work: " + caller.core().commitClock().problems());
        int earlier = jointSuccesses;
        readJointly(new SimulatedReadPort(hosts, caller, random), LAST_READ_TIMEOUTS);
        boolean succeeds = hosts.await(ExchangeScenes.END_ELECTION_TIMEOUTS, () -> jointSuccesses > earlier);
        hosts.require(succeeds, "JointReadsEnd", "no joint read succeeds after the faults: " + lastFailure);
        for (Answer answer : answers) {
            int count = histories.countAt(answer.key, answer.micros);
            hosts.require(answer.count == count, "ReadsAtATimeAreExact", answer + " should have the count " + count);
        }
    }
}

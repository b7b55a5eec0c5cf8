// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.paxos.internal.base.health.Problem;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.work.JoinsFile;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.storage.Storage;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Processes with automatic joins, on the production driver and in virtual time. Unlike in the simulator's cluster, two
 * processes can run under one node id. Each then receives all frames for that id.
 */
final class AutoJoinCluster {
    static final long TICK_MILLIS = 25;

    private static final int ALPHA = 4;
    private static final DriverOptions OPTIONS =
            DriverOptions.of(Timing.DEFAULT, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000);

    /** A machine with one data directory. */
    static final class Pod {
        final MemberId directory;
        final RecordLog log = new RecordLog();
        final Storage files = new MemoryStorage();
        List<NodeId> declared = List.of();
        long boot;
        JoinsFile joins;

        /** Null while the pod is down. */
        TurnedNode process;

        /** When this directory last ran with a list that had each node. */
        final Map<NodeId, Long> listedAtMillis = new TreeMap<>();

        Pod(MemberId directory) {
            this.directory = directory;
        }

        NodeId node() {
            return directory.node();
        }

        ReplicaStatus status() {
            return process.driver.replicaStatus();
        }

        List<String> problems() {
            return process.driver.autoJoin().problems().stream()
                    .map(Problem::text)
                    .toList();
        }
    }

    final List<Pod> pods = new ArrayList<>();
    final Set<Set<Pod>> cuts = new HashSet<>();
    long nowMillis = 1_000_000;
    int lossPercent;

    /** The newest history that any process has seen as chosen, or null before the founding. */
    MembershipHistory history;

    private final SplittableRandom random;

    AutoJoinCluster(SplittableRandom random) {
        this.random = random;
    }

    static List<NodeId> ids(int... numbers) {
        return IntStream.of(numbers).mapToObj(NodeId::new).toList();
    }

    Pod startEmpty(NodeId node, List<NodeId> declared) {
        return add(new MemberId(node, new Incarnation(random.nextLong(1, 1L << 31))), declared);
    }

    /** Starts a pod on a formatted directory with this identity. */
    Pod add(MemberId directory, List<NodeId> declared) {
        Pod pod = new Pod(directory);
        pods.add(pod);
        restart(pod, declared);
        return pod;
    }

    /** Ends the pod's process, which loses its unforced writes, and starts another. */
    void restart(Pod pod, List<NodeId> declared) {
        restart(pod, declared, StartMode.AUTO_JOIN);
    }

    void restart(Pod pod, List<NodeId> declared, StartMode mode) {
        pod.declared = declared;
        pod.process = new TurnedNode(
                pod.log,
                pod.log.recover(pod.directory, ++pod.boot),
                RestorePoint.NOTHING,
                new FoundingPlan(declared, new QuorumSystem.Majority(), ALPHA),
                mode,
                OPTIONS,
                new SubmissionLimiter(100, 100_000),
                1,
                random.nextLong(),
                Set.copyOf(declared));
        pod.joins = new JoinsFile(pod.files, pod.process.driver.autoJoin());
        pod.process.reachable =
                node -> pods.stream().anyMatch(other -> other.node().equals(node) && connects(pod, other));
    }

    /** Stops the pod, and deletes its directory. */
    void delete(Pod pod) {
        pod.process = null;
        pods.remove(pod);
    }

    boolean connects(Pod one, Pod other) {
        return one.process != null
                && other.process != null
                && (cuts.isEmpty() || one.equals(other) || !cuts.contains(Set.of(one, other)));
    }

    List<Pod> running() {
        return pods.stream().filter(pod -> pod.process != null).toList();
    }

    List<MemberId> voters() {
        return history == null ? List.of() : history.current().voters();
    }

    void tick() {
        nowMillis += TICK_MILLIS;
        List<Pod> running = running();
        for (Pod pod : running) {
            pod.process.turn(nowMillis);
            assertDoesNotThrow(pod.joins::storeChanges);
            pod.declared.forEach(node -> pod.listedAtMillis.put(node, nowMillis));
            updateHistory(pod.process);
        }
        for (Pod from : running) {
            for (TurnedNode.Sent sent : from.process.sent) {
                for (Pod to : running) {
                    if (to.node().equals(sent.to()) && connects(from, to) && random.nextInt(100) >= lossPercent) {
                        to.process.inbox.addLast(sent.frame());
                    }
                }
            }
            from.process.sent.clear();
        }
    }

    private void updateHistory(TurnedNode process) {
        for (Notice notice : process.notices) {
            if (notice instanceof Notice.FoundingActivated && history == null) {
                history = MembershipHistory.founded(
                        process.log.recover(process.self, 1).founding().membership());
            } else if (notice instanceof Notice.MembershipChanged changed
                    && changed.history().lastChangeSlot() > history.lastChangeSlot()) {
                history = changed.history();
            }
        }
        process.notices.clear();
    }

    void run(long millis) {
        for (long end = nowMillis + millis; nowMillis < end; ) {
            tick();
        }
    }

    /** Whether exactly these pods vote, and all of them are ready. */
    boolean hasSettledOn(Collection<Pod> expected) {
        return Set.copyOf(voters())
                        .equals(expected.stream().map(pod -> pod.directory).collect(Collectors.toSet()))
                && history.isComplete()
                && expected.stream().allMatch(pod -> pod.process != null && pod.process.driver.isReady());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.apply.ReadFailure;
import io.paxos.apply.ReadTask;
import io.paxos.model.HashSlotRange;
import io.paxos.placement.GroupRecord;
import io.paxos.placement.KeyRanges;
import io.paxos.split.GroupRange;
import io.paxos.time.ReadTime;
import io.paxos.time.ReadTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads all accounts of {@link ExchangeScenes} at one commit time, from random replicas. A <em>joint</em> read chooses
 * its times as in production. Any other one names a time in the recent past or the near future. It checks:
 *
 * <ul>
 *   <li>{@code ReadsAtATimeAreExact}: each answer has exactly the commands up to its time.
 *   <li>{@code ReadsAreNotOld}: a joint read includes all commands that were acknowledged before it began.
 *   <li>{@code MomentsBalance}: in a run without payments, the accounts have the first total at each answered time.
 *   <li>{@code JointReadsEnd}: after the faults, a joint read succeeds.
 * </ul>
 */
final class TimedReadScenes {

    private static final int ATTEMPTS_MAX = 12;
    private static final int READ_TIMEOUTS = 8;
    private static final long DELAY_MICROS_MAX = 5_000;

    private record Answer(int key, long micros, int count, int gain) {}

    private final HostCluster hosts;
    private final KeyHistories histories;
    private final boolean hasPayments;
    private final SplittableRandom random;
    private final long timeoutMillis;
    private final List<Answer> answers = new ArrayList<>();
    private int jointSuccesses;

    TimedReadScenes(HostCluster hosts, KeyHistories histories, boolean hasPayments) {
        this.hosts = hosts;
        this.histories = histories;
        this.hasPayments = hasPayments;
        this.random = hosts.scheduler().independentRandom("timed reads");
        this.timeoutMillis = hosts.config().electionTimeoutMaxMillis();
    }

    /** Sometimes begins a read through this host. */
    void maybeRead(SimulatedHostProcess caller) {
        long presentMicros = caller.core().commitClock().presentMicros();
        if (presentMicros > 0 && random.nextInt(16) == 0) {
            new Audit(caller, new ReadTimes()).attempt();
        } else if (presentMicros > 0 && random.nextInt(8) == 0) {
            var time = new ReadTime(Math.max(1, presentMicros + random.nextLong(-500_000, 100_000)), false);
            new Audit(caller, null).send(time);
        }
    }

    /** One read of all accounts, with its attempts. */
    private final class Audit {
        private final SimulatedHostProcess caller;

        /** Null unless this is a joint read. */
        private final @Nullable ReadTimes times;

        private final int[] countsMin = IntStream.range(0, KeyedCommand.KEYS)
                .map(histories::acknowledgedCountOf)
                .toArray();

        // The latest attempt.
        private final List<Answer> found = new ArrayList<>();
        private int attempts;
        private long beganMicros;
        private int openReads;
        private boolean wasLocked;
        private boolean hasFailed;

        Audit(SimulatedHostProcess caller, @Nullable ReadTimes times) {
            this.caller = caller;
            this.times = times;
        }

        /** As in production, a read ends at its deadline. Otherwise it would only pause the locks again and again. */
        void attempt() {
            if (times != null && attempts++ < ATTEMPTS_MAX) {
                long presentMicros = caller.core().commitClock().presentMicros();
                ReadTime time = times.next(presentMicros);
                if (time.micros() - presentMicros < 1_000 * READ_TIMEOUTS * timeoutMillis) {
                    send(time);
                }
            }
        }

        /** Reads each key by itself, or each group as a whole. */
        void send(ReadTime time) {
            found.clear();
            beganMicros = hosts.nowMicros();
            wasLocked = false;
            hasFailed = false;
            boolean readsWholeGroups = random.nextBoolean();
            for (SimulatedGroup<?, ?, ?> group : hosts.checks().groups()) {
                GroupRecord known = hosts.checks().latest().groups().get(group.group());
                if (known == null || known.fullVoters().isEmpty() || group.isRetired()) {
                    continue;
                }
                List<List<Integer>> reads = readsWholeGroups
                        ? List.of(List.of())
                        : keysIn(known.hashSlots()).stream().map(List::of).toList();
                for (List<Integer> keys : reads) {
                    SimulatedNode node = group.cluster()
                            .node(known.fullVoters()
                                    .get(random.nextInt(known.fullVoters().size())));
                    openReads++;
                    hosts.scheduler().after(random.nextLong(1, DELAY_MICROS_MAX), () -> read(group, node, keys, time));
                }
            }
        }

        private void read(SimulatedGroup<?, ?, ?> group, SimulatedNode node, List<Integer> keys, ReadTime time) {
            SimulatedProcess replica = node.process();
            if (replica == null) {
                onRead(List.of(), ReadFailure.Kind.CLOSED);
                return;
            }
            var reader = new AccountReader(this, group, replica, keys, time.micros());
            ReadTask.Kind kind = times == null ? ReadTask.Kind.AT_LEAST : ReadTask.Kind.LINEARIZABLE;
            replica.enqueue(
                    driver -> driver.read(new ReadTask(kind, 0, 0, READ_TIMEOUTS * timeoutMillis, reader, time)));
        }

        void onRead(List<Answer> some, ReadFailure.@Nullable Kind failure) {
            found.addAll(some);
            answers.addAll(some);
            hasFailed |= failure != null;
            wasLocked |= failure == ReadFailure.Kind.LOCKED_AT_TIME;
            if (--openReads > 0) {
                return;
            }
            // A group that a split has created meanwhile is missing. In production, the list of groups shows that.
            if (!hasFailed && found.stream().map(Answer::key).distinct().count() == KeyedCommand.KEYS) {
                check();
            } else if (times != null) {
                if (wasLocked) {
                    times.onLocked();
                } else {
                    times.onPassed((hosts.nowMicros() - beganMicros) / 1_000);
                }
                hosts.scheduler().after(1, this::attempt);
            }
        }

        private void check() {
            int total = found.stream().mapToInt(Answer::gain).sum();
            require(found.size() == KeyedCommand.KEYS, "MomentsBalance", found + " has a key twice");
            require(hasPayments || total == 0, "MomentsBalance", found + " shows a gain of " + total);
            if (times != null) {
                jointSuccesses++;
                found.forEach(each -> require(
                        each.count >= countsMin[each.key],
                        "ReadsAreNotOld",
                        each + " follows the acknowledged count " + countsMin[each.key]));
            }
        }
    }

    private final class AccountReader implements ReadTask.Reader {
        private final Audit audit;
        private final SimulatedGroup<?, ?, ?> group;
        private final SimulatedProcess replica;
        private final List<Integer> keys;
        private final long micros;

        /** Null if a split has taken the key. */
        private @Nullable List<Answer> result;

        private boolean hasEnded;

        AccountReader(
                Audit audit, SimulatedGroup<?, ?, ?> group, SimulatedProcess replica, List<Integer> keys, long micros) {
            this.audit = audit;
            this.group = group;
            this.replica = replica;
            this.keys = keys;
            this.micros = micros;
        }

        @Override
        public void read() {
            List<byte[]> named = keys.stream().map(KeyedCommand::bytesOf).toList();
            replica.exchange().reads().name(named);
            GroupRange range = replica.ranges().range();
            HashSlotRange owned = range != null
                    ? range.owned()
                    : KeyRanges.atFounding(group.group(), hosts.settings().groups());
            KeyCounts counts = replica.keyCounts();
            result = replica.ranges().refusalOf(named) != null
                    ? null
                    : (keys.isEmpty() ? keysIn(owned) : keys)
                            .stream()
                                    .map(key -> new Answer(key, micros, counts.countOf(key), counts.gainOf(key)))
                                    .toList();
        }

        @Override
        public void answered(long slot, long ageMillis) {
            end(result == null ? List.of() : result, result == null ? ReadFailure.Kind.LOCKED_AT_TIME : null);
        }

        @Override
        public void failed(ReadFailure failure) {
            end(List.of(), failure.kind());
        }

        private void end(List<Answer> some, ReadFailure.@Nullable Kind failure) {
            if (!hasEnded) {
                hasEnded = true;
                audit.onRead(some, failure);
            }
        }
    }

    private static List<Integer> keysIn(HashSlotRange range) {
        return IntStream.range(0, KeyedCommand.KEYS)
                .filter(key -> range.contains(KeyedCommand.hashSlotOf(key)))
                .boxed()
                .toList();
    }

    /** Call it after all commands have ended, because a command can get its time after the read. */
    void finish(SimulatedHostProcess caller, Predicate<BooleanSupplier> await) {
        require(
                await.test(() -> caller.core().commitClock().problems().isEmpty()
                        && caller.core().commitClock().presentMicros() > 0),
                "JointReadsEnd",
                "commit time does not work: " + caller.core().commitClock().problems());
        int earlier = jointSuccesses;
        new Audit(caller, new ReadTimes()).attempt();
        require(await.test(() -> jointSuccesses > earlier), "JointReadsEnd", "no joint read succeeds after the faults");
        for (Answer answer : answers) {
            int count = histories.countAt(answer.key, answer.micros);
            require(answer.count == count, "ReadsAtATimeAreExact", answer + " should have the count " + count);
        }
    }

    private void require(boolean condition, String property, String explanation) {
        if (!condition && hosts.checks().violation() == null) {
            hosts.checks().report(property, explanation);
        }
    }
}

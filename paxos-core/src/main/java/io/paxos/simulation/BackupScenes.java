// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.apply.ReadFailure;
import io.paxos.apply.ReadTask;
import io.paxos.backup.BackupWriter;
import io.paxos.hostlog.HostLog;
import io.paxos.model.NodeId;
import io.paxos.node.DriverInput;
import io.paxos.placement.GroupRecord;
import io.paxos.placement.Placement;
import io.paxos.time.ReadTime;
import io.paxos.time.ReadTimes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Takes backups of one moment, in the steps of {@link io.paxos.PaxosHost#backupConsistently}. It restores each one as a
 * {@link RestoredBank}. Runs with stores have none, because that bank keeps its state in memory. It checks:
 *
 * <ul>
 *   <li>{@code BackupsShowOneMoment}: each restored account has exactly the commands up to the backup's time.
 *   <li>{@code BackupsBalance}: the restored transactions and messages end, and the accounts then have the first total.
 *   <li>{@code BackupsEnd}: after the faults, a backup succeeds.
 * </ul>
 */
final class BackupScenes {

    private static final int BEGINS_ONE_IN = 12;
    private static final int READS_MAX = 8;
    private static final int COPIES_MAX = 8;
    private static final int LEASE_TIMEOUTS = 100;

    private record Moment(long micros, List<Integer> counts) {}

    private final HostCluster hosts;
    private final KeyHistories histories;
    private final SplittableRandom random;
    private final long timeoutMillis;
    private final List<Moment> restored = new ArrayList<>();
    private boolean isRunning;
    private String lastFailure = "no backup can begin";

    BackupScenes(HostCluster hosts, KeyHistories histories) {
        this.hosts = hosts;
        this.histories = histories;
        this.random = hosts.scheduler().independentRandom("backups");
        this.timeoutMillis = hosts.config().electionTimeoutMaxMillis();
    }

    /** Sometimes begins a backup through this host. */
    void maybeBegin(SimulatedHostProcess caller) {
        if (hosts.hasFaults() && random.nextInt(BEGINS_ONE_IN) == 0) {
            begin(caller);
        }
    }

    private void begin(SimulatedHostProcess caller) {
        if (isRunning
                || hosts.config().hasStores()
                || caller.core().commitClock().presentMicros() == 0) {
            return;
        }
        Placement placement = hosts.checks().latest();
        List<Source> sources = new ArrayList<>();
        for (SimulatedGroup<?, ?, ?> group : hosts.checks().groups()) {
            GroupRecord known = placement.groups().get(group.group());
            if (known != null && known.log() != null && !known.fullVoters().isEmpty()) {
                NodeId host =
                        known.fullVoters().get(random.nextInt(known.fullVoters().size()));
                sources.add(new Source(group, group.cluster().node(host)));
            }
        }
        if (!sources.isEmpty() && sources.size() == placement.groups().size()) {
            isRunning = true;
            new Attempt(caller, placement, sources).prepare();
        }
    }

    /** The replica that provides the backup of a group. */
    private static final class Source {
        final SimulatedGroup<?, ?, ?> group;
        final SimulatedNode node;
        long slot;
        byte @Nullable [] backup;

        Source(SimulatedGroup<?, ?, ?> group, SimulatedNode node) {
            this.group = group;
            this.node = node;
        }

        void enqueue(DriverInput input) {
            SimulatedProcess replica = node.process();
            if (replica != null) {
                replica.enqueue(input);
            }
        }

        /** Reads a copy, because the writer would wait in real time for a directory that is in use. */
        void copy(SplittableRandom random) throws IOException {
            var copy = new SimulatedDisk("source", random.split());
            copy.rollBack(node.disk().copy());
            copy.placeNextTo(node.disk().sibling(HostLog.DIRECTORY));
            var out = new ByteArrayOutputStream();
            var unused = new BackupWriter(copy, warning -> {}, 0, false)
                    .endingAt(slot)
                    .writeToStream(out);
            backup = out.toByteArray();
        }
    }

    private final class Attempt {

        private final SimulatedHostProcess caller;
        private final Placement before;
        private final List<Source> sources;
        private final ReadTimes times = new ReadTimes();
        private int reads;
        private int copies;
        private long micros;

        Attempt(SimulatedHostProcess caller, Placement before, List<Source> sources) {
            this.caller = caller;
            this.before = before;
            this.sources = sources;
        }

        void prepare() {
            for (Source source : sources) {
                source.enqueue(driver -> {
                    driver.snapshots().keepForBackup(LEASE_TIMEOUTS * timeoutMillis);
                    var unused = driver.snapshots().takeNow();
                });
            }
            hosts.scheduler().after(random.nextLong(1, 500 * timeoutMillis), this::findSlots);
        }

        private void findSlots() {
            ReadTime time = times.next(caller.core().commitClock().presentMicros());
            micros = time.micros();
            long beganMicros = hosts.nowMicros();
            List<SlotReader> readers = sources.stream().map(SlotReader::new).toList();
            readers.forEach(reader -> reader.source.enqueue(driver ->
                    driver.read(new ReadTask(ReadTask.Kind.LINEARIZABLE, 0, 0, 4 * timeoutMillis, reader, time))));
            awaitSlots(readers, beganMicros);
        }

        private void awaitSlots(List<SlotReader> readers, long beganMicros) {
            long elapsedMillis = (hosts.nowMicros() - beganMicros) / 1_000;
            if (readers.stream().allMatch(reader -> reader.isAnswered)) {
                readers.forEach(reader -> reader.source.slot = reader.slot);
                copy();
            } else if (readers.stream().noneMatch(reader -> reader.hasFailed) && elapsedMillis < 4 * timeoutMillis) {
                hosts.scheduler().after(50 * timeoutMillis, () -> awaitSlots(readers, beganMicros));
            } else if (++reads < READS_MAX) {
                times.onPassed(elapsedMillis);
                findSlots();
            } else {
                end("no time suits all groups");
            }
        }

        /** A replica records its commit index a little later than it applies a slot. So a copy can need repeating. */
        private void copy() {
            Placement after = hosts.checks().latest();
            if (!before.groups().keySet().equals(after.groups().keySet())) {
                end("a group was created, split or deleted meanwhile");
                return;
            }
            try {
                for (Source source : sources) {
                    if (source.backup == null) {
                        source.copy(random);
                    }
                }
            } catch (IOException failed) {
                if (++copies < COPIES_MAX) {
                    hosts.scheduler().after(250 * timeoutMillis, this::copy);
                } else {
                    end(failed.toString());
                }
                return;
            }
            restore();
            end("");
        }

        private void restore() {
            var bank = new RestoredBank(before, random.split());
            String backup = "the backup at " + micros;
            try {
                for (Source source : sources) {
                    bank.restore(source.group, Objects.requireNonNull(source.backup));
                }
            } catch (IOException failed) {
                require(false, "BackupsBalance", backup + " cannot be restored: " + failed);
                return;
            }
            restored.add(new Moment(
                    micros,
                    IntStream.range(0, KeyedCommand.KEYS)
                            .mapToObj(bank::countOf)
                            .toList()));
            require(bank.settle(), "BackupsBalance", backup + " has a transaction or a message that never ends");
            require(bank.gain() == 0, "BackupsBalance", backup + " shows a gain of " + bank.gain());
        }

        private void end(String failure) {
            lastFailure = failure;
            isRunning = false;
            sources.forEach(
                    source -> source.enqueue(driver -> driver.snapshots().keepForBackup(0)));
        }
    }

    /** Reads no state, and so meets no lock. */
    private static final class SlotReader implements ReadTask.Reader {
        final Source source;
        long slot;
        boolean isAnswered;
        boolean hasFailed;

        SlotReader(Source source) {
            this.source = source;
        }

        @Override
        public void read() {
            Objects.requireNonNull(source.node.process()).exchange().reads().useNoKeys();
        }

        @Override
        public void answered(long answeredSlot, long ageMillis) {
            slot = answeredSlot;
            isAnswered = true;
        }

        @Override
        public void failed(ReadFailure failure) {
            hasFailed = true;
        }
    }

    /** Call it after the faults, while the clients still run. */
    void requireBackup(SimulatedHostProcess caller, Predicate<BooleanSupplier> await) {
        int earlier = restored.size();
        boolean succeeds = hosts.config().hasStores()
                || await.test(() -> {
                    begin(caller);
                    return restored.size() > earlier;
                });
        require(succeeds, "BackupsEnd", "no backup succeeds after the faults: " + lastFailure);
    }

    /** Call it after all commands have ended, because a command can get its time after the backup. */
    void checkMoments() {
        for (Moment moment : restored) {
            List<Integer> counts = IntStream.range(0, KeyedCommand.KEYS)
                    .mapToObj(key -> histories.countAt(key, moment.micros))
                    .toList();
            require(moment.counts.equals(counts), "BackupsShowOneMoment", moment + " should have the counts " + counts);
        }
    }

    private void require(boolean condition, String property, String explanation) {
        if (!condition && hosts.checks().violation() == null) {
            hosts.checks().report(property, explanation);
        }
    }
}

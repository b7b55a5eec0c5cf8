// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.model.HoldName;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The readers of the log in a run with {@link FaultClass#LOG_READERS}. Other runs have none. */
final class SimulatedLogReaders {
    private static final int READERS_MAX = 3;

    private final SimulatedCluster cluster;
    private final List<SimulatedLogReader> readers = new ArrayList<>();

    SimulatedLogReaders(SimulatedCluster cluster) {
        this(cluster, true);
    }

    SimulatedLogReaders(SimulatedCluster cluster, boolean mayRead) {
        this.cluster = cluster;
        if (mayRead && cluster.config().has(FaultClass.LOG_READERS)) {
            LogChecks checks = new LogChecks(cluster);
            cluster.setLogObserver(checks);
            SplittableRandom random = cluster.scheduler().independentRandom("readers of the log");
            for (int i = random.nextInt(READERS_MAX); i >= 0; i--) {
                readers.add(new SimulatedLogReader(cluster, checks, new HoldName("reader-" + i), random.split()));
            }
        }
    }

    void start() {
        readers.forEach(SimulatedLogReader::start);
    }

    void stop() {
        readers.forEach(SimulatedLogReader::stop);
    }

    void freezeHolds() {
        readers.forEach(SimulatedLogReader::freezeHold);
    }

    void releaseHolds() {
        readers.forEach(SimulatedLogReader::releaseHold);
    }

    /** Returns all readers to the first position. */
    void rewind() {
        readers.forEach(SimulatedLogReader::rewind);
    }

    /** Runs the cluster until all readers have passed the slot. Reports a violation if they miss the deadline. */
    void readUpTo(long slot, ExtraPhase phase, long waitMillis) {
        if (readers.isEmpty() || cluster.recorder().hasViolation()) {
            return;
        }
        readers.forEach(reader -> reader.readUpTo(slot));
        if (!phase.await(waitMillis, () -> readers.stream().allMatch(SimulatedLogReader::isDone))) {
            cluster.recorder()
                    .reportViolation("ProgressAfterFaults", "the log ends at slot " + slot + ", but has " + readers);
        }
    }
}

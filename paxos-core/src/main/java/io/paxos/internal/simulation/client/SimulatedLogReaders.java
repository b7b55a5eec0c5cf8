// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.simulation.fault.ExtraPhase;
import io.paxos.internal.simulation.host.RelayedClients;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.HoldName;
import io.paxos.simulation.FaultClass;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The readers of one log: some at its nodes with {@link FaultClass#LOG_READERS}, and one if hosts use relays. */
public final class SimulatedLogReaders {
    private static final int READERS_MAX = 3;

    private final SimulatedCluster cluster;
    private final List<SimulatedLogReader> readers = new ArrayList<>();
    private @Nullable LogChecks checks;
    private @Nullable RelayedLogReader relayed;

    public SimulatedLogReaders(SimulatedCluster cluster) {
        this(cluster, true);
    }

    public SimulatedLogReaders(SimulatedCluster cluster, boolean mayRead) {
        this.cluster = cluster;
        if (mayRead && cluster.config().has(FaultClass.LOG_READERS)) {
            SplittableRandom random = cluster.scheduler().independentRandom("readers of the log");
            for (int i = random.nextInt(READERS_MAX); i >= 0; i--) {
                readers.add(new SimulatedLogReader(cluster, checks(), new HoldName("reader-" + i), random.split()));
            }
        }
    }

    /** Returns the checks of the log. The first call must precede the first slot. */
    public LogChecks checks() {
        if (checks == null) {
            checks = new LogChecks(cluster);
            cluster.setLogObserver(checks);
        }
        return checks;
    }

    public void addRelayed(RelayedClients relays) {
        relayed = new RelayedLogReader(cluster, relays, checks());
    }

    public @Nullable RelayedLogReader relayed() {
        return relayed;
    }

    public void start() {
        readers.forEach(SimulatedLogReader::start);
        if (relayed != null) {
            relayed.start();
        }
    }

    public void stop() {
        readers.forEach(SimulatedLogReader::stop);
        if (relayed != null) {
            relayed.stop();
        }
    }

    public void freezeHolds() {
        readers.forEach(SimulatedLogReader::freezeHold);
        if (relayed != null) {
            relayed.freezeHold();
        }
    }

    public void releaseHolds() {
        readers.forEach(SimulatedLogReader::releaseHold);
        if (relayed != null) {
            relayed.releaseHold();
        }
    }

    /** Returns all readers to the first position. */
    public void rewind() {
        readers.forEach(SimulatedLogReader::rewind);
    }

    /** Runs the cluster until all readers have passed the slot. Reports a violation if they miss the deadline. */
    public void readUpTo(long slot, ExtraPhase phase, long waitMillis) {
        if (checks == null || cluster.recorder().hasViolation()) {
            return;
        }
        readers.forEach(reader -> reader.readUpTo(slot));
        if (relayed != null) {
            relayed.readUpTo(slot);
        }
        if (!phase.await(waitMillis, this::areDone)) {
            cluster.reportViolation("ProgressAfterFaults", "the log ends at slot " + slot + ", but has " + this);
        }
    }

    private boolean areDone() {
        return readers.stream().allMatch(SimulatedLogReader::isDone) && (relayed == null || relayed.isDone());
    }

    @Override
    public String toString() {
        return readers + (relayed == null ? "" : " and " + relayed);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.model.HoldName;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.fault.ExtraPhase;
import io.paxos.internal.simulation.host.RelayedClients;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The readers of one log: some at its nodes with {@link FaultClass#LOG_READERS}, and one if hosts use relays. */
public final class SimulatedLogReaders {
    private static final int READERS_MAX = 3;

    private final SimulatedCluster cluster;
    private final List<PagedReader> readers = new ArrayList<>();
    private @Nullable LogChecks checks;
    private @Nullable RelayedLogReader relayed;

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

    /** Lets the node's log give way from now on. */
    public void allowGivingWay(SimulatedNode node) {
        if (checks != null) {
            checks.promisesOf(node).waive();
        }
    }

    public void addRelayed(RelayedClients relays) {
        relayed = new RelayedLogReader(cluster, relays, checks());
        readers.add(relayed);
    }

    public @Nullable RelayedLogReader relayed() {
        return relayed;
    }

    public void start() {
        readers.forEach(PagedReader::start);
    }

    public void stop() {
        readers.forEach(PagedReader::stop);
    }

    public void freezeHolds() {
        readers.forEach(reader -> reader.holdOneIn = 0);
    }

    public void releaseHolds() {
        readers.forEach(PagedReader::releaseHold);
    }

    /** Returns all readers to the first position. */
    public void rewind() {
        readers.forEach(reader -> reader.from = Position.FIRST);
    }

    /** Runs the cluster until all readers have passed the slot. Reports a violation if they miss the deadline. */
    public void readUpTo(long slot, ExtraPhase phase, long waitMillis) {
        if (checks == null || cluster.recorder().hasViolation()) {
            return;
        }
        readers.forEach(reader -> reader.readUpTo(slot));

        if (!phase.await(waitMillis, () -> readers.stream().allMatch(PagedReader::isDone))) {
            cluster.reportViolation("ProgressAfterFaults", "the log ends at slot " + slot + ", but has " + readers);
        }
    }
}

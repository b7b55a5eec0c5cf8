// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.NodeId;

/**
 * Checks the readiness of one process: without faults, a node that reports "ready" completes a command in time. A node
 * may notice late that it cannot serve, so only the time in which it stays ready counts. Under load, any one of its
 * commands suffices.
 */
public final class ReadyNodesServe {
    /** Under load, a node may need long for one command. A slow state machine even stays ready for ten seconds. */
    private static final long LOADED_MILLIS_MIN = 12_000;

    private static final int LOADED_TIMEOUTS = 30;
    private static final long NOT_WAITING = Long.MAX_VALUE;

    private final SimulatedCluster cluster;
    private final NodeId node;
    private int waitingCommands;
    private long waitingSinceMicros = NOT_WAITING;

    public ReadyNodesServe(SimulatedCluster cluster, NodeId node) {
        this.cluster = cluster;
        this.node = node;
    }

    /** Returns the time limit for a cluster whose clients may overload it. */
    static long limitMillisUnderLoad(RunConfig config) {
        return Math.max(LOADED_MILLIS_MIN, LOADED_TIMEOUTS * config.electionTimeoutMaxMillis());
    }

    /** Records a command. Returns whether it counts, in which case the caller must report its outcome. */
    public boolean onSubmitted() {
        if (cluster.readyLimitMillis() == 0) {
            return false;
        }
        waitingCommands++;
        return true;
    }

    public void onOutcome(CommandOutcome outcome) {
        waitingCommands--;
        if (outcome instanceof CommandOutcome.Applied) {
            waitingSinceMicros = NOT_WAITING;
        }
    }

    /** Call this after each full iteration of the node. */
    public void check(boolean isReady) {
        if (!isReady || waitingCommands == 0 || cluster.readyLimitMillis() == 0) {
            waitingSinceMicros = NOT_WAITING;
            return;
        }
        waitingSinceMicros = Math.min(waitingSinceMicros, cluster.nowMicros());
        long waitedMillis = (cluster.nowMicros() - waitingSinceMicros) / 1_000;
        if (waitedMillis > cluster.readyLimitMillis()) {
            cluster.reportViolation(
                    "ReadyNodesServe",
                    node + " has been ready for " + waitedMillis + " ms without faults, but has completed no command");
        }
    }
}

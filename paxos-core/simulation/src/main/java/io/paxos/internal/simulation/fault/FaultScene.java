// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.world.SimulatedCluster;

/**
 * A sequence of faults that independent random faults almost never produce. It follows those in a run of one log, once
 * the cluster has recovered. The run then checks progress and the history as usual.
 */
@FunctionalInterface
public interface FaultScene {

    /** Runs before the first node starts. */
    default void prepare(SimulatedCluster cluster) {}

    /** Plays the scene while the ordinary clients pause. It must end its partitions before it returns. */
    void play(ExtraPhase phase, SimulatedClients<?, ?> clients, SimulatedReads<?, ?> reads);
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.node.work.SnapshotTask;
import io.paxos.internal.simulation.world.SimulatedDisk;
import java.util.List;

/** Selects a step of a node's snapshot work, after which the node crashes. Tests use it to try every such point. */
interface CrashPoint {

    /** Begins a step. The point may schedule a power cut on the disk. */
    void beginTask(SnapshotTask task, SimulatedDisk disk);

    /** Like {@link #beginTask}, for a step of the journal. */
    void beginAppend(List<DurableRecord> records, SimulatedDisk disk);

    /** Ends a step, and returns whether the node must crash. */
    boolean endStep(SimulatedDisk disk);
}

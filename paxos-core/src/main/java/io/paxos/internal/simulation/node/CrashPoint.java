// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.simulation.world.SimulatedDisk;

/** Selects a step of a node's snapshot work, after which the node crashes. Tests use it to try every such point. */
interface CrashPoint {

    /** The kinds of snapshot work that change the disk. One step can make several disk calls. */
    enum Step {
        /** The node writes a snapshot and deletes the oldest one, or stores the log index before that. */
        WRITE,
        /** The node begins to receive a snapshot from a peer. */
        RECEIVE,
        /** The node stores one piece of the snapshot that it is receiving. */
        STORE,
        /** The node forces, renames and verifies a received snapshot. */
        FINISH,
        /** The journal records the new start of the log, and deletes the segments before it. */
        TRIM
    }

    /** Begins a step. The point may schedule a power cut on the disk. */
    void beginStep(Step current, SimulatedDisk disk);

    /** Ends a step, and returns whether the node must crash. */
    boolean endStep(SimulatedDisk disk);
}

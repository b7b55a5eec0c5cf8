// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Uses a further instance of the state machine as its sequential specification. That instance applies each entry once,
 * in the order of the log, and never crashes or restores a snapshot. Every node must return its results.
 */
public final class ReferenceMachine {

    private final StateMachine machine;
    private final EventRecorder recorder;
    private final Map<Position, byte[]> results = new HashMap<>();

    public ReferenceMachine(StateMachine machine, EventRecorder recorder) {
        this.machine = machine;
        this.recorder = recorder;
    }

    /** Checks one result of a node. The first executions of all entries occur in the order of the log. */
    public void compare(NodeId node, Entry entry, byte[] result) {
        byte[] expected = results.computeIfAbsent(
                entry.position(), position -> machine.apply(entry).clone());
        if (!Arrays.equals(expected, result)) {
            recorder.reportViolation(
                    "SameAsOneInstance",
                    "at position " + entry.position() + ", " + node + " and an instance that has applied the whole log"
                            + " without a restart returned " + RecordedBytes.difference(result, expected));
        }
    }
}

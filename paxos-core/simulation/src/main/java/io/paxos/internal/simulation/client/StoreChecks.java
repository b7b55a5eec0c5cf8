// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.model.Position;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Remembers what the nodes of a run with stores have applied, because a store's content does not show its history. */
public final class StoreChecks {
    private final EventRecorder recorder;
    private final TreeMap<Position, TraceEvent.Executed> executions = new TreeMap<>();
    private final Map<Long, Long> hashesBySlot = new HashMap<>();

    public StoreChecks(EventRecorder recorder) {
        this.recorder = recorder;
    }

    public void onExecuted(TraceEvent.Executed executed) {
        executions.putIfAbsent(executed.position(), executed);
    }

    /** Returns the first executions of the commands in the slot. */
    public Collection<TraceEvent.Executed> executionsIn(long slot) {
        return executions
                .subMap(new Position(slot, 0), new Position(slot + 1, 0))
                .values();
    }

    /** Returns the command that some node has applied last before this position, or null. */
    public @Nullable Position positionBefore(Position position) {
        return executions.lowerKey(position);
    }

    public void onSlot(long slot, long appliedHash) {
        hashesBySlot.putIfAbsent(slot, appliedHash);
    }

    /** Returns the hash of the log up to the slot. */
    public long hashAt(long slot) {
        return hashesBySlot.getOrDefault(slot, 0L);
    }

    /** Only damage may leave a node with a state that its log does not continue. */
    public void checkStart(SimulatedNode node, long baseSlot, long floor) {
        if (baseSlot < floor && !node.isDamaged() && !node.disk().hasEverFailed()) {
            recorder.reportViolation(
                    "StoreCoversTheFloor",
                    node.id() + " starts with a store at slot " + baseSlot + ", but has trimmed its log up to "
                            + floor);
        }
    }
}

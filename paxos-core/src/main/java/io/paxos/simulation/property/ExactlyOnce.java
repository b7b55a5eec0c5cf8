// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.property;

import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.simulation.trace.TraceEvent;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an operation has one log position on all nodes, however often it was sent. Each process applies it at
 * most once (Ongaro, dissertation, section 6.3).
 */
public final class ExactlyOnce implements Property {

    private final DenseLongMap<Position> positions = new DenseLongMap<>();
    private final AppliedOperations appliedOperations = new AppliedOperations();
    private final TreeMap<NodeId, BitSet> executedByNode = new TreeMap<>();

    /** Creates the property for one run. */
    public ExactlyOnce() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.EXECUTED, TraceEvent.Kind.RESTORED, TraceEvent.Kind.STARTED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.Started started) {
            executedByNode.put(started.member().node(), new BitSet());
        } else if (event instanceof TraceEvent.Restored restored) {
            executedByNode.put(restored.node(), appliedOperations.upTo(restored.slot()));
        } else if (event instanceof TraceEvent.Executed execution) {
            appliedOperations.onExecuted(execution);
            Position before = positions.putIfAbsent(execution.operation(), execution.position());
            if (before != null && !before.equals(execution.position())) {
                return execution.node() + " executes operation " + execution.operation() + " at " + execution.position()
                        + ", which took effect at " + before;
            }
            BitSet executedOnNode = executedByNode.computeIfAbsent(execution.node(), node -> new BitSet());
            int operation = Math.toIntExact(execution.operation());
            if (executedOnNode.get(operation)) {
                return execution.node() + " executes operation " + execution.operation() + " twice, at "
                        + execution.position();
            }
            executedOnNode.set(operation);
        }
        return null;
    }
}

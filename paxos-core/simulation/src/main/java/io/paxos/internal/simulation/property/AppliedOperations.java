// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import java.util.BitSet;
import java.util.TreeMap;

/** Tracks the operations in the state of each node, across restarts and snapshots. */
final class AppliedOperations {
    private final TreeMap<Long, BitSet> bySlot = new TreeMap<>();
    private final TreeMap<NodeId, BitSet> byNode = new TreeMap<>();

    void observe(TraceEvent event) {
        if (event instanceof TraceEvent.Executed executed) {
            int operation = Math.toIntExact(executed.operation());
            bySlot.computeIfAbsent(executed.position().slot(), slot -> new BitSet())
                    .set(operation);
            of(executed.node()).set(operation);
        } else if (event instanceof TraceEvent.Restored restored) {
            byNode.remove(restored.node());
            bySlot.headMap(restored.slot(), true).values().forEach(of(restored.node())::or);
        } else if (event instanceof TraceEvent.Started started) {
            byNode.remove(started.member().node());
        }
    }

    BitSet of(NodeId node) {
        return byNode.computeIfAbsent(node, each -> new BitSet());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all live nodes end a run with the same applied slots and values. It compares each node's last slot and
 * its chain, a running hash of all values that it applied.
 */
public final class EqualState implements Property {

    private record SlotAndChain(long slot, long chain) {}

    private final TreeMap<NodeId, SlotAndChain> lastApplied = new TreeMap<>();

    /** Creates the property for one run. */
    public EqualState() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(
                TraceEvent.Kind.APPLIED, TraceEvent.Kind.RESTORED, TraceEvent.Kind.STARTED, TraceEvent.Kind.RUN_ENDED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.Applied applied) {
            lastApplied.put(applied.node(), new SlotAndChain(applied.proposal().slot(), applied.chain()));
        } else if (event instanceof TraceEvent.Restored restored) {
            lastApplied.put(restored.node(), new SlotAndChain(restored.slot(), restored.chain()));
        } else if (event instanceof TraceEvent.Started started) {
            lastApplied.remove(started.member().node());
        } else if (event instanceof TraceEvent.RunEnded ended) {
            NodeId previous = null;
            for (NodeId node : ended.live()) {
                SlotAndChain expected = previous == null ? lastApplied.get(node) : lastApplied.get(previous);
                if (lastApplied.get(node) == null || expected == null || !expected.equals(lastApplied.get(node))) {
                    return node + " ends with " + lastApplied.get(node)
                            + (previous == null ? "" : ", " + previous + " with " + expected);
                }
                previous = node;
            }
        }
        return null;
    }
}

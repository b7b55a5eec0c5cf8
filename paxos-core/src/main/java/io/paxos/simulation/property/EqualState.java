// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.property;

import io.paxos.model.NodeId;
import io.paxos.simulation.trace.TraceEvent;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks that all live nodes end a run with the same applied slots and values. It compares their hash chains. */
public final class EqualState implements Property {

    private record Place(long slot, long chain) {}

    private final TreeMap<NodeId, Place> places = new TreeMap<>();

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
            places.put(applied.node(), new Place(applied.proposal().slot(), applied.chain()));
        } else if (event instanceof TraceEvent.Restored restored) {
            places.put(restored.node(), new Place(restored.slot(), restored.chain()));
        } else if (event instanceof TraceEvent.Started started) {
            places.remove(started.member().node());
        } else if (event instanceof TraceEvent.RunEnded ended) {
            NodeId first = null;
            for (NodeId node : ended.live()) {
                Place there = first == null ? places.get(node) : places.get(first);
                if (places.get(node) == null || there == null || !there.equals(places.get(node))) {
                    return node + " ends with " + places.get(node)
                            + (first == null ? "" : ", " + first + " with " + there);
                }
                first = node;
            }
        }
        return null;
    }
}

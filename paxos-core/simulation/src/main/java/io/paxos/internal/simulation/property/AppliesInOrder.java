// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks that each process applies consecutive slots, from slot 1 or from its snapshot (Schneider 1990, section 2). */
public final class AppliesInOrder implements Property {

    private record LastApplied(long boot, long slot) {}

    private final TreeMap<NodeId, LastApplied> lastApplied = new TreeMap<>();

    /** Creates the property for one run. */
    public AppliesInOrder() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.APPLIED, TraceEvent.Kind.RESTORED, TraceEvent.Kind.STARTED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.Applied applied) {
            long slot = applied.proposal().slot();
            LastApplied current = new LastApplied(applied.boot(), slot);
            LastApplied previous = lastApplied.put(applied.node(), current);
            long expectedSlot = previous == null || previous.boot() != applied.boot() ? 1 : previous.slot() + 1;
            if (slot != expectedSlot) {
                return applied.node() + " in boot " + applied.boot() + " applies slot " + slot + ", where slot "
                        + expectedSlot + " was due";
            }
        } else if (event instanceof TraceEvent.Restored restored) {
            LastApplied previous = lastApplied.put(restored.node(), new LastApplied(restored.boot(), restored.slot()));
            if (previous != null && previous.boot() == restored.boot() && previous.slot() >= restored.slot()) {
                return restored.node() + " in boot " + restored.boot() + " replaces slot " + previous.slot()
                        + " by a snapshot of slot " + restored.slot();
            }
        } else if (event instanceof TraceEvent.Started started) {
            lastApplied.remove(started.member().node()); // the start counter (boot) resets in a new directory
        }
        return null;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.property;

import io.paxos.simulation.trace.TraceEvent;
import java.util.BitSet;
import java.util.TreeMap;

/**
 * Records the operations that took effect in each slot. Properties use this record to work out which operations a
 * restored snapshot contains.
 */
final class AppliedOperations {

    private final TreeMap<Long, BitSet> bySlot = new TreeMap<>();

    void onExecuted(TraceEvent.Executed event) {
        bySlot.computeIfAbsent(event.position().slot(), slot -> new BitSet()).set(Math.toIntExact(event.operation()));
    }

    /** Returns the operations up to and including the slot. */
    BitSet upTo(long slot) {
        BitSet all = new BitSet();
        bySlot.headMap(slot, true).values().forEach(all::or);
        return all;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.NodeStatus;
import io.paxos.internal.journal.JournalDamage;
import io.paxos.internal.model.SlotRange;
import java.util.ArrayList;
import java.util.List;

/**
 * A damaged location in a node's log, such as a flipped bit, a lost sector or a missing file. Startup or a later read
 * found it. Immutable; it shows the progress of the repair at the time of the {@link NodeStatus} that contains it.
 *
 * <p>The node never serves damaged data, and never treats it as absent. It fetches the affected values from other
 * members automatically. The finding stays listed until a restart. Each start reports it again as long as the damaged
 * file exists.
 *
 * @param file name of the file in the node's directory
 * @param offset offset of the first wrong byte, or of its record
 * @param kind {@code value damaged}, {@code records damaged}, {@code header damaged} or {@code segment missing}, as in
 *     {@code docs/reference/log-format.md}; or {@code read failed} after an I/O error
 * @param reason a description for operators
 * @param slots the slots that may have lost data, in ascending order
 * @param unknown those slots that are not repaired yet, in ascending order. The node neither serves them nor claims
 *     that it has never voted in them
 */
public record JournalFinding(
        String file, long offset, String kind, String reason, List<SlotRange> slots, List<SlotRange> unknown) {

    public JournalFinding {
        slots = List.copyOf(slots);
        unknown = List.copyOf(unknown);
    }

    static JournalFinding of(JournalDamage damage, List<SlotRange> unknownHere) {
        List<SlotRange> slots = damage.slots() == null ? List.of() : List.of(damage.slots());
        List<SlotRange> unknown = new ArrayList<>();
        for (SlotRange affected : slots) {
            for (SlotRange each : unknownHere) {
                long first = Math.max(affected.first(), each.first());
                long last = Math.min(affected.last(), each.last());
                if (first <= last) {
                    unknown.add(new SlotRange(first, last));
                }
            }
        }
        return new JournalFinding(damage.file(), damage.offset(), damage.kind(), damage.reason(), slots, unknown);
    }

    /** Returns the slots that a fetched value, a new vote or a later record has repaired, in ascending order. */
    public List<SlotRange> refilled() {
        List<SlotRange> refilled = new ArrayList<>();
        for (SlotRange affected : slots) {
            long next = affected.first();
            for (SlotRange each : unknown) {
                if (each.first() > next) {
                    refilled.add(new SlotRange(next, each.first() - 1));
                }
                next = each.last() + 1;
            }
            if (next <= affected.last()) {
                refilled.add(new SlotRange(next, affected.last()));
            }
        }
        return refilled;
    }

    /** Returns a one-line summary. */
    @Override
    public String toString() {
        return "journal file " + file + " at offset " + offset + ": " + kind + ", "
                + (slots.isEmpty() ? "no slot is concerned" : "slots " + slots + ", still unknown " + unknown);
    }
}

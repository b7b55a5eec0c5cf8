// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.SlotRange;
import org.jspecify.annotations.Nullable;

/**
 * A location where the disk no longer holds the bytes that were written and fsynced.
 *
 * @param file name of the file in the journal's directory
 * @param offset offset of the first wrong byte, or of its record
 * @param kind the name of the damage in the recovery table of {@code docs/reference/log-format.md}, such as
 *     {@code value damaged}
 * @param slots the affected slots, or null if no slot was lost
 * @param reason a description for operators
 */
public record JournalDamage(
        String file, long offset, String kind, @Nullable SlotRange slots, String reason) {

    @Override
    public String toString() {
        return "journal file " + file + " at offset " + offset + ": " + reason
                + (slots == null ? "" : "; slots concerned: " + slots);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.SlotRange;
import java.io.IOException;

/**
 * The chosen values of some slots are damaged or unreadable. The journal remains usable. The node repairs the slots by
 * fetching the values and appending them as chosen. Internal: applications must not depend on this class.
 */
public final class UnknownSlotsException extends IOException {

    private static final long serialVersionUID = 1L;

    private final transient SlotRange slots;
    private final boolean isCertain;

    UnknownSlotsException(SlotRange slots, String message, boolean isCertain) {
        super(message);
        this.slots = slots;
        this.isCertain = isCertain;
    }

    /** Returns true if the bytes are wrong, and false if the read failed and may succeed next time. */
    public boolean isCertain() {
        return isCertain;
    }

    /** Returns the unknown slots, beginning with the first requested one. */
    public SlotRange slots() {
        return slots;
    }
}

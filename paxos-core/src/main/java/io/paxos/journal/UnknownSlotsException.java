// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import io.paxos.model.SlotRange;
import java.io.IOException;

/**
 * The chosen values of some slots are damaged or unreadable. The journal remains usable. The node repairs the slots by
 * fetching the values and appending them as chosen. Internal: applications must not depend on this class.
 */
public final class UnknownSlotsException extends IOException {

    private static final long serialVersionUID = 1L;

    private final transient SlotRange slots;

    UnknownSlotsException(SlotRange slots, String message) {
        super(message);
        this.slots = slots;
    }

    /** Returns the unknown slots, beginning with the first requested one. */
    public SlotRange slots() {
        return slots;
    }
}

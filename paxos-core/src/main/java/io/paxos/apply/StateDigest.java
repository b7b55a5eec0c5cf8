// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

import java.util.OptionalLong;

/**
 * A member's hashes after a slot. The components are those of the message {@code StateHashes}.
 *
 * <p>Members compute them after every {@link #EVERY_SLOTS} slots, and after each slot in which a restarted node opens
 * its session. These <em>comparison slots</em> depend only on the log, and are part of the wire format.
 */
public record StateDigest(long slot, int release, OptionalLong log, OptionalLong results, OptionalLong digest) {

    /** Slots between two regular comparisons. */
    public static final long EVERY_SLOTS = 256;

    /** States that the slot is no comparison slot in this member's log. */
    public static StateDigest ofOrdinarySlot(long slot) {
        return new StateDigest(slot, 0, OptionalLong.of(0), OptionalLong.empty(), OptionalLong.empty());
    }
}

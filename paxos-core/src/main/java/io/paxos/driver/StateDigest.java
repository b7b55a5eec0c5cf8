// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.message.Message.StateHashes;
import java.util.OptionalLong;

/**
 * A member's hashes after a slot. The components are those of {@link StateHashes}.
 *
 * <p>Members compute them after every {@link #EVERY_SLOTS} slots, and after each slot in which a restarted node opens
 * its session. These <em>comparison slots</em> depend only on the log, and are part of the wire format.
 */
public record StateDigest(long slot, int release, OptionalLong log, OptionalLong results, OptionalLong digest) {

    /** Slots between two regular comparisons. */
    public static final long EVERY_SLOTS = 256;

    static StateDigest of(StateHashes message) {
        return new StateDigest(message.slot(), message.release(), message.log(), message.results(), message.digest());
    }

    /** States that the slot is no comparison slot in this member's log. */
    static StateDigest ofOrdinarySlot(long slot) {
        return new StateDigest(slot, 0, OptionalLong.of(0), OptionalLong.empty(), OptionalLong.empty());
    }

    StateHashes toMessage(boolean wantsReply) {
        return new StateHashes(slot, release, log, results, digest, wantsReply);
    }

    /** Returns the hash to compare, if there is one. A digest replaces the results. */
    OptionalLong hashOf(Divergence.Subject subject) {
        return switch (subject) {
            case LOG -> log;
            case DIGEST -> digest;
            case RESULTS -> digest.isPresent() ? OptionalLong.empty() : results;
        };
    }
}

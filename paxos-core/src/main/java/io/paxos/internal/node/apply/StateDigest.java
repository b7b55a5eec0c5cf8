// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import java.util.OptionalLong;

/**
 * The hashes that a member computes after a slot, so that members can check that their states agree.
 *
 * <p>Members compute them after every {@link #EVERY_SLOTS} slots, and after each slot in which a restarted node opens
 * its session. These <em>comparison slots</em> depend only on the log, and are part of the wire format.
 *
 * @param slot the last applied slot
 * @param release the state machine's {@link Application#release()}
 * @param log hash of the values since the last regular comparison, and of the decisions to apply or skip their
 *     commands; empty if a snapshot replaced some of these slots
 * @param results hash of the state machine's results in the same slots; empty in the same case, or if some came
 *     from a store that lacks their hash
 * @param digest the state machine's own {@link Application#digest()}, if it has one
 * @param isInherited whether some results came from another member, with its store. Their hash can prove this member
 *     wrong. It is not sent, because that member's mistake would count twice towards a majority
 * @param hasEvents whether this process has seen events. The hash of the results covers them, and no digest does
 */
public record StateDigest(
        long slot,
        int release,
        OptionalLong log,
        OptionalLong results,
        OptionalLong digest,
        boolean isInherited,
        boolean hasEvents) {

    /** Slots between two regular comparisons. */
    public static final long EVERY_SLOTS = 256;

    /** Creates hashes that this member has computed alone. */
    public StateDigest(long slot, int release, OptionalLong log, OptionalLong results, OptionalLong digest) {
        this(slot, release, log, results, digest, false);
    }

    /** Creates the hashes of a state machine without events. */
    public StateDigest(
            long slot, int release, OptionalLong log, OptionalLong results, OptionalLong digest, boolean isInherited) {
        this(slot, release, log, results, digest, isInherited, false);
    }

    StateDigest withEvents() {
        return new StateDigest(slot, release, log, results, digest, isInherited, true);
    }

    /**
     * Returns placeholder hashes for a slot that is a comparison slot in another member's log, but not in the local
     * one. The logs then differ, and the placeholder makes the comparison fail.
     */
    public static StateDigest ofOrdinarySlot(long slot) {
        return new StateDigest(slot, 0, OptionalLong.of(0), OptionalLong.empty(), OptionalLong.empty());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.snapshot;

import io.paxos.model.FoundingId;
import io.paxos.model.Membership;
import io.paxos.model.Slots;

/**
 * The metadata of a snapshot. Internal: applications must not depend on this class.
 *
 * @param founding the id that the cluster received at its first start; never {@link FoundingId#NONE}
 * @param membership the membership in force after the slot
 * @param slot the last included slot, 1..{@link Slots#MAX}
 * @param agreedTimeMillis the cluster's clock, as recorded in that slot
 * @param chain the hash of all applied slots and their results
 */
public record SnapshotMeta(FoundingId founding, Membership membership, long slot, long agreedTimeMillis, long chain) {

    public SnapshotMeta {
        if (founding.isNone()) {
            throw new IllegalArgumentException("snapshot founding: a founding id is required");
        }
        if (slot < 1 || slot > Slots.MAX) {
            throw new IllegalArgumentException(
                    "snapshot slot: " + slot + " is outside the allowed range 1.." + Slots.MAX);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Slots;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a snapshot. Internal: applications must not depend on this class.
 *
 * @param founding the id that the cluster received at its first start; never {@link FoundingId#NONE}
 * @param membership the membership in force after {@code slot}
 * @param slot the last included slot, 1..{@link Slots#MAX}
 * @param agreedTimeMillis the value of the cluster's replicated clock at {@code stateSlot}
 * @param chain the hash of all applied slots and their results, or {@link #WITNESS_CHAIN} or {@link #PLAIN_LOG_CHAIN}
 * @param pending the membership that is chosen (committed) but not in force yet, or null
 * @param cluster the name of the cluster in a backup file; null in the snapshots that a node writes
 * @param stateSlot the last slot that was applied to the stored state and client sessions, or 0 if none was. It equals
 *     {@code slot}, except in a {@linkplain #isRestored restored} snapshot
 * @param backupEpochMillis when the backup was written, in milliseconds since 1970; 0 if unknown, or if this is no
 *     backup
 * @param storeFounding if the state is a {@link StoreArchive}, the cluster to which its store must belong; otherwise
 *     {@link FoundingId#NONE}. The store can hold slots after {@code stateSlot}
 */
public record SnapshotMeta(
        FoundingId founding,
        Membership membership,
        long slot,
        long agreedTimeMillis,
        long chain,
        @Nullable Membership pending,
        @Nullable ClusterId cluster,
        long stateSlot,
        long backupEpochMillis,
        FoundingId storeFounding) {

    /** Marks the snapshot of a witness, which has no state and no hashes: "WITNESS!" in ASCII. */
    public static final long WITNESS_CHAIN = 0x5749544E45535321L;

    /** Marks the backup of a node without a state machine, whose log must stay readable: "PLAINLOG" in ASCII. */
    public static final long PLAIN_LOG_CHAIN = 0x504C41494E4C4F47L;

    public SnapshotMeta {
        checkArgument(!founding.isNone(), "snapshot founding: a founding id is required");
        AllowedRange.require("snapshot slot", slot, 1, Slots.MAX);
        AllowedRange.require("snapshot state slot", stateSlot, 0, slot);
    }

    /** Creates the metadata of a node's snapshot without a pending membership. */
    public SnapshotMeta(FoundingId founding, Membership membership, long slot, long agreedTimeMillis, long chain) {
        this(founding, membership, slot, agreedTimeMillis, chain, null, null, slot, 0, FoundingId.NONE);
    }

    /** Returns a copy with this pending membership. */
    public SnapshotMeta withPending(@Nullable Membership next) {
        return with(next, storeFounding);
    }

    /** Returns whether the state consists of the files of a store. */
    public boolean isArchive() {
        return !storeFounding.isNone();
    }

    /** Returns a copy whose state is the store of that cluster. */
    public SnapshotMeta withArchiveOf(FoundingId owner) {
        return with(pending, owner);
    }

    private SnapshotMeta with(@Nullable Membership next, FoundingId owner) {
        return new SnapshotMeta(
                founding,
                membership,
                slot,
                agreedTimeMillis,
                chain,
                next,
                cluster,
                stateSlot,
                backupEpochMillis,
                owner);
    }

    /**
     * Returns whether this is the first snapshot of a cluster that was restored from an old cluster's data. Such a
     * snapshot holds a state of the old cluster, and the log entries that followed this state. A backup with log
     * entries has the same form.
     */
    public boolean isRestored() {
        return stateSlot < slot;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.MembershipHistory;
import org.jspecify.annotations.Nullable;

/**
 * The content of a snapshot.
 *
 * @param slot the last slot that the snapshot includes
 * @param agreedTimeMillis the cluster's clock at that slot, as recorded in the log
 * @param chain the hash chain over all slots up to that one
 * @param sessions the encoded session table and member table
 * @param state the application's state
 * @param history the memberships at that slot; null until the cluster enables membership changes
 * @param logIndex describes the log up to the slot; it is stored in a file of its own
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record SnapshotContent(
        long slot,
        long agreedTimeMillis,
        long chain,
        byte[] sessions,
        CapturedState state,
        @Nullable MembershipHistory history,
        LogIndex logIndex) {}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.LogIndex;
import org.jspecify.annotations.Nullable;

/**
 * A flush of the store in progress.
 *
 * @param base the tables that the flush makes durable
 * @param history the memberships at that slot; null until the cluster enables membership changes
 * @param logIndex describes the log up to that slot
 */
public record StoreFlush(
        ApplyTask.Flush request, StoreBase base, @Nullable MembershipHistory history, LogIndex logIndex) {}

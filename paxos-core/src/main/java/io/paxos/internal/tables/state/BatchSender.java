// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.NodeId;

/**
 * The node that has sent a batch, with its settings, or one call of a remote client.
 *
 * @param node the number of its id. A remote call has a random number above those of all nodes
 * @param budgetBytes the heap that it offers for tables
 * @param retentionMillis the time for which the results of its requests are stored
 */
public record BatchSender(int node, long budgetBytes, long retentionMillis) {
    public static final int REMOTE_NUMBER_MIN = NodeId.NUMBER_MAX + 1;

    public BatchSender {
        AllowedRange.require("node", node, 1, Integer.MAX_VALUE);
        AllowedRange.require("budget", budgetBytes, 1, Long.MAX_VALUE);
        AllowedRange.require("retention", retentionMillis, 1, TableLimits.RETENTION_MILLIS_MAX);
    }

    public static BatchSender ofRemoteCall(int number, long retentionMillis) {
        AllowedRange.require("remote call", number, REMOTE_NUMBER_MIN, Integer.MAX_VALUE);
        return new BatchSender(number, MemberBudgets.UNLIMITED, retentionMillis);
    }

    boolean isRemote() {
        return node >= REMOTE_NUMBER_MIN;
    }
}

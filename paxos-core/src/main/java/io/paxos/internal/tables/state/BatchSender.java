// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.NodeId;

/**
 * The node that has sent a batch, with its settings.
 *
 * @param node the number of its id
 * @param budgetBytes the heap that it offers for tables
 * @param retentionMillis the time for which the results of its requests are stored
 */
public record BatchSender(int node, long budgetBytes, long retentionMillis) {
    public BatchSender {
        AllowedRange.require("node", node, 1, NodeId.NUMBER_MAX);
        AllowedRange.require("budget", budgetBytes, 1, Long.MAX_VALUE);
        AllowedRange.require("retention", retentionMillis, 1, TableLimits.RETENTION_MILLIS_MAX);
    }
}

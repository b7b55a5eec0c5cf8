// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

/**
 * The size of the tables at one moment.
 *
 * @param bytes the estimated heap of all rows and stored requests
 * @param requestBytes the part for the requests
 * @param replacedBytes the total size of the rows that this replica has replaced or removed. A capture that is still
 *     open keeps such rows in the heap
 */
public record TableUsage(long bytes, long requestBytes, long replacedBytes, MemberBudgets budgets) {}

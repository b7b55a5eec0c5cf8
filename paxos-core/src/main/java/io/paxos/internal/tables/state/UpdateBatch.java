// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.util.List;

/**
 * The only command of tables. Without updates, it just announces the sender's budget.
 *
 * @param version the version of the capture on which the functions have run
 * @param departed the nodes whose budgets end, because they are no longer members
 */
public record UpdateBatch(BatchSender sender, long version, List<Integer> departed, List<UpdateRecord> updates) {}

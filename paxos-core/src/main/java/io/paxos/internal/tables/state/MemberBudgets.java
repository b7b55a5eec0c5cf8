// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The heap that each member offers for tables. The smallest budget is the <em>quota</em>, so a node with a large heap
 * cannot exhaust a smaller one. Budgets arrive through the log, and all replicas therefore decide alike.
 *
 * @param bytesByNode unmodifiable, by the number of the node's id
 */
public record MemberBudgets(SortedMap<Integer, Long> bytesByNode) {
    /** The budget that a member announces if it must not limit the others. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** More than the voters and learners of any cluster. */
    static final int NODES_MAX = 256;

    static final MemberBudgets NONE = new MemberBudgets(Collections.emptySortedMap());

    /** Returns the budgets after this batch. If they are too many, the largest one ends, because it limits nothing. */
    MemberBudgets after(UpdateBatch batch) {
        BatchSender sender = batch.sender();
        if (sender.isRemote() || (batch.departed().isEmpty() && knows(sender))) {
            return this;
        }
        TreeMap<Integer, Long> next = new TreeMap<>(bytesByNode);
        batch.departed().forEach(next::remove);
        next.put(sender.node(), sender.budgetBytes());
        if (next.size() > NODES_MAX) {
            next.remove(Collections.max(next.entrySet(), Map.Entry.comparingByValue())
                    .getKey());
        }
        return new MemberBudgets(Collections.unmodifiableSortedMap(next));
    }

    /** Returns whether the log holds the current budget of this node. */
    public boolean knows(BatchSender sender) {
        return bytesByNode.getOrDefault(sender.node(), 0L) == sender.budgetBytes();
    }

    /** Returns the smallest budget, or {@link #UNLIMITED} before the first batch. */
    public long quotaBytes() {
        return bytesByNode.isEmpty() ? UNLIMITED : Collections.min(bytesByNode.values());
    }

    /** Describes the quota and the node that sets it. There must be a budget. */
    public String describeQuota() {
        var smallest = Collections.min(bytesByNode.entrySet(), Map.Entry.comparingByValue());
        return "the quota of " + smallest.getValue() + " bytes, which n" + smallest.getKey() + " sets";
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The old locks, open transactions and outboxes of a whole cluster. The groups answer at different moments.
 *
 * @param locks the locks that are at least two seconds old, and so refuse commands. The oldest comes first
 * @param transactions the open transactions, oldest first
 * @param outboxes the outboxes that have messages or are held, oldest first
 * @param uncoveredGroups why each missing group has not answered
 */
public record TransactionListing(
        List<ListedLock> locks,
        List<ListedTransaction> transactions,
        List<ListedOutbox> outboxes,
        SortedMap<Integer, String> uncoveredGroups) {

    /** Copies the collections. */
    public TransactionListing {
        locks = List.copyOf(locks);
        transactions = List.copyOf(transactions);
        outboxes = List.copyOf(outboxes);
        uncoveredGroups = Collections.unmodifiableSortedMap(new TreeMap<>(uncoveredGroups));
    }

    /** What the coordinator of a lock knows about its transaction. */
    public enum CoordinatorState {
        /** The transaction is open. The lock ends once the groups that it waits for answer. */
        WAITING,
        /** The transaction is unknown or finished, because one of the two groups was restored. Resolve the lock. */
        FORGOTTEN,
        /** The coordinator was deleted, or this cluster has never had it. Resolve the lock, or restore that group. */
        MISSING,
        /** The coordinator has not answered. */
        UNREACHABLE
    }

    /**
     * The lock of one transaction in one group.
     *
     * @param hashSlots empty if the whole group is locked
     * @param transaction the position of the transaction in its coordinator's log, as {@code slot:index}
     */
    public record ListedLock(
            int group,
            List<Integer> hashSlots,
            Duration age,
            int coordinator,
            String transaction,
            CoordinatorState coordinatorState) {}

    /**
     * An open transaction.
     *
     * @param id see {@link ListedLock#transaction}
     * @param step {@code prepare} until the decision, and then {@code commit} or {@code abort}
     * @param awaitedGroups the groups that have not answered this step
     */
    public record ListedTransaction(
            int coordinator, String id, String step, Duration age, List<Integer> awaitedGroups) {}

    /**
     * The messages of one group that no target has confirmed.
     *
     * @param age that of the oldest message. It counts from the start of the answering replica at the earliest
     * @param isFull whether the group refuses commands
     * @param isHeld whether the messages wait for those that the group's parent sent before a split
     */
    public record ListedOutbox(int group, int messages, Duration age, boolean isFull, boolean isHeld) {}
}

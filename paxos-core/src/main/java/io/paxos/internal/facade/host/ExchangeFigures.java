// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.group.exchange.ExchangeStatus;
import io.paxos.internal.group.exchange.SlotLocks;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The locks, transactions and messages of one replica, or of several.
 *
 * @param lockAgeMillis the age of the oldest lock
 * @param undecided the number of old transactions that another group has yet to decide
 * @param messageAgeMillis the age of the oldest message
 */
record ExchangeFigures(
        long locks,
        long lockAgeMillis,
        long openTransactions,
        long undecided,
        long messages,
        long messageAgeMillis,
        long fullOutboxes,
        Totals totals) {

    static final ExchangeFigures NONE = new ExchangeFigures(0, 0, 0, 0, 0, 0, 0, new Totals(0, 0, 0));

    /** From this age on, the oldest message is a reason of the health. */
    static final long STUCK_MILLIS = 10_000;

    private static final String ADVICE = "; run transaction list";

    /** The counts that never decrease. */
    record Totals(long committed, long aborted, long dropped) {
        Totals plus(Totals other) {
            return new Totals(committed + other.committed, aborted + other.aborted, dropped + other.dropped);
        }

        Totals since(Totals earlier) {
            return new Totals(committed - earlier.committed, aborted - earlier.aborted, dropped - earlier.dropped);
        }
    }

    /**
     * Returns null if the group has exchanged nothing. A replica that is not ready reports no ages and no full outbox,
     * because its group may have ended them long ago.
     */
    static @Nullable ExchangeFigures of(RunningNode replica) {
        Exchange exchange = replica.rules().exchange();
        ExchangeStatus status = exchange.status();
        if (status == null) {
            return null;
        }
        ExchangeStatus.Messages outbox = status.messages();
        ExchangeStatus.Transactions transactions = status.transactions();
        boolean reportsAges = (outbox.count() > 0 || !status.locks().isEmpty())
                && replica.status().isReady();
        long nowMillis = exchange.presentTimeMillis();
        long sinceMillis =
                status.locks().stream().mapToLong(SlotLocks.Lock::sinceMillis).reduce(nowMillis, Math::min);
        return new ExchangeFigures(
                status.locks().size(),
                reportsAges ? nowMillis - sinceMillis : 0,
                transactions.open().size(),
                transactions.open().stream()
                        .filter(each -> each.awaitsDecisionSince(nowMillis - SlotLocks.WAIT_MILLIS))
                        .count(),
                outbox.count(),
                reportsAges ? exchange.ageMillisOf(outbox.oldest()) : 0,
                reportsAges && outbox.isFull() ? 1 : 0,
                new Totals(transactions.committedCount(), transactions.abortedCount(), outbox.droppedCount()));
    }

    ExchangeFigures merge(ExchangeFigures other) {
        return new ExchangeFigures(
                locks + other.locks,
                Math.max(lockAgeMillis, other.lockAgeMillis),
                openTransactions + other.openTransactions,
                undecided + other.undecided,
                messages + other.messages,
                Math.max(messageAgeMillis, other.messageAgeMillis),
                fullOutboxes + other.fullOutboxes,
                totals.plus(other.totals));
    }

    ExchangeFigures withTotals(Totals next) {
        return new ExchangeFigures(
                locks, lockAgeMillis, openTransactions, undecided, messages, messageAgeMillis, fullOutboxes, next);
    }

    /** Returns the reasons for the health. They contain no figures, so that groups can share them. */
    List<String> reasons() {
        List<String> reasons = new ArrayList<>();
        if (lockAgeMillis >= SlotLocks.WAIT_MILLIS) {
            String end = undecided > 0 ? ", until another group decides its transaction" : "";
            reasons.add("an old lock refuses the commands for its keys" + end + ADVICE);
        }
        if (fullOutboxes > 0) {
            reasons.add("the outbox is full, so commands are refused" + ADVICE);
        }
        if (messageAgeMillis >= STUCK_MILLIS) {
            reasons.add("a message is stuck in the outbox" + ADVICE);
        }
        return reasons;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.facade.routed.TransactionListing.ListedOutbox;
import io.paxos.internal.facade.routed.TransactionListing.ListedTransaction;
import io.paxos.internal.group.exchange.Exchange;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.group.exchange.ExchangeStatus;
import io.paxos.internal.group.exchange.TransactionId;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * One group's answer for a {@link TransactionListing}.
 *
 * @param slot the report includes this slot, and may include later ones
 * @param locks all locks, also young ones
 */
record ExchangeReport(long slot, List<HeldLock> locks, List<ListedTransaction> transactions, ListedOutbox outbox) {

    private static final ExchangeStatus UNUSED = new ExchangeStatus(
            List.of(),
            new ExchangeStatus.Transactions(List.of(), 0, 0),
            new ExchangeStatus.Messages(0, null, false, false, 0));

    record HeldLock(TransactionId owner, List<Integer> hashSlots, Duration age) {}

    static String textOf(Position transaction) {
        return transaction.slot() + ":" + transaction.index();
    }

    /** Writes the answer of a replica that has applied this slot. */
    static void write(Exchange exchange, long slot, FieldBuffer out) {
        ExchangeStatus status = Objects.requireNonNullElse(exchange.status(), UNUSED);
        long nowMillis = exchange.presentTimeMillis();
        out.putLong(slot);
        out.putList(
                status.locks(),
                lock -> out.putInt(lock.owner().coordinator())
                        .putPosition(lock.owner().position())
                        .putList(lock.hashSlots(), out::putInt)
                        .putLong(Math.max(0, nowMillis - lock.sinceMillis())));
        out.putList(
                status.transactions().open(),
                open -> out.putPosition(open.id())
                        .putConstant(open.step().isFirst() ? ExchangeCommand.Step.PREPARE : open.step())
                        .putLong(Math.max(0, nowMillis - open.sinceMillis()))
                        .putList(open.awaitedGroups(), out::putInt));
        ExchangeStatus.Messages outbox = status.messages();
        out.putInt(outbox.count()).putLong(exchange.ageMillisOf(outbox.oldest()));
        out.putBoolean(outbox.isFull()).putBoolean(outbox.isHeld());
    }

    static ReplicaCall<ExchangeReport> callTo(int group) {
        return ReplicaCall.exchange(in -> read(group, in));
    }

    /** Reads the answer of this group. A replica does not know its number, and writes 0 for it. */
    private static ExchangeReport read(int group, FieldBuffer in) {
        Supplier<Integer> nextGroup = () -> {
            int number = in.getInt();
            return number == ExchangeCommand.OWN_GROUP ? group : number;
        };
        Supplier<Duration> nextAge = () -> Duration.ofMillis(in.getLong());
        return new ExchangeReport(
                in.getLong(),
                in.getList(() -> new HeldLock(
                        new TransactionId(nextGroup.get(), in.getPosition()), in.getList(in::getInt), nextAge.get())),
                in.getList(() -> new ListedTransaction(
                        group,
                        textOf(in.getPosition()),
                        in.getConstant(ExchangeCommand.Step.values()).name().toLowerCase(Locale.ROOT),
                        nextAge.get(),
                        in.getList(nextGroup))),
                new ListedOutbox(group, in.getInt(), nextAge.get(), in.getBoolean(), in.getBoolean()));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.model.HashSlots;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parts of transactions that wait for a lock to end. A waiter has no effect, so it may be refused at any time.
 * Used only by the applying thread.
 *
 * <p>No waiter takes a lock before an earlier one with which it shares a hash slot. A deciding part takes no lock, and
 * runs whenever its hash slots have none. Its entry only keeps new locks away until its request arrives again.
 */
final class LockQueue {

    /**
     * @param hashSlots none for the whole group
     * @param needsLock false for a deciding part
     * @param bytes the size of its commands
     * @param bornMillis the agreed time of its first attempt
     * @param untilMillis the agreed time at which it is refused
     */
    record Waiter(
            Sender coordinator,
            Position transaction,
            List<Integer> hashSlots,
            boolean needsLock,
            int bytes,
            long bornMillis,
            long untilMillis) {

        TransactionId id() {
            return new TransactionId(coordinator.group(), transaction);
        }

        boolean isOwn() {
            return coordinator.group() == ExchangeCommand.OWN_GROUP;
        }

        private boolean is(Sender from, Position position) {
            return transaction.equals(position) && coordinator.equals(from);
        }

        private boolean goesFirst() {
            return !needsLock && hashSlots.size() == 1;
        }

        private boolean yieldsTo(Waiter other) {
            return !goesFirst() && bornMillis > other.bornMillis;
        }

        private boolean overlaps(BitSet others) {
            for (int hashSlot : hashSlots) {
                if (others.get(hashSlot)) {
                    return true;
                }
            }
            return hashSlots.isEmpty() && !others.isEmpty();
        }

        private void addTo(BitSet others) {
            others.set(0, hashSlots.isEmpty() ? HashSlots.COUNT : 0);
            for (int hashSlot : hashSlots) {
                others.set(hashSlot);
            }
        }
    }

    private final List<Waiter> waiters = new ArrayList<>();
    private final ExchangeLimits limits;

    /** The result of {@link #heads}, which each slot needs several times. Null after a change. */
    private @Nullable List<Waiter> knownHeads;

    LockQueue(ExchangeLimits limits) {
        this.limits = limits;
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    boolean isFull() {
        return waiters.size() >= limits.waitersMax()
                || waiters.stream().mapToLong(Waiter::bytes).sum() >= limits.waiterBytesMax();
    }

    Stream<Waiter> stream() {
        return waiters.stream();
    }

    boolean contains(Waiter part) {
        return !waiters.isEmpty() && waiters.stream().anyMatch(each -> each.is(part.coordinator, part.transaction));
    }

    /**
     * A deciding part of one hash slot goes first, because its transaction holds a lock in another group. Such parts
     * enter only during a lock, so they cannot keep the next lock away. Parts of several hash slots could.
     *
     * <p>A repeated part precedes the younger ones. Otherwise it would never reach the front of a long queue.
     */
    void add(Waiter part) {
        int index = part.goesFirst() ? 0 : waiters.size();
        while (index > 0 && waiters.get(index - 1).yieldsTo(part)) {
            index--;
        }
        waiters.add(index, part);
        knownHeads = null;
    }

    void remove(Sender coordinator, Position transaction) {
        if (waiters.removeIf(each -> each.is(coordinator, transaction))) {
            knownHeads = null;
        }
    }

    /** Returns whether an earlier waiter shares a hash slot with the part. All are earlier than a new part. */
    boolean hasEarlier(Waiter part) {
        if (waiters.isEmpty()) {
            return false;
        }
        var wanted = new BitSet();
        part.addTo(wanted);
        return waiters.stream()
                .takeWhile(each -> !each.is(part.coordinator, part.transaction))
                .anyMatch(each -> each.overlaps(wanted));
    }

    /** Returns the waiters that share no hash slot with an earlier one. */
    List<Waiter> heads() {
        if (knownHeads != null) {
            return knownHeads;
        }
        List<Waiter> heads = new ArrayList<>();
        var taken = new BitSet();
        for (Waiter each : waiters) {
            if (!each.overlaps(taken)) {
                heads.add(each);
            }
            each.addTo(taken);
        }
        knownHeads = heads;
        return heads;
    }

    /** Returns the agreed time of the next refusal, or {@code Long.MAX_VALUE}. */
    long firstDeadlineMillis() {
        return waiters.stream().mapToLong(Waiter::untilMillis).min().orElse(Long.MAX_VALUE);
    }

    void writeTo(FieldBuffer out) {
        out.putList(waiters, each -> {
            ExchangeCodec.writeSender(each.coordinator, out).putPosition(each.transaction);
            out.putList(each.hashSlots, out::putInt).putBoolean(each.needsLock);
            out.putInt(each.bytes).putLong(each.bornMillis).putLong(each.untilMillis);
        });
    }

    void readFrom(FieldBuffer in) {
        knownHeads = null;
        waiters.addAll(in.getList(() -> new Waiter(
                ExchangeCodec.readSender(in),
                in.getPosition(),
                ExchangeCodec.readHashSlots(in),
                in.getBoolean(),
                in.getInt(),
                in.getLong(),
                in.getLong())));
    }
}

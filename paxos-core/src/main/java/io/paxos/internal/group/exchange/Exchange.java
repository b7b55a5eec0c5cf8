// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.group.exchange.ExchangeCommand.Pause;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.internal.node.time.ReadTime;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows the {@link ExchangeTables} of one start of a replica to its courier, its clients and its operators.
 * Thread-safe, except where a method states otherwise.
 */
public final class Exchange {
    /** Long enough for most locks to end. A read that still waits afterwards asks again. */
    private static final int READ_PAUSE_MILLIS = 150;

    /** After this slot and this much more time, the lock queue needs an {@link ExchangeCommand.Advance}. */
    public record QueueTimer(long slot, long delayMillis) {}

    private record AwaitedTurn(QueuedRequest request, Runnable action) {}

    private final boolean isTransactional;
    private final ReadGuard reads = new ReadGuard(this);

    private volatile @Nullable ExchangeTables tables;
    private volatile Runnable courier = () -> {};
    private volatile boolean isWakeWanted;
    private volatile @Nullable Pause wantedPause;
    private volatile @Nullable QueueTimer queueTimer;

    // Guarded by this object.
    private final TreeMap<Position, List<Consumer<TransactionReply>>> waiters = new TreeMap<>();
    private final List<AwaitedTurn> turns = new ArrayList<>();
    private Set<TransactionId> stillWaiting = Collections.emptySortedSet();
    private long appliedSlot;
    private long agreedTimeMillis;
    private ExchangeAges ages = new ExchangeAges(() -> 0);

    /** @param isTransactional whether the state machine has a check */
    public Exchange(boolean isTransactional) {
        this.isTransactional = isTransactional;
    }

    public boolean isTransactional() {
        return isTransactional;
    }

    /** Returns null until the group sends or gets its first message or transaction. */
    public @Nullable ExchangeTables tables() {
        return tables;
    }

    /** Only the applying thread may use the result. */
    public ReadGuard reads() {
        return reads;
    }

    /** Shows the tables after a slot, answers the callers that wait for them, and wakes the courier. */
    public void publish(@Nullable ExchangeTables current, long slot, long timeMillis) {
        List<Runnable> answers = new ArrayList<>(0);
        synchronized (this) {
            ages.onApplied(
                    appliedSlot,
                    current == null ? null : current.outbox.status().oldest());
            tables = current;
            appliedSlot = slot;
            agreedTimeMillis = timeMillis;
            waiters.entrySet().removeIf(waiting -> {
                TransactionReply outcome = outcomeOf(waiting.getKey());
                if (outcome != null) {
                    waiting.getValue().forEach(waiter -> answers.add(() -> waiter.accept(outcome)));
                }
                return outcome != null;
            });
            showQueue(current == null || current.waiting.isEmpty() ? null : current.waiting);
            turns.removeIf(turn -> hasCome(turn) && answers.add(turn.action));
            if (current != null) {
                current.coordinator.forgetOldOutcomes();
            }
        }
        answers.forEach(Runnable::run);
        if (isWakeWanted && hasWork()) {
            isWakeWanted = false;
            courier.run();
        }
    }

    private void showQueue(@Nullable WaitingParts queue) {
        stillWaiting = queue == null ? Collections.emptySortedSet() : queue.stillWaiting(agreedTimeMillis);
        queueTimer = queue == null
                ? null
                : new QueueTimer(appliedSlot, queue.dueMillis(agreedTimeMillis) - agreedTimeMillis);
    }

    // ---- outcomes ----

    /** Passes the outcome of a transaction to the waiter, on any thread. Returns the action that ends the wait. */
    public Runnable await(Position id, Consumer<TransactionReply> waiter) {
        TransactionReply outcome;
        synchronized (this) {
            outcome = outcomeOf(id);
            if (outcome == null) {
                waiters.computeIfAbsent(id, absent -> new ArrayList<>(1)).add(waiter);
                return () -> forget(id, waiter);
            }
        }
        waiter.accept(outcome);
        return () -> {};
    }

    private synchronized void forget(Position id, Consumer<TransactionReply> waiter) {
        waiters.computeIfPresent(id, (key, all) -> all.remove(waiter) && all.isEmpty() ? null : all);
    }

    private @Nullable TransactionReply outcomeOf(Position id) {
        ExchangeTables current = tables;
        if (id.slot() > appliedSlot) {
            return null;
        }
        return current == null ? TransactionReply.of(Status.FORGOTTEN) : current.coordinator.outcomeOf(id);
    }

    // ---- the courier ----

    /** Runs the action on any thread, once the request should be sent again. Returns the action that ends the wait. */
    public Runnable awaitTurn(QueuedRequest request, Runnable action) {
        var turn = new AwaitedTurn(request, action);
        synchronized (this) {
            if (!hasCome(turn)) {
                turns.add(turn);
                return () -> forgetTurn(turn);
            }
        }
        action.run();
        return () -> {};
    }

    private synchronized void forgetTurn(AwaitedTurn turn) {
        turns.remove(turn);
    }

    private boolean hasCome(AwaitedTurn turn) {
        return turn.request.slot() <= appliedSlot && !stillWaiting.contains(turn.request.id());
    }

    /** Returns null while no part waits for a lock. */
    public @Nullable QueueTimer queueTimer() {
        return queueTimer;
    }

    /** Sets the action that wakes the courier. It must not block. It runs only when there is work. */
    public void setCourier(Runnable wake) {
        courier = wake;
        requestWake();
        if (hasWork()) {
            wake.run();
        }
    }

    /** Requests one wake after the next slot that leaves work. Call it before the tables are read. */
    public void requestWake() {
        isWakeWanted = true;
    }

    public boolean hasWork() {
        ExchangeTables current = tables;
        return current != null
                && (current.coordinator.hasOpenTransactions()
                        || current.outbox.hasDueMessages()
                        || queueTimer != null
                        || current.locks.hasLocks());
    }

    /** Returns whether there is no work, and no message that will cause any. */
    public boolean isEmpty() {
        ExchangeTables current = tables;
        return current == null || (!hasWork() && current.outbox.status().oldest() == null);
    }

    /** Asks for a moment without locks, because a read of these hash slots has met a young one. */
    void requestPause(ExchangeTables current, List<Integer> hashSlots) {
        if (wantedPause == null) {
            // Next to an old lock, a pause cannot end with the last lock. The queue itself leaves no gap.
            boolean needsDuration = current.isUpgraded() && current.locks.hasOldLock(List.of(), presentTimeMillis());
            boolean fits = hashSlots.size() <= ReadTime.PAUSE_HASH_SLOTS_MAX;
            wantedPause = needsDuration ? new Pause(READ_PAUSE_MILLIS, fits ? hashSlots : List.of()) : new Pause(0);
            courier.run();
        }
    }

    /** Returns the pause that a read has asked for, or null. */
    public @Nullable Pause wantedPause() {
        return wantedPause;
    }

    /** Lets a read that still waits ask again. */
    public void onPauseEnded() {
        wantedPause = null;
    }

    // ---- operators ----

    /** Sets the clock of the ages. Without one, they grow only with agreed time. */
    public synchronized void setClock(LongSupplier clockMillis) {
        ExchangeTables current = tables;
        ages = new ExchangeAges(clockMillis);
        ages.onApplied(
                appliedSlot, current == null ? null : current.outbox.status().oldest());
    }

    /** Estimates the present agreed time, which runs on in an idle group. Locks and transactions age with it. */
    public synchronized long presentTimeMillis() {
        return agreedTimeMillis + ages.idleMillis();
    }

    /** Returns the age of a message in the outbox, or 0 for null. */
    public synchronized long ageMillisOf(@Nullable Position message) {
        return message == null ? 0 : ages.ageMillisOf(message);
    }

    /** Returns null while {@link #tables} does. */
    public @Nullable ExchangeStatus status() {
        ExchangeTables current = tables;
        return current == null
                ? null
                : new ExchangeStatus(current.locks.all(), current.coordinator.status(), current.outbox.status());
    }
}

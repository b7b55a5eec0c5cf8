// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.model.HashSlots;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a linearizable read while a transaction has locked its keys. Suppose a transfer is applied in group A, and
 * a client has read that. A later read in group B must not show the state before it. Used only by the applying thread.
 *
 * <p>A read names its keys while it runs, so it runs first, and the guard then decides whether its answer counts.
 *
 * <p>A read of one hash slot waits only for a lock that existed at its first run. The state under a later lock is that
 * of the moment before this lock, and the read had begun by then. Any other read needs a moment without locks.
 */
public final class ReadGuard {
    /**
     * What a read waits for.
     *
     * @param firstSlot the applied slot at its first run
     * @param hashSlots the hash slots that were locked; none for the whole group
     */
    public record Wait(long firstSlot, List<Integer> hashSlots) {}

    private final Exchange exchange;

    // The read in progress.
    private boolean isGuarding;
    private boolean hasNamedKeys;
    private long firstSlot;
    private @Nullable Wait wait;

    /** Whether a store shows the state of a later slot than the tables, whose locks are unknown. */
    private boolean isStateAhead;

    /** The hash slots of each query. Null unless the read in progress is a read at a time. */
    private @Nullable List<List<Integer>> usedAtTime;

    ReadGuard(Exchange exchange) {
        this.exchange = exchange;
    }

    /** Returns whether the read in progress should {@link #name} its keys. */
    public boolean isGuarding() {
        return isGuarding;
    }

    /** Returns whether a transaction has locked any key of the group. Any thread may call it. */
    public boolean hasLocks() {
        ExchangeTables tables = exchange.tables();
        return tables != null && tables.locks.hasLocks();
    }

    /** Declares that the read in progress uses no state of the application, so that no lock delays it. */
    public void useNoKeys() {
        hasNamedKeys = true;
    }

    /** Names keys that the read in progress uses. No keys stand for the whole group. */
    public void name(List<byte[]> keys) {
        if (isGuarding) {
            hasNamedKeys = true;
            check(keys.stream().map(HashSlots::of).distinct().toList());
        }
    }

    /**
     * Runs a linearizable read, unless it is certain to wait. Returns null if its answer counts.
     *
     * @param earlier the result of the last call for this read, or null
     * @param stateSlot the last slot that the read sees
     */
    public @Nullable Wait run(Runnable read, @Nullable Wait earlier, long appliedSlot, long stateSlot) {
        ExchangeTables tables = exchange.tables();
        isStateAhead = stateSlot > appliedSlot && exchange.isTransactional();
        if (!isStateAhead && (tables == null || !tables.locks.hasLocks())) {
            read.run();
            return null;
        }
        firstSlot = earlier == null ? appliedSlot : earlier.firstSlot;
        wait = null;
        if (earlier != null) {
            check(earlier.hashSlots);
        }
        if (wait == null) {
            runGuarded(read);
        }
        return wait;
    }

    /** Runs a read at a commit time. Returns the hash slots of each of its queries; none for the whole group. */
    public List<List<Integer>> runAt(Runnable read) {
        List<List<Integer>> used = new ArrayList<>();
        usedAtTime = used;
        runGuarded(read);
        usedAtTime = null;
        return used;
    }

    /** Returns whether one of the hash slots has a lock from this slot of the log, or from an earlier one. */
    public static boolean isLockedSince(long slot, @Nullable SlotLocks locks, List<Integer> hashSlots) {
        SlotLocks.Lock oldest = locks == null ? null : locks.oldestOn(hashSlots);
        return oldest != null && oldest.slot() <= slot;
    }

    private void runGuarded(Runnable read) {
        hasNamedKeys = false;
        isGuarding = true;
        read.run();
        isGuarding = false;
        if (!hasNamedKeys) {
            check(List.of());
        }
    }

    private void check(List<Integer> hashSlots) {
        if (usedAtTime != null) {
            usedAtTime.add(hashSlots);
            return;
        }
        ExchangeTables tables = exchange.tables();
        SlotLocks.Lock lock = tables == null ? null : tables.locks.oldestOn(hashSlots);
        if (hashSlots.size() == 1 ? lock != null && lock.slot() <= firstSlot : lock != null || isStateAhead) {
            wait = new Wait(firstSlot, hashSlots);
            if (lock != null && hashSlots.size() != 1 && lock.isYoung(exchange.presentTimeMillis())) {
                exchange.requestPause(Objects.requireNonNull(tables), hashSlots);
            }
        }
    }
}

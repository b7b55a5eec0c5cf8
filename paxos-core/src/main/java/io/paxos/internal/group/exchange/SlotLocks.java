// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.EntryTimes;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.LockedInputs;
import io.paxos.model.HashSlotRange;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The hash slots that transactions have locked. Each has at most one lock, which bounds the table. An empty list of
 * hash slots stands for the whole group. Thread-safe.
 *
 * <p>A command, message, read or split that waits for a lock <em>reserves</em> its hash slots. They then admit no new
 * lock, so that it cannot starve. The reservation ends when it has run, or shortly after the lock.
 */
public final class SlotLocks {
    /** Nothing waits for a lock that is older than this, in agreed time. The value is part of the format. */
    public static final long WAIT_MILLIS = 2_000;

    /** How long a reservation outlasts the lock, so that the waiting command can arrive again. */
    static final long COMMAND_GRACE_MILLIS = 250;

    /** The same for a read, which runs without a slot of its own. */
    static final long READ_GRACE_MILLIS = 20;

    private static final int WHOLE_GROUP = -1;

    /**
     * The lock of one transaction.
     *
     * @param slot the slot of the log that has taken it
     * @param sinceMillis the agreed time of that slot
     * @param inputs null if tables of version 1 have taken the lock
     */
    public record Lock(
            TransactionId owner,
            List<Integer> hashSlots,
            long slot,
            long sinceMillis,
            @Nullable LockedInputs inputs) {
        boolean isYoung(long nowMillis) {
            return nowMillis - sinceMillis < WAIT_MILLIS;
        }
    }

    private record Reservation(long untilMillis, long graceMillis) {}

    private final TreeMap<TransactionId, Lock> byOwner = new TreeMap<>();
    private final TreeMap<Integer, Lock> byHashSlot = new TreeMap<>();
    private final TreeMap<Integer, Reservation> reservations = new TreeMap<>();

    /** No new lock is admitted before this agreed time, because a read of several groups needs a moment without. */
    private long pausedUntilMillis;

    /** The same for single hash slots, in version 2. */
    private final TreeMap<Integer, Long> pauses = new TreeMap<>();

    /** Returns a table with these locks, which {@link #all} has listed. */
    public static SlotLocks of(List<Lock> locks) {
        SlotLocks table = new SlotLocks();
        locks.forEach(table::lock);
        return table;
    }

    private static List<Integer> keysOf(List<Integer> hashSlots) {
        return hashSlots.isEmpty() ? List.of(WHOLE_GROUP) : hashSlots;
    }

    synchronized boolean hasLocks() {
        return !byOwner.isEmpty();
    }

    /** Returns whether there is no lock and no reservation. */
    synchronized boolean isIdle(long nowMillis) {
        if (!reservations.isEmpty()) {
            reservations.values().removeIf(each -> each.untilMillis <= nowMillis);
        }
        return byOwner.isEmpty() && reservations.isEmpty();
    }

    synchronized boolean isHeldBy(TransactionId owner) {
        return byOwner.containsKey(owner);
    }

    /** Returns the {@link Lock#inputs} of an owner that has a lock. */
    synchronized @Nullable LockedInputs inputsOf(TransactionId owner) {
        return Objects.requireNonNull(byOwner.get(owner)).inputs;
    }

    /** Returns whether the owner's lock names its hash slots, and all are in the range. */
    synchronized boolean isWithin(TransactionId owner, HashSlotRange range) {
        Lock lock = byOwner.get(owner);
        return lock != null && keysOf(lock.hashSlots).stream().allMatch(range::contains);
    }

    /** Returns the oldest lock on one of the hash slots, or null. */
    synchronized @Nullable Lock oldestOn(List<Integer> hashSlots) {
        if (hashSlots.isEmpty()) {
            return oldestOf(byOwner.values());
        }
        Lock oldest = byHashSlot.get(WHOLE_GROUP);
        for (int hashSlot : hashSlots) {
            oldest = older(oldest, byHashSlot.get(hashSlot));
        }
        return oldest;
    }

    boolean hasOldLock(List<Integer> hashSlots, long nowMillis) {
        Lock oldest = oldestOn(hashSlots);
        return oldest != null && !oldest.isYoung(nowMillis);
    }

    synchronized @Nullable Lock oldestIn(HashSlotRange range) {
        return older(
                byHashSlot.get(WHOLE_GROUP),
                oldestOf(byHashSlot.subMap(range.first(), range.end()).values()));
    }

    private static @Nullable Lock oldestOf(Collection<Lock> locks) {
        return locks.stream().min(Comparator.comparingLong(Lock::slot)).orElse(null);
    }

    private static @Nullable Lock older(@Nullable Lock one, @Nullable Lock other) {
        return one == null || (other != null && other.slot < one.slot) ? other : one;
    }

    /** Returns whether a new lock may take the hash slots. */
    synchronized boolean admits(List<Integer> hashSlots, long nowMillis) {
        return isIdle(nowMillis)
                || (!hashSlots.isEmpty()
                        && oldestOn(hashSlots) == null
                        && !reservations.containsKey(WHOLE_GROUP)
                        && hashSlots.stream().noneMatch(reservations::containsKey));
    }

    /** Returns the agreed time from which the hash slots admit a lock, or {@code Long.MAX_VALUE} while one has one. */
    synchronized long freeFromMillis(List<Integer> hashSlots) {
        return oldestOn(hashSlots) != null
                ? Long.MAX_VALUE
                : Math.max(pauseEndOf(hashSlots), latestOf(hashSlots, reservations, Reservation::untilMillis));
    }

    private long pauseEndOf(List<Integer> hashSlots) {
        return Math.max(pausedUntilMillis, latestOf(hashSlots, pauses, Long::longValue));
    }

    /** Returns the latest end among the entries that cover one of the hash slots, or 0. */
    private static <T> long latestOf(List<Integer> hashSlots, Map<Integer, T> entries, ToLongFunction<T> end) {
        if (entries.isEmpty()) {
            return 0;
        }
        Stream<Integer> keys = hashSlots.isEmpty()
                ? entries.keySet().stream()
                : Stream.concat(hashSlots.stream(), Stream.of(WHOLE_GROUP));
        return keys.map(entries::get).filter(Objects::nonNull).mapToLong(end).reduce(0, Math::max);
    }

    synchronized void pause(List<Integer> hashSlots, int millis, long nowMillis) {
        pauses.values().removeIf(untilMillis -> untilMillis <= nowMillis);
        hashSlots.forEach(hashSlot -> pauses.merge(hashSlot, nowMillis + millis, Math::max));
        if (hashSlots.isEmpty()) {
            pausedUntilMillis = Math.max(pausedUntilMillis, nowMillis + millis);
        }
    }

    synchronized boolean isPaused(List<Integer> hashSlots, long nowMillis) {
        return nowMillis < pauseEndOf(hashSlots);
    }

    synchronized void lock(Lock lock) {
        byOwner.put(lock.owner, lock);
        keysOf(lock.hashSlots).forEach(key -> byHashSlot.put(key, lock));
    }

    /** Releases the owner's lock, and returns it. Returns null if it has none. */
    synchronized @Nullable Lock unlock(TransactionId owner, long nowMillis) {
        Lock lock = byOwner.remove(owner);
        if (lock != null) {
            keysOf(lock.hashSlots).forEach(byHashSlot::remove);
            reservations.replaceAll((key, each) -> oldestOn(key == WHOLE_GROUP ? List.of() : List.of(key)) != null
                    ? each
                    : new Reservation(Math.min(each.untilMillis, nowMillis + each.graceMillis), each.graceMillis));
        }
        return lock;
    }

    /** Releases the locks of the owners from the first id inclusive to the second exclusive. Returns their number. */
    synchronized int unlockAll(TransactionId from, TransactionId to, long nowMillis) {
        List<TransactionId> owners = List.copyOf(byOwner.subMap(from, to).keySet());
        owners.forEach(owner -> unlock(owner, nowMillis));
        return owners.size();
    }

    /** Reserves the hash slots while the lock is young. Behind an old lock, that would stop all transactions. */
    synchronized void reserve(List<Integer> hashSlots, Lock blocking, long graceMillis, long nowMillis) {
        if (blocking.isYoung(nowMillis)) {
            var reservation = new Reservation(blocking.sinceMillis + WAIT_MILLIS, graceMillis);
            keysOf(hashSlots).forEach(key -> reservations.put(key, reservation));
        }
    }

    /** Returns null if a command of these hash slots may run. Otherwise reserves them, and returns the oldest lock. */
    synchronized @Nullable Lock passOrReserve(List<Integer> hashSlots, long nowMillis) {
        Lock blocking = oldestOn(hashSlots);
        if (blocking == null) {
            endReservations(hashSlots);
        } else {
            reserve(hashSlots, blocking, COMMAND_GRACE_MILLIS, nowMillis);
        }
        return blocking;
    }

    /** Ends the reservations that a waiting command of these hash slots may have made. */
    synchronized void endReservations(List<Integer> hashSlots) {
        if (!reservations.isEmpty()) {
            keysOf(hashSlots).forEach(reservations::remove);
        }
    }

    public synchronized List<Lock> all() {
        return List.copyOf(byOwner.values());
    }

    synchronized void writeTo(FieldBuffer out) {
        out.putList(all(), lock -> {
            lock.owner.writeTo(out);
            out.putList(lock.hashSlots, out::putInt).putLong(lock.slot).putLong(lock.sinceMillis);
        });
        out.putList(
                List.copyOf(reservations.entrySet()),
                each -> out.putInt(each.getKey())
                        .putLong(each.getValue().untilMillis)
                        .putLong(each.getValue().graceMillis));
        out.putLong(pausedUntilMillis);
    }

    /** Writes the fields that version 2 adds. */
    synchronized void writeVersion2To(FieldBuffer out) {
        for (Lock lock : all()) {
            out.putOptional(
                    lock.inputs,
                    inputs -> out.putInt(inputs.agreedRelease())
                            .putOptional(inputs.times(), times -> out.putLong(times.commitMicros()))
                            .putOptional(
                                    inputs.origin(),
                                    origin -> out.putPosition(origin.position()).putSession(origin.session())));
        }
        out.putList(pauses.entrySet(), each -> out.putInt(each.getKey()).putLong(each.getValue()));
    }

    synchronized void readVersion2From(FieldBuffer in) {
        for (Lock old : all()) {
            LockedInputs inputs = in.getOptional(() -> new LockedInputs(
                    in.getInt(),
                    in.getOptional(() -> new EntryTimes(old.sinceMillis, in.getLong())),
                    in.getOptional(() -> new LockedInputs.Origin(in.getPosition(), in.getSession()))));
            lock(new Lock(old.owner, old.hashSlots, old.slot, old.sinceMillis, inputs));
        }
        in.getList(() -> Map.entry(in.getInt(), in.getLong()))
                .forEach(each -> pauses.put(each.getKey(), each.getValue()));
    }

    synchronized void readFrom(FieldBuffer in) {
        in.getList(() -> new Lock(TransactionId.readFrom(in), in.getList(in::getInt), in.getLong(), in.getLong(), null))
                .forEach(this::lock);
        in.getList(() -> Map.entry(in.getInt(), new Reservation(in.getLong(), in.getLong())))
                .forEach(each -> reservations.put(each.getKey(), each.getValue()));
        pausedUntilMillis = in.getLong();
    }
}

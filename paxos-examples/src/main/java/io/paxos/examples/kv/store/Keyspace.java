// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.Snapshot;
import io.paxos.model.HashSlotRange;
import java.io.DataInput;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state: values, their expiry deadlines, and watched keys. It never shows an expired key. Deadlines use
 * <em>agreed time</em>, the replicated clock that the leader records in each log entry.
 *
 * <p>{@link MemoryKeyspace} and {@link DiskKeyspace} must answer all calls alike, because members of both kinds compare
 * their replies. A storage error is thrown as an {@link java.io.UncheckedIOException}.
 *
 * <p>The apply thread owns the state. Any thread may call {@link #bytes}, {@link #nowMillis}, {@link #isExtended} and
 * {@link #nextDeadlineMillis}.
 */
public interface Keyspace {

    /** The deadline of a key that does not expire. */
    long NEVER = Long.MAX_VALUE;

    /** The length of the value of a missing key. */
    int ABSENT = -1;

    long size();

    /** Returns the total length of all keys. */
    long keyBytes();

    /** Returns the sum of {@link #entryBytes} over all values and deadlines. */
    long bytes();

    /** Returns the value, or null. This may copy the value. */
    byte @Nullable [] get(byte[] key);

    /** Returns the length of the value, or {@link #ABSENT}. The cost does not grow with the value. */
    int lengthOf(byte[] key);

    /** Sets the value, and keeps the deadline. */
    void put(byte[] key, byte[] value);

    /** Appends to the value, or adds the key. Call {@link #finishAppends} at the end of the command. */
    void append(byte[] key, byte[] suffix);

    /** Completes any work that {@link #append} has deferred. */
    default void finishAppends() {}

    /** Removes the key. Returns whether it existed. */
    boolean remove(byte[] key);

    /**
     * Forgets the values, deadlines and watches of all keys outside the range. The counters change at once. Agreed time
     * and the last ticket stay.
     */
    void retain(HashSlotRange range);

    boolean holdsKeyOutside(HashSlotRange range);

    /** Visits the keys in order until the visitor returns false. Returns whether it accepted all of them. */
    boolean visitKeysWhile(Predicate<byte[]> visitor);

    /** Visits the keys whose {@link ScanPage#hash} is at least the given one, in {@link RankedKey#ORDER}. */
    void visitByHashWhile(long firstHash, Predicate<RankedKey> visitor);

    WatchedKeys watchedKeys();

    /** Returns the agreed time of the last command. */
    long nowMillis();

    /** Returns {@link #NEVER} if no key has a deadline. Otherwise returns a time before which no key expires. */
    long nextDeadlineMillis();

    /** Sets agreed time, and removes the keys whose deadline has passed. */
    void advanceTo(long agreedMillis);

    /** Returns the last millisecond in which the key exists, or {@link #NEVER}. */
    long deadlineOf(byte[] key);

    /** Sets the deadline of an existing key. It must be neither {@link #NEVER} nor before {@link #nowMillis}. */
    void setDeadline(byte[] key, long deadlineMillis);

    /** Removes the deadline of a key. Returns whether it had one. */
    boolean removeDeadline(byte[] key);

    default long deadlineAfter(long lifetimeMillis) {
        return nowMillis() + Math.min(lifetimeMillis, NEVER - 1 - nowMillis());
    }

    /** Sets the deadline of an existing key. A lifetime of zero or less removes the key. */
    default void expireAfter(byte[] key, long lifetimeMillis) {
        if (lifetimeMillis <= 0) {
            remove(key);
        } else {
            setDeadline(key, deadlineAfter(lifetimeMillis));
        }
    }

    /** Whether the log contained an <em>extended</em> operation: one that the first release does not know. */
    boolean isExtended();

    void markExtended();

    /**
     * Captures the state in constant time. Another thread may write the result while the state changes.
     *
     * @throws UnsupportedOperationException if the state is on disk
     */
    Snapshot capture();

    /**
     * Loads the output of {@link #capture}.
     *
     * @throws IOException if the input is not a snapshot; the state is then unusable
     */
    void restore(DataInput in) throws IOException;

    /** See {@link io.paxos.StateMachine#prepareRestore}. */
    default Optional<Runnable> prepareRestore(DataInput in) throws IOException {
        return Optional.empty();
    }

    /** Returns the estimated memory of a map entry, or 0 for an {@link #ABSENT} one. */
    static long entryBytes(byte[] key, int valueLength) {
        return valueLength == ABSENT ? 0 : (long) key.length + valueLength + KvStore.ENTRY_OVERHEAD_BYTES;
    }
}

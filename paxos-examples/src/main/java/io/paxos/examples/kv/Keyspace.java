// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state: values, their expiry deadlines, and watched keys. It never contains an expired key. Deadlines
 * use <em>agreed time</em>, the replicated clock that the leader records in each log entry.
 *
 * <p>An <em>extended</em> operation is one that the first release of paxos-kv does not know. Until the log contains
 * such an operation, snapshots use version 1, which the first release can read. {@link MapCodec} describes the format
 * of the maps, and {@link WatchedKeys} explains the tickets. A snapshot has these fields:
 * <pre>
 *   version 1:  version byte · values
 *   version 2:  version byte · values · agreed time (long) · deadlines · last ticket (long) · tickets of watched keys
 * </pre>
 *
 * <p>The apply thread owns the state. Any thread may call the methods that return a volatile field.
 */
final class Keyspace {

    /** The deadline of a key that does not expire. */
    static final long NEVER = Long.MAX_VALUE;

    /** The length of the value of a missing key. */
    static final int ABSENT = -1;

    private static final byte BASIC_VERSION = 1;
    private static final byte EXTENDED_VERSION = 2;

    private final CapturableMap values = new CapturableMap();
    private final CapturableMap deadlines = new CapturableMap();
    private final TreeSet<RankedKey> byDeadline = new TreeSet<>(RankedKey.ORDER);
    private WatchedKeys watchedKeys = new WatchedKeys();

    /** Built by the first {@code SCAN}, so that the index costs nothing if no client scans. */
    private @Nullable ScanIndex scanIndex;

    /** The bytes that the current command has appended to each key, and that {@link #values} still lacks. */
    private final TreeMap<byte[], ByteArrayOutputStream> suffixes = new TreeMap<>(Arrays::compareUnsigned);

    private long keyBytes;
    private volatile long bytes;
    private volatile long nowMillis;
    private volatile long nextDeadlineMillis = NEVER;
    private volatile boolean extended;

    int size() {
        return values.size();
    }

    /** Returns the total length of all keys. */
    long keyBytes() {
        return keyBytes;
    }

    /** Returns the value, or null. After an {@link #append}, this copies the value. */
    byte @Nullable [] get(byte[] key) {
        joinSuffix(key);
        return values.get(key);
    }

    /** Returns the length of the value, or {@link #ABSENT}. It never copies the value. */
    int lengthOf(byte[] key) {
        byte[] value = values.get(key);
        if (value == null) {
            return ABSENT;
        }
        ByteArrayOutputStream suffix = suffixes.isEmpty() ? null : suffixes.get(key);
        return value.length + (suffix == null ? 0 : suffix.size());
    }

    /**
     * Appends to the value, or adds the key. The copy is deferred, so that many appends in one transaction copy a value
     * only once. Call {@link #finishAppends} at the end of the command.
     */
    void append(byte[] key, byte[] suffix) {
        if (values.get(key) == null) {
            put(key, suffix);
            return;
        }
        suffixes.computeIfAbsent(key, any -> new ByteArrayOutputStream()).writeBytes(suffix);
        adjustBytes(suffix.length);
        watchedKeys.onChange(key);
    }

    /** Copies all appended bytes into their values. */
    void finishAppends() {
        while (!suffixes.isEmpty()) {
            joinSuffix(suffixes.firstKey());
        }
    }

    private void joinSuffix(byte[] key) {
        ByteArrayOutputStream suffix = suffixes.isEmpty() ? null : suffixes.remove(key);
        if (suffix != null) {
            byte[] old = Objects.requireNonNull(values.get(key));
            byte[] value = Arrays.copyOf(old, old.length + suffix.size());
            System.arraycopy(suffix.toByteArray(), 0, value, old.length, suffix.size());
            values.put(key, value);
        }
    }

    /** Sets the value, and keeps the deadline. */
    void put(byte[] key, byte[] value) {
        joinSuffix(key);
        byte[] old = values.put(key, value);
        adjustBytes(entryBytes(key, value) - entryBytes(key, old));
        watchedKeys.onChange(key);
        if (old == null) {
            keyBytes += key.length;
            if (scanIndex != null) {
                scanIndex.add(key);
            }
        }
    }

    /** Returns the removed value, or null. */
    byte @Nullable [] remove(byte[] key) {
        removeDeadline(key);
        joinSuffix(key);
        byte[] old = values.remove(key);
        if (old != null) {
            keyBytes -= key.length;
            adjustBytes(-entryBytes(key, old));
            watchedKeys.onChange(key);
            if (scanIndex != null) {
                scanIndex.remove(key);
            }
        }
        return old;
    }

    /** Visits the keys in order until the visitor returns false. Returns whether it accepted all of them. */
    boolean visitKeysWhile(Predicate<byte[]> visitor) {
        return values.visitWhile((key, value) -> visitor.test(key));
    }

    ScanIndex scanIndex() {
        if (scanIndex == null) {
            ScanIndex index = new ScanIndex();
            values.forEach((key, value) -> index.add(key));
            scanIndex = index;
        }
        return scanIndex;
    }

    WatchedKeys watchedKeys() {
        return watchedKeys;
    }

    /** Returns the agreed time of the last command. */
    long nowMillis() {
        return nowMillis;
    }

    /** Returns the earliest deadline, or {@link #NEVER}. */
    long nextDeadlineMillis() {
        return nextDeadlineMillis;
    }

    /** Sets agreed time, and removes the keys whose deadline has passed. */
    void advanceTo(long agreedMillis) {
        if (agreedMillis > nowMillis) {
            while (nextDeadlineMillis < agreedMillis) {
                remove(byDeadline.first().key());
            }
            nowMillis = agreedMillis;
        }
    }

    /** Returns the last millisecond in which the key exists, or {@link #NEVER}. */
    long deadlineOf(byte[] key) {
        byte[] deadline = deadlines.get(key);
        return deadline == null ? NEVER : KvCommand.numberOf(deadline);
    }

    long deadlineAfter(long lifetimeMillis) {
        return nowMillis + Math.min(lifetimeMillis, NEVER - 1 - nowMillis);
    }

    /** Sets the deadline of an existing key. A lifetime of zero or less removes the key. */
    void expireAfter(byte[] key, long lifetimeMillis) {
        if (lifetimeMillis <= 0) {
            remove(key);
            return;
        }
        removeDeadline(key);
        byte[] deadline = KvCommand.bytesOf(deadlineAfter(lifetimeMillis));
        deadlines.put(key, deadline);
        indexDeadline(key, deadline);
        watchedKeys.onChange(key);
    }

    private void indexDeadline(byte[] key, byte[] deadline) {
        byDeadline.add(new RankedKey(KvCommand.numberOf(deadline), key));
        nextDeadlineMillis = byDeadline.first().rank();
        adjustBytes(entryBytes(key, deadline));
    }

    /** Removes the deadline of a key. Returns whether it had one. */
    boolean removeDeadline(byte[] key) {
        byte[] deadline = deadlines.remove(key);
        if (deadline == null) {
            return false;
        }
        byDeadline.remove(new RankedKey(KvCommand.numberOf(deadline), key));
        nextDeadlineMillis = byDeadline.isEmpty() ? NEVER : byDeadline.first().rank();
        adjustBytes(-entryBytes(key, deadline));
        watchedKeys.onChange(key);
        return true;
    }

    /** Returns the estimated memory of keys, values and deadlines. */
    long bytes() {
        return bytes;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    private void adjustBytes(long delta) {
        bytes += delta;
    }

    /** Returns the estimated memory of a map entry, or 0 for an absent one. */
    static long entryBytes(byte[] key, byte @Nullable [] value) {
        return value == null ? 0 : (long) key.length + value.length + KvStore.ENTRY_OVERHEAD_BYTES;
    }

    /** Whether the log contained an extended operation. */
    boolean isExtended() {
        return extended;
    }

    void markExtended() {
        extended = true;
    }

    /** Captures the state in constant time. Another thread may write the result while the state changes. */
    Snapshot capture() {
        byte version = extended ? EXTENDED_VERSION : BASIC_VERSION;
        long capturedMillis = nowMillis;
        CapturableMap.Contents capturedValues = values.capture();
        CapturableMap.Contents capturedDeadlines = deadlines.capture();
        Snapshot capturedWatches = watchedKeys.capture();
        return out -> {
            out.writeByte(version);
            MapCodec.write(capturedValues, out);
            if (version == EXTENDED_VERSION) {
                out.writeLong(capturedMillis);
                MapCodec.write(capturedDeadlines, out);
                capturedWatches.writeTo(out);
            }
        };
    }

    /**
     * Replaces the whole state.
     *
     * @throws IOException if the input is not a snapshot; the state is then unusable
     */
    void restore(DataInput in) throws IOException {
        byte version = in.readByte();
        if (version != BASIC_VERSION && version != EXTENDED_VERSION) {
            throw new IOException("snapshot version " + version + " is unknown: this release reads versions "
                    + BASIC_VERSION + " and " + EXTENDED_VERSION);
        }
        extended = version == EXTENDED_VERSION;
        scanIndex = null;
        deadlines.clear();
        byDeadline.clear();
        nextDeadlineMillis = NEVER;
        MapCodec.read(in, values, 0, KvCommand.VALUE_BYTES_LIMIT);
        bytes = 0;
        keyBytes = 0;
        values.forEach((key, value) -> {
            keyBytes += key.length;
            adjustBytes(entryBytes(key, value));
        });
        if (extended) {
            nowMillis = in.readLong();
            MapCodec.read(in, deadlines, Long.BYTES, Long.BYTES);
            deadlines.forEach(this::indexDeadline);
            watchedKeys = WatchedKeys.read(in);
        } else {
            nowMillis = 0;
            watchedKeys = new WatchedKeys();
        }
    }
}

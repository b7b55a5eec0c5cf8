// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.Snapshot;
import io.paxos.internal.store.CapturableMap;
import io.paxos.model.HashSlotRange;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A keyspace on the heap.
 *
 * <p>Until the log contains an {@linkplain #isExtended extended} operation, snapshots use version 1, which the first
 * release can read. {@link MapCodec} describes the format of the maps, and {@link WatchedKeys} explains the tickets. A
 * snapshot has these fields:
 * <pre>
 *   version 1:  version byte · values
 *   version 2:  version byte · values · agreed time (long) · deadlines · last ticket (long) · tickets of watched keys
 * </pre>
 */
final class MemoryKeyspace implements Keyspace {

    private static final byte BASIC_VERSION = 1;
    private static final byte EXTENDED_VERSION = 2;

    private CapturableMap values = new CapturableMap();
    private CapturableMap deadlines = new CapturableMap();
    private TreeSet<RankedKey> byDeadline = new TreeSet<>(RankedKey.ORDER);
    private WatchedKeys watchedKeys = new WatchedKeys();

    /** Built by the first {@code SCAN}, so that the index costs nothing if no client scans. */
    private @Nullable TreeSet<RankedKey> byHash;

    /** The bytes that the current command has appended to each key, and that {@link #values} still lacks. */
    private final TreeMap<byte[], ByteArrayOutputStream> suffixes = new TreeMap<>(Arrays::compareUnsigned);

    private long keyBytes;
    private volatile long bytes;
    private volatile long nowMillis;
    private volatile long nextDeadlineMillis = NEVER;
    private volatile boolean extended;

    @Override
    public long size() {
        return values.size();
    }

    @Override
    public long keyBytes() {
        return keyBytes;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        joinSuffix(key);
        return values.get(key);
    }

    @Override
    public int lengthOf(byte[] key) {
        byte[] value = values.get(key);
        if (value == null) {
            return ABSENT;
        }
        ByteArrayOutputStream suffix = suffixes.isEmpty() ? null : suffixes.get(key);
        return value.length + (suffix == null ? 0 : suffix.size());
    }

    /** Defers the copy, so that many appends in one transaction copy a value only once. */
    @Override
    public void append(byte[] key, byte[] suffix) {
        if (values.get(key) == null) {
            put(key, suffix);
            return;
        }
        suffixes.computeIfAbsent(key, any -> new ByteArrayOutputStream()).writeBytes(suffix);
        adjustBytes(suffix.length);
        watchedKeys.onChange(key);
    }

    @Override
    public void finishAppends() {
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

    @Override
    public void put(byte[] key, byte[] value) {
        joinSuffix(key);
        byte[] old = values.put(key, value);
        adjustBytes(entryBytes(key, value) - entryBytes(key, old));
        watchedKeys.onChange(key);
        if (old == null) {
            keyBytes += key.length;
            if (byHash != null) {
                byHash.add(rankedByHash(key));
            }
        }
    }

    @Override
    public boolean remove(byte[] key) {
        removeDeadline(key);
        joinSuffix(key);
        byte[] old = values.remove(key);
        if (old != null) {
            keyBytes -= key.length;
            adjustBytes(-entryBytes(key, old));
            watchedKeys.onChange(key);
            if (byHash != null) {
                byHash.remove(rankedByHash(key));
            }
        }
        return old != null;
    }

    @Override
    public boolean holdsKeyOutside(HashSlotRange range) {
        return !visitKeysWhile(range::containsKey);
    }

    @Override
    public void retain(HashSlotRange range) {
        values.retain(range::containsKey, (key, value) -> {
            keyBytes -= key.length;
            adjustBytes(-entryBytes(key, value));
        });
        deadlines.retain(range::containsKey, (key, deadline) -> adjustBytes(-entryBytes(key, deadline)));
        byDeadline.removeIf(each -> !range.containsKey(each.key()));
        nextDeadlineMillis = byDeadline.isEmpty() ? NEVER : byDeadline.first().rank();
        if (byHash != null) {
            byHash.removeIf(each -> !range.containsKey(each.key()));
        }
        watchedKeys.retain(range);
    }

    @Override
    public boolean visitKeysWhile(Predicate<byte[]> visitor) {
        return values.visitWhile((key, value) -> visitor.test(key));
    }

    @Override
    public void visitByHashWhile(long firstHash, Predicate<RankedKey> visitor) {
        if (byHash == null) {
            TreeSet<RankedKey> index = new TreeSet<>(RankedKey.ORDER);
            values.forEach((key, value) -> index.add(rankedByHash(key)));
            byHash = index;
        }
        for (RankedKey each : byHash.tailSet(new RankedKey(firstHash, new byte[0]))) {
            if (!visitor.test(each)) {
                return;
            }
        }
    }

    private static RankedKey rankedByHash(byte[] key) {
        return new RankedKey(ScanPage.hash(key), key);
    }

    @Override
    public WatchedKeys watchedKeys() {
        return watchedKeys;
    }

    @Override
    public long nowMillis() {
        return nowMillis;
    }

    @Override
    public long nextDeadlineMillis() {
        return nextDeadlineMillis;
    }

    @Override
    public void advanceTo(long agreedMillis) {
        if (agreedMillis > nowMillis) {
            while (nextDeadlineMillis < agreedMillis) {
                remove(byDeadline.first().key());
            }
            nowMillis = agreedMillis;
        }
    }

    @Override
    public long deadlineOf(byte[] key) {
        byte[] deadline = deadlines.get(key);
        return deadline == null ? NEVER : KvCommand.numberOf(deadline);
    }

    @Override
    public void setDeadline(byte[] key, long deadlineMillis) {
        removeDeadline(key);
        byte[] deadline = KvCommand.bytesOf(deadlineMillis);
        deadlines.put(key, deadline);
        indexDeadline(key, deadline);
        watchedKeys.onChange(key);
    }

    private void indexDeadline(byte[] key, byte[] deadline) {
        byDeadline.add(new RankedKey(KvCommand.numberOf(deadline), key));
        nextDeadlineMillis = byDeadline.first().rank();
        adjustBytes(entryBytes(key, deadline));
    }

    @Override
    public boolean removeDeadline(byte[] key) {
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

    @Override
    public long bytes() {
        return bytes;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    private void adjustBytes(long delta) {
        bytes += delta;
    }

    private static long entryBytes(byte[] key, byte @Nullable [] value) {
        return Keyspace.entryBytes(key, value == null ? ABSENT : value.length);
    }

    @Override
    public boolean isExtended() {
        return extended;
    }

    @Override
    public void markExtended() {
        extended = true;
    }

    @Override
    public Snapshot capture() {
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

    /** Reads the version of a snapshot. Returns whether the fields of version 2 follow the values. */
    static boolean readIsExtended(DataInput in) throws IOException {
        byte version = in.readByte();
        if (version != BASIC_VERSION && version != EXTENDED_VERSION) {
            throw new IOException("snapshot version " + version + " is unknown: this release reads versions "
                    + BASIC_VERSION + " and " + EXTENDED_VERSION);
        }
        return version == EXTENDED_VERSION;
    }

    @Override
    public void restore(DataInput in) throws IOException {
        // Frees the old state first, so that the heap need not hold both. A failure stops the node anyway.
        values.clear();
        deadlines.clear();
        byDeadline.clear();
        byHash = null;
        watchedKeys = new WatchedKeys();
        prepareRestore(in).orElseThrow().run();
    }

    @Override
    public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
        MemoryKeyspace next = new MemoryKeyspace();
        next.fill(in);
        return Optional.of(() -> replaceWith(next));
    }

    private void replaceWith(MemoryKeyspace next) {
        values = next.values;
        deadlines = next.deadlines;
        byDeadline = next.byDeadline;
        watchedKeys = next.watchedKeys;
        byHash = null;
        keyBytes = next.keyBytes;
        bytes = next.bytes;
        nowMillis = next.nowMillis;
        nextDeadlineMillis = next.nextDeadlineMillis;
        extended = next.extended;
    }

    /** Loads a snapshot into this new keyspace. */
    private void fill(DataInput in) throws IOException {
        extended = readIsExtended(in);
        MapCodec.read(in, values, 0, KvCommand.VALUE_BYTES_LIMIT);
        values.forEach((key, value) -> {
            keyBytes += key.length;
            adjustBytes(entryBytes(key, value));
        });
        if (extended) {
            nowMillis = in.readLong();
            MapCodec.read(in, deadlines, Long.BYTES, Long.BYTES);
            deadlines.forEach(this::indexDeadline);
            watchedKeys.read(in);
        }
    }
}

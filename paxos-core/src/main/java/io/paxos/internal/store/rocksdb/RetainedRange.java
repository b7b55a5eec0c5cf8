// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import io.paxos.internal.node.callback.IdleWork;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Drops the rows of the hash slots that a split has taken. {@link #retain} only records the remaining range, and the
 * owner hides the <em>dropped</em> rows. A background thread then deletes them, and compacts the store.
 *
 * <pre>
 *   all ── retain ──▶ uncommitted ── commit ──▶ sweeping ──▶ compacting ──▶ all
 * </pre>
 *
 * <p>So the order of the rows is free: scans need no merging, and an existing store needs no rewrite. A restart repeats
 * the sweep. The thread of the transaction calls all methods.
 */
public final class RetainedRange {
    /** The row that holds the range while dropped rows can exist. */
    private static final byte[] ROW = {'x'};

    private static final int STEP_ROWS = 1_024;
    private static final int STEP_BYTES = 1 << 20;
    private static final long STEP_PAUSE_MILLIS = 1;
    private static final long SPACE_RETRY_MILLIS = 10_000;
    private static final long RESERVE_BYTES = 32 << 20;

    /** One thread for all stores, because each compaction needs disk space. */
    private static final IdleWork WORK = new IdleWork("paxos-rocksdb-sweeper");

    /** Relates the owner's rows to hash slots. Any thread may call it. */
    public interface RowLayout {
        /** Returns the first byte of the rows that have a hash slot. */
        byte letter();

        int hashSlotOf(byte[] row);

        /** Returns the rows with other letters that belong to this one. */
        default List<byte[]> companionsOf(byte[] row, byte[] value) {
            return List.of();
        }
    }

    private final RocksStore store;
    private final RowLayout layout;
    private volatile HashSlotRange range = HashSlotRange.ALL;
    private volatile @Nullable Throwable failure;
    private boolean isUncommitted;

    /** The only sweep that may use the store. This object's lock guards it, and is held during each step. */
    private @Nullable Sweep current;

    public RetainedRange(RocksStore store, RowLayout layout) {
        this.store = store;
        this.layout = layout;
    }

    /** Returns the key of the row that {@link #decode} reads. */
    public static byte[] row() {
        return ROW.clone();
    }

    /** Returns the range of a store's valid rows, given the value of its {@link #row}. */
    public static HashSlotRange decode(byte @Nullable [] value) throws IOException {
        if (value == null) {
            return HashSlotRange.ALL;
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        int first = value.length == 2 * Short.BYTES ? in.getChar() : HashSlots.COUNT;
        if (first >= HashSlots.COUNT || first + in.getChar(Short.BYTES) > HashSlots.COUNT) {
            throw new IOException("the store holds a malformed range of hash slots");
        }
        return new HashSlotRange(first, in.getChar());
    }

    /** Reads the range of the store that has just opened, and resumes its sweep. */
    public void load() throws IOException {
        range = decode(store.get(ROW));
        failure = null;
        isUncommitted = false;
        if (hasDroppedRows()) {
            startSweep();
        }
    }

    /** Returns whether a sweep or its compaction is unfinished. Any thread may call this. */
    public boolean hasDroppedRows() {
        return range.count() < HashSlots.COUNT;
    }

    /**
     * Returns the hash slots whose rows are valid. Call it before reading the rows, because the range becomes
     * {@link HashSlotRange#ALL} as soon as the others are deleted.
     */
    public HashSlotRange valid() {
        return range;
    }

    /** Drops the rows outside the range, within the open transaction. */
    public synchronized void retain(HashSlotRange kept) {
        current = null;
        int first = Math.max(range.first(), kept.first());
        range = new HashSlotRange(first, Math.max(0, Math.min(range.end(), kept.end()) - first));
        if (hasDroppedRows()) {
            ByteBuffer encoded = ByteBuffer.allocate(2 * Short.BYTES);
            store.put(
                    ROW,
                    encoded.putChar((char) first).putChar((char) range.count()).array());
            isUncommitted = true;
        }
    }

    /**
     * Call this before writing a row. If its hash slot was dropped, all dropped rows are deleted in the open
     * transaction. A group refuses such commands, so only a machine that omits a key takes this slow path.
     */
    public void prepareWrite(int hashSlot) {
        if (!range.contains(hashSlot)) {
            synchronized (this) {
                current = null;
                for (Sweep sweep = new Sweep(); !sweep.isComplete; ) {
                    sweep.collect(store::visitWhile).forEach(store::delete);
                }
                store.delete(ROW);
                range = HashSlotRange.ALL;
                isUncommitted = false;
            }
        }
    }

    /** Commits the store's transaction, unless the background thread has met an error of the storage. */
    public void commit() throws IOException {
        Throwable cause = failure;
        if (cause != null) {
            throw new IOException("the deletion of the rows that a split has moved has failed: " + cause, cause);
        }
        store.commit();
        if (isUncommitted) {
            isUncommitted = false;
            startSweep();
        }
    }

    private synchronized void startSweep() {
        current = new Sweep();
        WORK.schedule(current, 0);
    }

    /** Ends the sweep. Call it before closing the store. */
    public synchronized void stop() {
        current = null;
    }

    /** Its deletions follow the commit of the range, and RocksDB keeps that order in a crash. */
    private final class Sweep implements Runnable {
        private final HashSlotRange kept = range;
        private byte[] next = {layout.letter()};
        private boolean isComplete;
        private long keptBytes;
        private long visitedBytes;

        @Override
        public void run() {
            try {
                if (step()) {
                    store.compact();
                    finish();
                }
            } catch (IOException | RuntimeException | Error failed) {
                synchronized (RetainedRange.this) {
                    if (equals(current)) { // Otherwise closing the store has ended the compaction.
                        failure = failed;
                    }
                }
            }
        }

        /** Returns whether the compaction is next. */
        private boolean step() throws IOException {
            synchronized (RetainedRange.this) {
                if (!equals(current)) {
                    return false;
                }
                if (!isComplete) {
                    store.deleteCommitted(collect(store::visitCommittedWhile));
                    WORK.schedule(this, STEP_PAUSE_MILLIS);
                    return false;
                }
                // A compaction that fills the volume would stop the node.
                double keptShare = (double) keptBytes / Math.max(1, visitedBytes);
                boolean fits = store.usableBytes() >= RESERVE_BYTES + (long) (keptShare * (double) store.fileBytes());
                if (!fits) {
                    WORK.schedule(this, SPACE_RETRY_MILLIS);
                }
                return fits;
            }
        }

        private void finish() throws IOException {
            synchronized (RetainedRange.this) {
                if (equals(current)) {
                    store.deleteCommitted(List.of(ROW));
                    range = HashSlotRange.ALL;
                    current = null;
                }
            }
        }

        /** Visits the next rows, and returns those to delete. */
        List<byte[]> collect(RowSource source) {
            List<byte[]> dropped = new ArrayList<>();
            long endBytes = visitedBytes + STEP_BYTES;
            int[] visited = {0};
            isComplete = source.visitWhile(next, new byte[] {(byte) (layout.letter() + 1)}, (row, value) -> {
                visitedBytes += row.length + value.length;
                if (kept.contains(layout.hashSlotOf(row))) {
                    keptBytes += row.length + value.length;
                } else {
                    dropped.add(row);
                    dropped.addAll(layout.companionsOf(row, value));
                }
                next = Arrays.copyOf(row, row.length + 1);
                return Math.max(++visited[0], dropped.size()) < STEP_ROWS && visitedBytes < endBytes;
            });
            return dropped;
        }
    }

    private interface RowSource {
        boolean visitWhile(byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor);
    }
}

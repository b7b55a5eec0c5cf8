// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.hostlog;

import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import io.paxos.model.Incarnation;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes the appends of many replicas durable with one force. It keeps each piece, also in memory, until the replica has
 * forced its own segment. A checkpoint copies the remaining pieces into the next file, so it waits for no replica.
 * <pre>
 *   available ── a write or force fails ──▶ paused: replicas force their own segments ── a checkpoint ──▶ available
 * </pre>
 * One thread, the <em>writer</em>, runs {@link #takeBatch}, its result and {@link #close}. The other methods are
 * thread-safe, and never wait for the disk.
 */
public final class HostLog implements Closeable {
    /** The name of the log's directory, next to those of the replicas. */
    public static final String DIRECTORY = "hostlog";

    /** The most bytes that one replica keeps in the log. At this size, a force of its own costs little per byte. */
    private static final int SHARE_BYTES_MAX = 128 << 10;

    private static final long IDLE_MARK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    // The host counts as crowded while more than every fourth append follows that of another replica.
    private static final int CROWDING_STEP = 3;
    private static final int CROWDING_MIN = 16;
    private static final int CROWDING_MAX = 64;

    /** What the log gets from a real or a simulated process. */
    public interface Platform {
        /** Reads a monotonic clock. */
        long nowNanos();

        Logger logger();

        /** Makes the writer call {@link #takeBatch} once, after its current batch. Must not block. */
        void wakeLogWriter();
    }

    /** Receives the outcome of one append, on the writer's thread. */
    public interface Waiter {
        void onForced();

        /** The replica must force its own segment instead. */
        void onFailed();

        /** Reports the duration and the bytes of a force to one of the waiters that have shared it. */
        default void onMeasured(long nanos, long bytes) {}
    }

    private final Storage directory;
    private final HostLogOptions options;
    private final Platform platform;
    private final boolean wasDamaged;

    // Only the writer uses these fields.
    private final HostLogFiles files;
    private long checkedNanos;

    // Guarded by this object.
    private final SortedMap<Long, LogShare> shares = new TreeMap<>();
    private List<LogShare> queued = new ArrayList<>();
    private List<Waiter> waiters = new ArrayList<>();
    private long waitingBytes;
    private boolean isWriterWoken;
    private boolean isPaused;
    private boolean isClosed;
    private boolean needsIdleMark;
    private long lastWriteNanos;
    private long lastAppender;
    private int crowding;

    /** Recovers the log. Holds no file until its first write. */
    public HostLog(Storage directory, HostLogOptions options, Platform platform, RandomGenerator random)
            throws IOException {
        this.directory = directory;
        this.options = options;
        this.platform = platform;
        this.files = new HostLogFiles(directory, options, random);
        if (directory.status(HostLogFiles.LOCK) != null && directory.isLocked(HostLogFiles.LOCK)) {
            throw new IOException("the host log in " + directory + " is still in use");
        }
        HostLogScan scan = HostLogScan.of(directory);
        shares.putAll(scan.shares());
        wasDamaged = scan.isDamaged();
        if (wasDamaged) {
            platform.logger().warn("the host log in {} is damaged. Each replica reports its loss", directory);
        }
    }

    public HostLogOptions options() {
        return options;
    }

    public long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(platform.nowNanos());
    }

    // ---- replicas ----

    /** Counts an append, and returns whether it should use the log. A single busy replica is faster without. */
    public synchronized boolean countAppend(long incarnation) {
        crowding = incarnation == lastAppender
                ? Math.max(0, crowding - 1)
                : Math.min(CROWDING_MAX, crowding + CROWDING_STEP);
        lastAppender = incarnation;
        return switch (options.sharing()) {
            case NEVER -> false;
            case WHEN_CROWDED -> crowding >= CROWDING_MIN;
            case ALWAYS -> true;
        };
    }

    /**
     * Adds a replica. Its share has no {@linkplain #capacityOf capacity} until that is durable.
     *
     * @param lastRecord the last record that the replica's own segment holds durably
     */
    public synchronized LogShare join(Incarnation owner, long lastRecord) {
        long incarnation = owner.bits();
        LogShare share = new LogShare(incarnation);
        share.lastRecord = lastRecord;
        if (shares.putIfAbsent(incarnation, share) != null) {
            throw new IllegalStateException("incarnation " + incarnation + " joins the host log twice");
        }
        enqueue(share);
        return share;
    }

    /** Returns how many more bytes the replica may add. All shares together get a quarter of a file. */
    public synchronized int capacityOf(LogShare share) {
        return isPaused || !share.isDurable
                ? 0
                : Math.min(SHARE_BYTES_MAX, options.fileBytes() / 4 / shares.size()) - share.bytes;
    }

    /** Adds a piece to the next batch. */
    public synchronized void add(LogShare share, SegmentPiece piece, long lastRecord, Waiter waiter) {
        share.add(piece);
        share.lastRecord = lastRecord;
        waiters.add(waiter);
        waitingBytes += piece.bytes().length;
        enqueue(share);
    }

    /** Releases the replica's pieces, because its own segment holds them durably. */
    public synchronized void onSegmentForced(LogShare share) {
        share.dropPieces();
    }

    /** Returns all that the log holds for a replica, or null. */
    public synchronized @Nullable ReplicaEntry entryOf(long incarnation) {
        LogShare share = shares.get(incarnation);
        return share == null ? null : share.whole();
    }

    public synchronized boolean hasEntryOf(Incarnation owner) {
        return shares.containsKey(owner.bits());
    }

    /** Removes a replica whose directory states durably that it needs no host log. */
    public synchronized void leave(long incarnation) {
        LogShare share = shares.remove(incarnation);
        if (share != null) {
            share.dropPieces();
            share.hasLeft = true;
            enqueue(share);
        }
    }

    /** Returns whether a write has failed, so that each replica forces its own segment. */
    public synchronized boolean isPaused() {
        return isPaused;
    }

    public synchronized boolean isEmpty() {
        return shares.isEmpty();
    }

    /** Returns whether a directory may need the log. Damage can hide a replica's entries. */
    public boolean mayBeNeeded() {
        return wasDamaged || !isEmpty();
    }

    private void enqueue(LogShare share) {
        if (!share.isQueued) {
            share.isQueued = true;
            queued.add(share);
        }
        if (!isPaused || !waiters.isEmpty()) {
            wakeWriter();
        }
    }

    private void wakeWriter() {
        if (!isWriterWoken) {
            isWriterWoken = true;
            platform.wakeLogWriter();
        }
    }

    /** Retries after a failure, or asks for the <em>idle mark</em>: an empty batch that proves the last one forced. */
    public synchronized void tick() {
        long idleNanos = platform.nowNanos() - lastWriteNanos;
        boolean isRetryDue = idleNanos >= TimeUnit.MILLISECONDS.toNanos(options.leaveAfterMillis())
                && !(shares.isEmpty() && queued.isEmpty());
        if (isPaused ? isRetryDue : needsIdleMark && idleNanos >= IDLE_MARK_NANOS) {
            wakeWriter();
        }
    }

    // ---- the writer ----

    /** Takes all waiting changes. The result writes them, forces them, and reports to the waiters. */
    public synchronized Runnable takeBatch() {
        List<LogShare> changed = queued;
        List<Waiter> waiting = waiters;
        long bytes = waitingBytes;
        queued = new ArrayList<>(changed.size());
        waiters = new ArrayList<>(waiting.size());
        waitingBytes = 0;
        isWriterWoken = false;
        needsIdleMark = false;
        lastWriteNanos = platform.nowNanos();
        if (isClosed) {
            return () -> waiting.forEach(Waiter::onFailed);
        }
        List<ReplicaEntry> changes = new ArrayList<>(changed.size());
        changed.forEach(share -> changes.add(share.takeChanges()));
        LogBatch batch = files.nextBatch(changes);
        if (batch != null) {
            return () -> write(() -> append(batch), changed, waiting, bytes);
        }
        List<LogShare> all = List.copyOf(shares.values());
        List<ReplicaEntry> entries = all.stream().map(LogShare::whole).toList();
        return () -> write(() -> files.checkpoint(entries), all, waiting, bytes);
    }

    private interface ForcedWrite {
        void run() throws IOException;
    }

    private void append(LogBatch batch) throws IOException {
        long nowNanos = platform.nowNanos();
        if (Math.abs(nowNanos - checkedNanos) >= CHECK_NANOS) {
            files.checkOwnershipAndSpace();
            checkedNanos = nowNanos;
        }
        files.append(batch);
    }

    private void write(ForcedWrite write, List<LogShare> written, List<Waiter> waiting, long bytes) {
        long startNanos = platform.nowNanos();
        try {
            write.run();
        } catch (IOException failed) {
            files.closeFile();
            boolean isFirstFailure = pause();
            waiting.forEach(Waiter::onFailed);
            if (isFirstFailure) {
                platform.logger()
                        .warn(
                                "the host log in {} is paused, so each group forces alone: {}",
                                directory,
                                IoFailures.describe(failed));
            }
            return;
        }
        long endNanos = platform.nowNanos();
        onWritten(written, endNanos);
        waiting.forEach(Waiter::onForced);
        if (!waiting.isEmpty()) {
            waiting.get(0).onMeasured(endNanos - startNanos, bytes);
        }
    }

    private synchronized boolean pause() {
        boolean wasAvailable = !isPaused;
        isPaused = true;
        return wasAvailable;
    }

    private synchronized void onWritten(List<LogShare> written, long nowNanos) {
        written.forEach(share -> share.isDurable = true);
        isPaused = false;
        needsIdleMark = !written.isEmpty();
        lastWriteNanos = nowNanos;
        if (!queued.isEmpty()) {
            wakeWriter();
        }
    }

    /** Returns whether the log lists no replica, and has read or written all its files. Call it on the writer. */
    public boolean isDisposable() throws IOException {
        return isEmpty() && !files.hasUnknownFile();
    }

    /** Releases the files and the lock. Later appends fail. */
    @Override
    public void close() throws IOException {
        synchronized (this) {
            isClosed = true;
        }
        files.close();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.event;

import io.paxos.internal.node.event.EventManifest.EventFile;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The records between two snapshots: first those in its file, and then those that still wait in memory. It keeps no
 * file open, because a host has many replicas. Thread-safe.
 */
final class EventSegment {

    static final String NAME_PREFIX = "events-";

    /** A reader scans at most this far to find its first record, once the part has been written or read. */
    private static final int MARK_EVERY_BYTES = 32 << 10;

    private static final int BUFFER_BYTES_MIN = 256;

    /** A larger buffer is released after its write. */
    private static final int KEPT_BUFFER_BYTES_MAX = 64 << 10;

    private final Storage storage;
    final long firstSlot;

    // Guarded by this object.
    private final TreeMap<Position, Long> marks = new TreeMap<>();
    private long lastMarkOffset;
    private long lastSlot;
    private long writtenBytes;
    private ByteBuffer unwritten = ByteBuffer.allocate(0);
    private boolean isDurable;
    private boolean isClosed;

    /** The first record that could not be read, and why. */
    private long damagedOffset = Long.MAX_VALUE;

    private @Nullable String damage;

    /** Creates an empty segment, without a file. */
    EventSegment(Storage storage, long firstSlot) {
        this.storage = storage;
        this.firstSlot = firstSlot;
    }

    /** Continues with a durable file. */
    EventSegment(Storage storage, EventFile file) {
        this(storage, file.firstSlot());
        this.lastSlot = file.lastSlot();
        this.writtenBytes = file.bytes();
        this.isDurable = true;
    }

    static String nameOf(long firstSlot) {
        return NAME_PREFIX + firstSlot;
    }

    String name() {
        return nameOf(firstSlot);
    }

    synchronized long lastSlot() {
        return lastSlot;
    }

    synchronized EventFile describe() {
        return new EventFile(firstSlot, lastSlot, writtenBytes + unwritten.position());
    }

    synchronized int unwrittenBytes() {
        return unwritten.position();
    }

    // ---- writing ----

    /** Adds a record of this length in memory, and returns the number of unwritten bytes. */
    synchronized int append(EventRecord record, int length) {
        if (unwritten.remaining() < length) {
            int capacity =
                    Math.max(BUFFER_BYTES_MIN, Math.max(2 * unwritten.position(), unwritten.position() + length));
            unwritten = ByteBuffer.allocate(capacity).put(unwritten.flip());
        }
        mark(record.position(), writtenBytes + unwritten.position());
        record.encode(unwritten);
        lastSlot = record.position().slot();
        return unwritten.position();
    }

    /** Remembers where a record begins, if it is far enough from the last mark. */
    private void mark(Position position, long offset) {
        if (offset - lastMarkOffset >= MARK_EVERY_BYTES) {
            marks.put(position, offset);
            lastMarkOffset = offset;
        }
    }

    /** Moves the records from memory to the file. After a failure they stay, and the call can be repeated. */
    synchronized void write() throws IOException {
        if (isClosed || unwritten.position() == 0) {
            return;
        }
        boolean isNew = writtenBytes == 0 && storage.status(name()) == null;
        try (StorageFile file = isNew ? storage.create(name()) : storage.openToWrite(name())) {
            StorageIo.writeFully(file, unwritten.duplicate().flip(), writtenBytes);
        }
        writtenBytes += unwritten.position();
        unwritten = unwritten.capacity() > KEPT_BUFFER_BYTES_MAX ? ByteBuffer.allocate(0) : unwritten.clear();
    }

    /** Releases the buffer of a segment that gets no more records, unless its write has failed. */
    synchronized void releaseBuffer() {
        if (unwritten.position() == 0) {
            unwritten = ByteBuffer.allocate(0);
        }
    }

    synchronized boolean isDurable() {
        return isDurable;
    }

    synchronized void markDurable() {
        isDurable = true;
    }

    /** Ends all writing. */
    synchronized void close() {
        isClosed = true;
    }

    // ---- reading ----

    /** Remembers an unreadable record, until a later read of it succeeds. */
    synchronized void onUnreadable(long offset, String reason) {
        if (offset <= damagedOffset) {
            damagedOffset = offset;
            damage = reason;
        }
    }

    synchronized void onRead(Position position, long offset) {
        mark(position, offset);
        if (offset == damagedOffset) {
            damagedOffset = Long.MAX_VALUE;
            damage = null;
        }
    }

    /** Describes the first unreadable record, or returns null. */
    synchronized @Nullable String damage() {
        return damage;
    }

    /** Checks all records of a durable segment. */
    void verify() throws IOException {
        new EventScan(this, storage, 0, describe().bytes(), new byte[0]).nextFrom(new Position(lastSlot() + 1, 0));
    }

    /** Returns the present records, from the last mark up to the position. */
    synchronized EventScan scanFrom(Position position) {
        Map.Entry<Position, Long> mark = marks.floorEntry(position);
        byte[] tail = Arrays.copyOf(unwritten.array(), unwritten.position());
        return new EventScan(this, storage, mark == null ? 0 : mark.getValue(), writtenBytes, tail);
    }
}

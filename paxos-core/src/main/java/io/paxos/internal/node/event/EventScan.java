// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.event;

import io.paxos.internal.storage.ResourceShortageException;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the records that an {@link EventSegment} had at one moment. It verifies also those that it skips. */
final class EventScan {

    private static final int READ_BYTES = 64 << 10;

    private final EventSegment segment;
    private final Storage storage;
    private final long fileBytes;
    private final byte[] tail;

    /** The bytes from {@link #offset} on, as far as they are read. */
    private ByteBuffer window = ByteBuffer.allocate(0);

    private long offset;
    private @Nullable Position previous;

    /** @param tail the records that follow those in the file */
    EventScan(EventSegment segment, Storage storage, long offset, long fileBytes, byte[] tail) {
        this.segment = segment;
        this.storage = storage;
        this.offset = offset;
        this.fileBytes = fileBytes;
        this.tail = tail;
    }

    /** Returns the next record at or after the position, or null at the end. */
    @Nullable
    EventRecord nextFrom(Position from) throws IOException {
        try {
            while (offset < fileBytes + tail.length) {
                fill(Integer.BYTES);
                int length = EventRecord.lengthAt(window);
                fill(length);
                Position position = EventRecord.positionAt(window);
                requireAfterPrevious(position);
                segment.onRead(position, offset);
                offset += length;
                if (position.compareTo(from) >= 0) {
                    return EventRecord.decode(window);
                }
                window.position(window.position() + length);
            }
            return null;
        } catch (IOException failed) {
            String reason = segment.name() + " at offset " + offset + ": " + failed.getMessage();
            if (!(failed instanceof ResourceShortageException)) {
                segment.onUnreadable(offset, reason);
            }
            throw new IOException(reason, failed);
        }
    }

    private void requireAfterPrevious(Position position) throws IOException {
        if (previous == null ? position.slot() < segment.firstSlot : position.compareTo(previous) <= 0) {
            throw new IOException("a record of events is out of order");
        }
        previous = position;
    }

    /** No record spans the end of the file, so the window comes either from the file or from the tail. */
    private void fill(int bytes) throws IOException {
        if (window.remaining() >= bytes) {
            return;
        }
        if (offset >= fileBytes) {
            window = ByteBuffer.wrap(tail).position((int) (offset - fileBytes));
            return;
        }
        window = ByteBuffer.allocate((int) Math.min(fileBytes - offset, Math.max(bytes, READ_BYTES)));
        try (StorageFile file = storage.open(segment.name())) {
            StorageIo.readFully(file, segment.name(), window, offset);
        }
        window.flip();
    }
}

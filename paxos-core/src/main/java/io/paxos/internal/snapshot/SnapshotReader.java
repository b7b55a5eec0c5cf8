// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Reads one snapshot. It returns only verified bytes, and reports the end of the state only after it has verified the
 * end chunk. Internal: applications must not depend on this class.
 *
 * <p>{@link SnapshotStore#read} and {@link SnapshotSource#reader} create instances. They buffer the session table and
 * one chunk, and are not thread-safe.
 */
public final class SnapshotReader implements Closeable {

    private final ChunkSource file;
    private final Runnable closer;
    private final LongConsumer progress;
    private final SnapshotId id;
    private final ChunkReader chunks;
    private final SnapshotMeta meta;
    private final byte[] sessions;
    private final DataInputStream state = new DataInputStream(new PayloadStream(SnapshotLayout.KIND_STATE));
    private int consumedPayloadBytes;

    /**
     * Reads the header and the session table. If this fails, the caller closes the file.
     *
     * @param progress receives the number of bytes read so far
     */
    SnapshotReader(ChunkSource file, Runnable closer, SnapshotId id, LongConsumer progress) throws SnapshotException {
        this.file = file;
        this.closer = closer;
        this.id = id;
        this.progress = progress;
        chunks = new ChunkReader(file);
        meta = readHeader(file, chunks, id.slot());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        nextChunk();
        while (chunks.kind() == SnapshotLayout.KIND_SESSIONS) {
            bytes.write(chunks.array(), chunks.payloadOffset(), chunks.payloadLength());
            nextChunk();
        }
        sessions = bytes.toByteArray();
    }

    /**
     * Verifies a whole file and returns its id.
     *
     * @throws SnapshotException of kind {@code DAMAGED} or {@code UNSUPPORTED} if the file is not a usable snapshot of
     *     the slot, or {@code FAILED} if a read fails
     */
    static SnapshotId verify(SnapshotFile file, long slot, WriteThrottle throttle) throws SnapshotException {
        long size = file.size();
        if (size < SnapshotLayout.FILE_BYTES_MIN) {
            throw SnapshotException.damaged(file.path(), size, "it is cut short, at " + size + " bytes");
        }
        ChunkReader chunks = new ChunkReader(file);
        SnapshotMeta meta = readHeader(file, chunks, slot);
        long lastThrottledOffset = 0;
        while (!chunks.isAtEnd()) {
            chunks.requireNext(size);
            if (chunks.position() - lastThrottledOffset >= SnapshotStore.THROTTLE_STEP_BYTES) {
                lastThrottledOffset = chunks.position();
                throttle.stepDone();
            }
        }
        requireLength(file, chunks.position());
        return chunks.id(meta);
    }

    private static SnapshotMeta readHeader(ChunkSource file, ChunkReader chunks, long slot) throws SnapshotException {
        SnapshotMeta meta = chunks.readHeader();
        if (meta.slot() != slot) {
            throw SnapshotException.damaged(file.path(), 0, "its header names slot " + meta.slot());
        }
        return meta;
    }

    static void requireLength(SnapshotFile file, long bytes) throws SnapshotException {
        requireLength(file, file.size(), bytes);
    }

    private static void requireLength(ChunkSource file, long size, long bytes) throws SnapshotException {
        if (size != bytes) {
            throw SnapshotException.damaged(
                    file.path(), Math.min(size, bytes), "it has " + size + " bytes, and should have " + bytes);
        }
    }

    private void nextChunk() throws SnapshotException {
        chunks.requireNext(id.bytes());
        consumedPayloadBytes = 0;
        progress.accept(chunks.position());
        if (chunks.isAtEnd() && !chunks.id(meta).equals(id)) {
            requireLength(file, id.bytes(), chunks.position());
            throw SnapshotException.damaged(file.path(), chunks.position(), "it is " + chunks.id(meta) + ", not " + id);
        }
    }

    public SnapshotId id() {
        return id;
    }

    public SnapshotMeta meta() {
        return meta;
    }

    /** Returns a copy of the encoded session table. */
    public byte[] sessions() {
        return sessions.clone();
    }

    /**
     * Returns the single stream of the application's state. It throws {@link SnapshotException} if the file is damaged
     * or unreadable. Closing it has no effect.
     */
    public DataInputStream state() {
        return state;
    }

    /**
     * Verifies the remainder of the state. In the first snapshot of a cluster that was restored from a backup, log
     * entries follow the state: see {@link #readLog}.
     *
     * @return the number of state bytes that the application left unread
     * @throws SnapshotException if the file is damaged or unreadable
     */
    public long readToEnd() throws SnapshotException {
        long unreadBytes = 0;
        while (chunks.kind() == SnapshotLayout.KIND_STATE) {
            unreadBytes += chunks.payloadLength() - consumedPayloadBytes;
            nextChunk();
        }
        return unreadBytes;
    }

    /**
     * Passes the log of a {@linkplain SnapshotMeta#isRestored restored} snapshot to the consumer, in slot order. The
     * file stores no ballots, so each proposal carries a placeholder ballot. Call {@link #readToEnd} first.
     */
    public void readLog(Consumer<Proposal> consumer) throws IOException {
        Ballot ballot = new Ballot(1, meta.membership().voters().get(0));
        PayloadStream payloads = new PayloadStream(SnapshotLayout.KIND_LOG);
        DataInputStream log = new DataInputStream(payloads);
        long previousSlot = meta.stateSlot();
        long lastSlot = meta.cluster() == null ? meta.slot() - 1 : meta.slot(); // A backup includes its own slot.
        while (payloads.hasBytes()) {
            long slot = log.readLong();
            int length = log.readInt();
            if (slot <= previousSlot || slot > lastSlot || length < 0 || length > id.bytes()) {
                throw SnapshotException.damaged(
                        file.path(), chunks.position(), "slot " + slot + " or length " + length + " is out of range");
            }
            byte[] value = new byte[length];
            log.readFully(value);
            consumer.accept(new Proposal(slot, ballot, Value.of(value)));
            previousSlot = slot;
        }
    }

    @Override
    public void close() {
        closer.run();
    }

    /** The payloads of the consecutive chunks of one kind. */
    private final class PayloadStream extends InputStream {
        private final byte kind;

        PayloadStream(byte kind) {
            this.kind = kind;
        }

        @Override
        public int read() throws IOException {
            if (!hasBytes()) {
                return -1;
            }
            return chunks.array()[chunks.payloadOffset() + consumedPayloadBytes++] & 0xff;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, target.length);
            if (length == 0) {
                return 0;
            }
            if (!hasBytes()) {
                return -1;
            }
            int count = Math.min(length, chunks.payloadLength() - consumedPayloadBytes);
            System.arraycopy(chunks.array(), chunks.payloadOffset() + consumedPayloadBytes, target, from, count);
            consumedPayloadBytes += count;
            return count;
        }

        @Override
        public int available() {
            return chunks.kind() != kind ? 0 : chunks.payloadLength() - consumedPayloadBytes;
        }

        private boolean hasBytes() throws SnapshotException {
            while (chunks.kind() == kind && consumedPayloadBytes == chunks.payloadLength()) {
                nextChunk();
            }
            return chunks.kind() == kind;
        }
    }
}

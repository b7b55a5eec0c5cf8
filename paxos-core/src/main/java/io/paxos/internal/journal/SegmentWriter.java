// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Value;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Appends records to one segment. They reach the file with {@link #flush}, and are durable after {@link #force}.
 *
 * <p>If the file requires whole blocks, the writer pads the last block with zeros. It keeps that block in the buffer
 * and writes it again with the next records. The old bytes do not change, so a torn write cannot harm them.
 *
 * <p>The writer of a host's replica borrows its buffer until the next flush. Between flushes, it keeps the last block
 * and the pieces for the host log on the heap.
 */
final class SegmentWriter implements Closeable {

    private static final int EXTENSION_BYTES_MAX = 1 << 20;

    /** An extension has space for at least this many full buffers, up to its limit. */
    private static final int EXTENSION_BUFFERS_MIN = 4;

    /** Most replicas of a host stay small. */
    private static final int POOLED_EXTENSION_BYTES_MIN = 16 << 10;

    private static final ByteBuffer NO_BUFFER = ByteBuffer.allocate(0);
    private static final RecordHeader.Encoder NO_ENCODER = new RecordHeader.Encoder(new byte[0], NO_BUFFER);

    private final StorageFile file;
    private final SegmentHeader header;
    private final @Nullable WriteBuffers pool;
    private final int blockBytes;

    /** The bytes from {@link #bufferFileOffset} on, while no buffer is borrowed. */
    private List<byte[]> held = new ArrayList<>();

    private int heldBytes;
    private @Nullable WriteBuffer memory;
    private ByteBuffer buffer;
    private RecordHeader.Encoder headerEncoder;
    private long bufferFileOffset;
    private long fileBytes;

    /**
     * Begins a segment by putting its header into the buffer.
     *
     * @param file a file whose content may be overwritten
     * @param memory the buffer, for this writer's exclusive use
     * @param pool the pool from which the buffer is borrowed, if there is one
     */
    SegmentWriter(StorageFile file, SegmentHeader header, WriteBuffer memory, @Nullable WriteBuffers pool)
            throws IOException {
        this.pool = pool;
        this.file = file;
        this.blockBytes = file.blockBytes();
        this.fileBytes = file.size();
        this.header = header;
        this.memory = memory;
        this.buffer = memory.bytes().clear();
        this.headerEncoder = new RecordHeader.Encoder(header.salt(), buffer);
        header.encode(buffer);
    }

    /** Discards the buffered header, because the file already has it. Call it before any other method. */
    void skipHeader() {
        bufferFileOffset = SegmentHeader.BYTES;
        returnBuffer(new byte[0]);
    }

    /**
     * Like {@link #skipHeader}, for a segment with records.
     *
     * @param reader the same file, without its need for whole blocks
     * @param endOffset the offset after the last record
     */
    void continueAt(StorageFile reader, long endOffset) throws IOException {
        bufferFileOffset = endOffset & -blockBytes;
        byte[] lastBlock = new byte[(int) (endOffset - bufferFileOffset)];
        returnBuffer(lastBlock);
        ByteBuffer unread = ByteBuffer.wrap(lastBlock);
        StorageIo.readFully(reader, SegmentHeader.fileName(header.sequence()), unread, bufferFileOffset);
        checkIo(!unread.hasRemaining(), "the last segment became shorter during the start");
    }

    SegmentHeader header() {
        return header;
    }

    /** Returns the length of the segment, including buffered bytes. */
    long size() {
        return bufferFileOffset + heldBytes + buffer.position();
    }

    /**
     * Adds a record.
     *
     * @param promised the promise in force after the record
     * @param highestSlot the highest slot of any vote or chosen value, including this record
     * @param forcedUpTo sequence of the last forced record
     * @return the offset of the record's header
     */
    long add(EncodedRecord record, long sequence, Ballot promised, long highestSlot, long forcedUpTo)
            throws IOException {
        if (buffer.remaining() < RecordHeader.BYTES) {
            makeSpace();
        }
        long offset = size();
        Value payload = record.payload();
        headerEncoder.append(new RecordHeader(
                header.generation(),
                sequence,
                record.type(),
                record.slot(),
                record.ballot(),
                promised,
                forcedUpTo,
                highestSlot,
                payload.length(),
                payload.checksum()));
        byte[] bytes = payload.bytes();
        int copiedBytes = 0;
        while (copiedBytes < bytes.length) {
            if (!buffer.hasRemaining()) {
                makeSpace();
            }
            int part = Math.min(buffer.remaining(), bytes.length - copiedBytes);
            buffer.put(bytes, copiedBytes, part);
            copiedBytes += part;
        }
        return offset;
    }

    /** Writes all buffered bytes to the file. */
    void flush() throws IOException {
        if (memory == null) {
            borrowBuffer();
        }
        int end = buffer.position();
        buffer.put(StorageIo.zeros(-end & (blockBytes - 1)));
        write(buffer.position(), end);
        if (pool != null) {
            byte[] lastBlock = new byte[buffer.position()];
            buffer.get(0, lastBlock);
            returnBuffer(lastBlock);
        }
    }

    /** Lets the next records fill this array exactly, without any I/O. The caller then passes it to {@link #hold}. */
    void addInto(byte[] piece) {
        use(ByteBuffer.wrap(piece));
    }

    /** Keeps the bytes for the next flush. */
    void hold(byte[] bytes) {
        held.add(bytes);
        heldBytes += bytes.length;
        buffer = NO_BUFFER;
        headerEncoder = NO_ENCODER;
    }

    private void returnBuffer(byte[] lastBlock) {
        hold(lastBlock);
        Objects.requireNonNull(pool).giveBack(Objects.requireNonNull(memory));
        memory = null;
    }

    private void borrowBuffer() {
        memory = Objects.requireNonNull(pool).borrow();
        use(memory.bytes().clear());
        held.forEach(buffer::put);
        held = new ArrayList<>();
        heldBytes = 0;
    }

    private void use(ByteBuffer next) {
        buffer = next;
        headerEncoder = new RecordHeader.Encoder(header.salt(), next);
    }

    /** Enlarges the buffer, or else writes its complete blocks. */
    private void makeSpace() throws IOException {
        if (memory == null) {
            borrowBuffer();
        } else if (memory.tryGrow()) {
            use(memory.bytes());
        } else {
            write(buffer.position() & -blockBytes, buffer.position());
        }
    }

    /**
     * Writes whole blocks, and keeps the incomplete last block in the buffer.
     *
     * @param length number of bytes to write from the start of the buffer
     * @param end buffer position after the last added byte
     */
    private void write(int length, int end) throws IOException {
        StorageIo.writeFully(file, buffer.limit(length).position(0), bufferFileOffset);
        int whole = Math.min(length, end & -blockBytes);
        buffer.limit(end).position(whole).compact();
        bufferFileOffset += whole;
    }

    /**
     * Extends the file with zeros if the records are near its end. A force within the file's length changes no
     * metadata, and takes about half as long. A crash may undo the zeros without harm.
     *
     * @param fileBytesMax maximum length of the file
     * @throws IOException if the zeros cannot be written; all records remain intact
     */
    void extendIfNearEnd(long fileBytesMax) throws IOException {
        preallocate(Math.min(fileBytesMax & -blockBytes, size() + extensionBytes() / 2), fileBytesMax);
    }

    /** Returns the size of the next extension. It is small at first, because each start writes and reads its zeros. */
    private long extensionBytes() {
        long bytesMin = pool == null ? (long) EXTENSION_BUFFERS_MIN * buffer.capacity() : POOLED_EXTENSION_BYTES_MIN;
        long wanted = Math.max(bytesMin, size());
        return Math.min(EXTENSION_BYTES_MAX, Long.highestOneBit(wanted));
    }

    /** Returns whether the file already has space up to this offset. */
    boolean isAllocated(long end) {
        return end <= fileBytes;
    }

    /**
     * Fills the file with zeros up to at least {@code fileBytesMin}. A failure leaves all records intact.
     *
     * @param fileBytesMax offset beyond which the file grows only as far as needed
     */
    void preallocate(long fileBytesMin, long fileBytesMax) throws IOException {
        fileBytes = StorageIo.roundUpToBlocks(Math.max(fileBytes, size()), blockBytes);
        long limit = Math.max(fileBytesMax & -blockBytes, StorageIo.roundUpToBlocks(fileBytesMin, blockBytes));
        long stepBytes = extensionBytes();
        while (fileBytes < fileBytesMin) {
            long end = Math.min(limit, (fileBytes / stepBytes + 1) * stepBytes);
            StorageIo.writeFully(file, StorageIo.zeros((int) (end - fileBytes)), fileBytes);
            fileBytes = end;
        }
    }

    void force() throws IOException {
        file.force();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

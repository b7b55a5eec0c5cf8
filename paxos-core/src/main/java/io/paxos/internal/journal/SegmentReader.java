// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.journal.RecoveryCase.RecordState;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Value;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.Incarnation;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads one log file (segment) through a buffer, called the window. It verifies checksums before it uses any content or
 * length. Not thread-safe.
 *
 * <p>The records remain readable if the segment header is damaged. Their checksums need only the
 * {@linkplain SegmentHeader#salt() salt}, which follows from the identity file and the segment's file name.
 */
final class SegmentReader implements Closeable {

    /** Default window size, for reads of chosen values while the node runs. Recovery supplies a larger window. */
    private static final int WINDOW_BYTES = 64 << 10;

    private final StorageFile file;
    private final String name;
    private final byte[] salt;
    private final long size;
    private final ByteBuffer window;
    private long windowOffset;

    /** The segment's generation. The value 0 means unknown, and matches every record. */
    private int generation;

    private boolean isGenerationInferred;

    private SegmentReader(StorageFile file, String name, byte[] salt, long size, ByteBuffer window) {
        this.file = file;
        this.name = name;
        this.salt = salt;
        this.size = size;
        this.window = window.clear().limit(0);
    }

    /**
     * The content at an offset.
     *
     * @param state its classification
     * @param header the header, if it is intact and has a known format
     * @param encoded the encoded record, if its payload is intact too
     * @param record the decoded record; null for an invalid record and for an idle mark. An idle mark has no content,
     *     and only proves that the earlier records were forced
     * @param detail a description for operators
     */
    record InspectedRecord(
            RecordState state,
            @Nullable RecordHeader header,
            @Nullable EncodedRecord encoded,
            @Nullable DurableRecord record,
            String detail) {

        static InspectedRecord defect(RecordState state, String detail) {
            return new InspectedRecord(state, null, null, null, detail);
        }
    }

    /**
     * Opens a segment.
     *
     * @param offsetEnd treated as the end of the file, because another thread may write after it
     * @param reusedWindow a buffer that only this reader may use until it is closed; null allocates a small one
     */
    static SegmentReader open(
            Storage storage, Incarnation incarnation, long sequence, long offsetEnd, @Nullable ByteBuffer reusedWindow)
            throws IOException {
        String name = SegmentHeader.fileName(sequence);
        StorageFile file = storage.open(name);
        try {
            long size = Math.min(file.size(), offsetEnd);
            ByteBuffer window =
                    reusedWindow == null ? ByteBuffer.allocate((int) Math.min(WINDOW_BYTES, size)) : reusedWindow;
            return new SegmentReader(file, name, SegmentHeader.salt(incarnation, sequence), size, window);
        } catch (Throwable failed) {
            file.close();
            throw failed;
        }
    }

    /**
     * Reads the segment header.
     *
     * @throws JournalException if it is damaged or has a newer format
     */
    SegmentHeader header() throws IOException {
        ByteBuffer head = ByteBuffer.allocate(SegmentHeader.BYTES);
        StorageIo.readFully(file, name, head, 0);
        return SegmentHeader.decode(head.flip(), name);
    }

    String name() {
        return name;
    }

    /** Returns the readable length, which was fixed when the reader was opened. */
    long size() {
        return size;
    }

    /** Classifies the bytes where the record with the expected sequence should begin. */
    InspectedRecord inspect(long offset, long expectedSequence) throws IOException {
        if (offset >= size) {
            return InspectedRecord.defect(RecordState.END_OF_FILE, "the file ends");
        }
        if (size - offset < RecordHeader.BYTES) {
            int remainingBytes = (int) (size - offset);
            loadWindow(offset, remainingBytes);
            return isZeros(remainingBytes) // padding of the last block
                    ? InspectedRecord.defect(RecordState.ZEROS, "there are zeros up to the end of the file")
                    : InspectedRecord.defect(
                            RecordState.HEADER_CUT, "the record header is cut short by the end of the file");
        }
        loadWindow(offset, RecordHeader.BYTES);
        if (!RecordHeader.isIntact(window, salt)) {
            return classifyUnreadableHeader();
        }
        if (!hasCurrentGeneration(window.position())) {
            // The record remains from an earlier use of the file, although its checksum matches. The first release
            // leaves such records if it loses power during a start. Its next start reuses the file for a segment with
            // the same number, and thus the same salt.
            return InspectedRecord.defect(RecordState.OLD_BYTES, "there is a record of another generation");
        }
        byte typeCode = RecordHeader.typeCode(window);
        RecordHeader header = RecordHeader.decode(window);
        if (header == null) {
            return InspectedRecord.defect(
                    RecordState.NEWER,
                    "a record of type " + typeCode + " has fields that this release does not support");
        }
        if (header.sequence() != expectedSequence) {
            return new InspectedRecord(
                    RecordState.OUT_OF_SEQUENCE,
                    header,
                    null,
                    null,
                    "record " + expectedSequence + " is expected, but record " + header.sequence() + " is there");
        }
        if (header.length() > size - offset) {
            String detail = "the payload of " + header.payloadLength() + " bytes is cut short by the end of the file";
            return new InspectedRecord(RecordState.PAYLOAD_CUT, header, null, null, detail);
        }
        return inspectPayload(offset, header);
    }

    private InspectedRecord classifyUnreadableHeader() {
        int start = window.position();
        if (isZeros(RecordHeader.BYTES)) {
            return InspectedRecord.defect(RecordState.ZEROS, "there are zeros instead of a record header");
        }
        // A reused file holds records of an older segment, whose checksums fail because the salt differs. Only the
        // generation field, which counts the uses of the file, distinguishes them from damaged records.
        return !isGenerationInferred && RecordHeader.claimedGeneration(window) > 0 && !hasCurrentGeneration(start)
                ? InspectedRecord.defect(RecordState.OLD_BYTES, "there are bytes of another generation")
                : InspectedRecord.defect(RecordState.HEADER_DAMAGED, "the record header does not match its checksum");
    }

    /** Returns whether the next bytes of the window are all zero. */
    private boolean isZeros(int bytes) {
        for (int at = window.position(); at < window.position() + bytes; at++) {
            if (window.get(at) != 0) {
                return false;
            }
        }
        return true;
    }

    private boolean hasCurrentGeneration(int start) {
        return generation == 0 || window.getInt(start + 4) == generation;
    }

    /**
     * Sets the segment's generation, which counts the uses of its file. The reader can then recognize records that
     * remain from an earlier use.
     */
    void expectGeneration(int expected) {
        generation = expected;
    }

    /**
     * Takes the generation from a record, because the segment header is damaged. In such a segment, a record header
     * with a wrong checksum always counts as damage.
     */
    void inferGeneration(RecordHeader record) {
        generation = record.generation();
        isGenerationInferred = true;
    }

    private InspectedRecord inspectPayload(long offset, RecordHeader header) throws IOException {
        EncodedRecord record;
        try {
            record = recordAt(offset, header);
        } catch (JournalException damaged) {
            return new InspectedRecord(
                    RecordState.PAYLOAD_DAMAGED, header, null, null, "the payload does not match its checksum");
        }
        try {
            return new InspectedRecord(RecordState.WHOLE, header, record, record.decode(), "");
        } catch (IllegalArgumentException outOfRange) {
            String detail = "the record is invalid: " + outOfRange.getMessage();
            return new InspectedRecord(RecordState.IMPOSSIBLE, header, null, null, detail);
        }
    }

    /** Returns the record header at an offset, or null if it is damaged, left over, or has a newer format. */
    @Nullable
    RecordHeader headerAt(long offset) throws IOException {
        if (size - offset < RecordHeader.BYTES) {
            return null;
        }
        loadWindow(offset, RecordHeader.BYTES);
        return isAtOwnHeader() ? RecordHeader.decode(window) : null;
    }

    /** Returns whether an intact record header of the segment's generation is next in the window. */
    private boolean isAtOwnHeader() {
        return RecordHeader.isIntact(window, salt) && hasCurrentGeneration(window.position());
    }

    /**
     * Reads the record that belongs to a header.
     *
     * @throws JournalException of kind {@code DAMAGED} if the payload is incomplete or has a wrong checksum
     */
    EncodedRecord recordAt(long offset, RecordHeader header) throws IOException {
        if (header.length() > size - offset) {
            throw JournalException.damaged(name, offset, "the payload is cut short by the end of the file");
        }
        byte[] bytes = new byte[header.payloadLength()];
        long at = offset + RecordHeader.BYTES;
        int copiedBytes = 0;
        while (copiedBytes < bytes.length) {
            loadWindow(at + copiedBytes, 1);
            int part = Math.min(window.remaining(), bytes.length - copiedBytes);
            window.get(bytes, copiedBytes, part);
            copiedBytes += part;
        }
        try {
            Value payload = Value.verified(bytes, header.payloadChecksum());
            return new EncodedRecord(header.type(), header.slot(), header.ballot(), payload);
        } catch (CorruptValueException corrupt) {
            throw JournalException.damaged(
                    name, offset, "the payload does not match its checksum: " + corrupt.getMessage());
        }
    }

    /**
     * Searches byte by byte for an intact record header of the segment's generation.
     *
     * @param from the first offset to try
     * @param to the offset after the last one to try
     * @param filter selects the header; receives null for one with a newer format
     * @return the offset of the header, or -1
     */
    long findHeader(long from, long to, Predicate<@Nullable RecordHeader> filter) throws IOException {
        long end = Math.min(to, size - RecordHeader.BYTES + 1);
        long offset = from;
        while (offset < end) {
            loadWindow(offset, RecordHeader.BYTES);
            int start = window.position();
            int last = (int) Math.min(window.limit() - RecordHeader.BYTES, start + (end - 1 - offset));
            int candidate = nextMagic(start, last);
            offset += candidate - start;
            if (candidate <= last) {
                window.position(candidate);
                if (isAtOwnHeader() && filter.test(RecordHeader.decode(window))) {
                    return offset;
                }
                offset++;
            }
        }
        return -1;
    }

    /** Returns the next window position with the magic number, or {@code last + 1}. */
    private int nextMagic(int from, int last) {
        int at = from;
        while (at <= last) {
            if (at + Long.BYTES <= window.limit() && window.getLong(at) == 0) {
                at += Long.BYTES;
            } else if (window.getInt(at) == RecordHeader.MAGIC) {
                return at;
            } else {
                at++;
            }
        }
        return last + 1;
    }

    /** Positions the window at a file offset, with at least {@code bytes} remaining. */
    private void loadWindow(long offset, int bytes) throws IOException {
        long offsetInWindow = offset - windowOffset;
        if (offsetInWindow < 0 || offsetInWindow + bytes > window.limit()) {
            window.clear().limit((int) Math.min(window.capacity(), size - offset));
            windowOffset = Long.MAX_VALUE;
            StorageIo.readFully(file, name, window, offset);
            window.flip();
            windowOffset = offset;
            if (window.limit() < bytes) {
                throw JournalException.damaged(name, offset, "the file became shorter during the read");
            }
            return;
        }
        window.position((int) offsetInWindow);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

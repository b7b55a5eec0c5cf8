// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.hostlog;

import io.paxos.internal.storage.Crc32c;
import io.paxos.internal.storage.StorageIo;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One write of the host log, in whole blocks. {@code docs/reference/host-log-format.md} has the layout.
 *
 * @param salt the random number in the file's name. It keeps old bytes and clients' values from passing as a batch
 * @param sequence consecutive from 1 in each file
 * @param roll the previous batch's entries without their pieces, in case that batch is damaged
 */
record LogBatch(long salt, int fileBytes, int sequence, List<ReplicaEntry> roll, List<ReplicaEntry> entries) {
    /** The leading bytes that {@link #claimedLength} needs. */
    static final int PREFIX_BYTES = 8 + 8 + 4;

    private static final long MAGIC = 0x5041584f53484c47L; // "PAXOSHLG"
    private static final int FORMAT_VERSION = 1;
    private static final int FIXED_BYTES = PREFIX_BYTES + 2 + 4 + 4 + 4 + 4 + 4;
    private static final int ENTRY_BYTES = 8 + 8 + 1 + 4;
    private static final int PIECE_BYTES = 8 + 4 + 4;
    private static final List<ReplicaEntry.Kind> KINDS = List.of(ReplicaEntry.Kind.values());

    /** Returns the length without the padding. */
    int length() {
        int length = FIXED_BYTES + ENTRY_BYTES * (roll.size() + entries.size());
        for (ReplicaEntry entry : entries) {
            for (SegmentPiece piece : entry.pieces()) {
                length += PIECE_BYTES + piece.bytes().length;
            }
        }
        return length;
    }

    int paddedLength() {
        return (int) StorageIo.roundUpToBlocks(length(), StorageIo.BLOCK_BYTES);
    }

    /** Returns the batch that follows this one. */
    LogBatch next(List<ReplicaEntry> nextEntries) {
        List<ReplicaEntry> nextRoll = new ArrayList<>(entries.size());
        entries.forEach(entry -> nextRoll.add(entry.withoutPieces()));
        return new LogBatch(salt, fileBytes, sequence + 1, nextRoll, nextEntries);
    }

    /** Fills the buffer from its start, and returns it ready for reading. */
    ByteBuffer encode(ByteBuffer out) {
        out.clear().putLong(MAGIC).putLong(salt).putInt(length());
        out.putShort((short) FORMAT_VERSION).putInt(fileBytes).putInt(sequence);
        encode(roll, out);
        encode(entries, out);
        out.putInt(Crc32c.of(out, 0, out.position()));
        return out.put(StorageIo.zeros(-out.position() & (StorageIo.BLOCK_BYTES - 1)))
                .flip();
    }

    private static void encode(List<ReplicaEntry> entries, ByteBuffer out) {
        out.putInt(entries.size());
        for (ReplicaEntry entry : entries) {
            out.putLong(entry.incarnation()).putLong(entry.lastRecord());
            out.put((byte) KINDS.indexOf(entry.kind())).putInt(entry.pieces().size());
            for (SegmentPiece piece : entry.pieces()) {
                out.putLong(piece.segment())
                        .putInt(piece.offset())
                        .putInt(piece.bytes().length)
                        .put(piece.bytes());
            }
        }
    }

    /** Returns the unverified length, or 0 if no batch of this file begins with these bytes. */
    static int claimedLength(ByteBuffer prefix, long salt) {
        int length = prefix.getInt(16);
        return prefix.getLong(0) == MAGIC && prefix.getLong(8) == salt && length >= FIXED_BYTES ? length : 0;
    }

    /**
     * Decodes a buffer of the claimed length. Returns null if its checksum is wrong.
     *
     * @throws IOException if the batch is intact, but this release cannot have written it
     */
    static @Nullable LogBatch decode(ByteBuffer in, String file) throws IOException {
        int end = in.limit() - Integer.BYTES;
        if (in.getInt(end) != Crc32c.of(in, 0, end)) {
            return null;
        }
        int version = Short.toUnsignedInt(in.limit(end).position(PREFIX_BYTES).getShort());
        try {
            if (version != FORMAT_VERSION) {
                throw new IllegalArgumentException("format version " + version);
            }
            return new LogBatch(in.getLong(8), in.getInt(), in.getInt(), decodeEntries(in), decodeEntries(in));
        } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException unknown) {
            throw new IOException("host log file " + file + " needs a newer release: " + unknown.getMessage(), unknown);
        }
    }

    private static List<ReplicaEntry> decodeEntries(ByteBuffer in) {
        List<ReplicaEntry> entries = new ArrayList<>();
        for (int left = decodeCount(in); left > 0; left--) {
            entries.add(new ReplicaEntry(in.getLong(), in.getLong(), KINDS.get(in.get()), decodePieces(in)));
        }
        return entries;
    }

    private static List<SegmentPiece> decodePieces(ByteBuffer in) {
        List<SegmentPiece> pieces = new ArrayList<>();
        for (int left = decodeCount(in); left > 0; left--) {
            var piece = new SegmentPiece(in.getLong(), in.getInt(), new byte[decodeCount(in)]);
            in.get(piece.bytes());
            pieces.add(piece);
        }
        return pieces;
    }

    private static int decodeCount(ByteBuffer in) {
        return Objects.checkIndex(in.getInt(), in.remaining() + 1);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Slots;
import io.paxos.internal.storage.Crc32c;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The {@link #BYTES} bytes before a record's payload. The layout is big-endian and fixed; see
 * {@code docs/reference/log-format.md}.
 * <pre>
 * magic u32 | generation u32 | sequence u64 | type u8 | 0 u24 | group u32 | slot u64
 * | ballot (round u64, incarnation u64, node u32) | promise in force (round u64, incarnation u64, node u32)
 * | forcedUpTo u64 | highestSlot u64 | payloadLength u32 | payloadCrc u32 | 0 u32
 * | CRC32C of the salt and the above u32
 * </pre>
 *
 * <p>The {@linkplain SegmentHeader#salt() salt} makes the checksum valid in only one log file (segment).
 *
 * @param generation the number of segments that the file has held, including this one. The journal reuses the files of
 *     trimmed segments
 * @param sequence number of the record in the journal, consecutive from 1
 * @param type the record type
 * @param slot 0 if the type has none
 * @param ballot {@link Ballot#NONE} if the type has none
 * @param promised the highest promised ballot once this record is durable
 * @param forcedUpTo the last record that was forced (fsynced) before this one was written. A defect up to that record
 *     is damage, and cannot be a write that a crash interrupted
 * @param highestSlot the highest slot of any vote or chosen value so far. If earlier records are lost, recovery knows
 *     that they concerned no higher slot
 * @param payloadLength length of the payload in bytes
 * @param payloadChecksum CRC32C of the payload; a value keeps its original checksum
 */
record RecordHeader(
        int generation,
        long sequence,
        RecordType type,
        long slot,
        Ballot ballot,
        Ballot promised,
        long forcedUpTo,
        long highestSlot,
        int payloadLength,
        int payloadChecksum) {

    static final int BYTES = 104;

    /** "PXRC". */
    static final int MAGIC = 0x50585243;

    /** Upper bound of record sequences. It leaves a margin against overflow. */
    static final long SEQUENCE_MAX = 1L << 62;

    private static final int GROUP = 0;
    private static final int CRC_OFFSET = BYTES - Integer.BYTES;
    private static final int TYPE_OFFSET = 4 + 4 + 8;

    RecordHeader {
        Slots.requirePrefix(slot);
        Slots.requirePrefix(highestSlot);
        if (generation < 1 || sequence < 1 || sequence > SEQUENCE_MAX || forcedUpTo < 0 || forcedUpTo >= sequence) {
            throw new IllegalArgumentException("record header: generation " + generation + ", sequence " + sequence
                    + " or forced-up-to " + forcedUpTo + " is out of range");
        }
        if (payloadLength < 0 || type.holdsValue() == (slot == 0 || ballot.isNone())) {
            throw new IllegalArgumentException("record header: " + type + " with slot " + slot + ", ballot " + ballot
                    + " and a payload of " + payloadLength + " bytes");
        }
    }

    /** Returns the length of header and payload in bytes. */
    long length() {
        return BYTES + (long) payloadLength;
    }

    /** Appends the record headers of one segment to one buffer, without allocation. Not thread-safe. */
    static final class Encoder {

        private final byte[] salt;
        private final ByteBuffer out;
        private final ByteBuffer view;
        private final CRC32C crc = new CRC32C();

        Encoder(byte[] salt, ByteBuffer out) {
            this.salt = salt;
            this.out = out;
            this.view = out.duplicate();
        }

        /** Appends a header at the buffer's position. The buffer must have space for it. */
        void append(RecordHeader header) {
            int start = out.position();
            header.encodeFields(out);
            crc.reset();
            crc.update(salt, 0, salt.length);
            crc.update(view.limit(start + CRC_OFFSET).position(start));
            out.putInt((int) crc.getValue());
        }
    }

    /** Encodes all fields except the checksum. */
    private void encodeFields(ByteBuffer out) {
        out.putInt(MAGIC).putInt(generation).putLong(sequence);
        out.put(type.code()).put((byte) 0).putShort((short) 0).putInt(GROUP).putLong(slot);
        encode(ballot, out);
        encode(promised, out);
        out.putLong(forcedUpTo)
                .putLong(highestSlot)
                .putInt(payloadLength)
                .putInt(payloadChecksum)
                .putInt(0);
    }

    static void encode(Ballot ballot, ByteBuffer out) {
        MemberId owner = ballot.owner();
        out.putLong(ballot.round())
                .putLong(owner.incarnation().bits())
                .putInt(owner.node().number());
    }

    static Ballot decodeBallot(ByteBuffer in) {
        long round = in.getLong();
        Incarnation incarnation = new Incarnation(in.getLong());
        return new Ballot(round, new MemberId(new NodeId(in.getInt()), incarnation));
    }

    /** Returns whether an intact header with this salt is next. The buffer's position is unchanged. */
    static boolean isIntact(ByteBuffer in, byte[] salt) {
        int start = in.position();
        return in.remaining() >= BYTES
                && in.getInt(start) == MAGIC
                && in.getInt(start + CRC_OFFSET) == Crc32c.of(salt, in, start, start + CRC_OFFSET);
    }

    /** Returns the unverified generation, or 0 without the magic number. The buffer's position is unchanged. */
    static int claimedGeneration(ByteBuffer in) {
        int start = in.position();
        return in.remaining() >= 8 && in.getInt(start) == MAGIC ? in.getInt(start + 4) : 0;
    }

    /** Returns the type code of an intact header. The buffer's position is unchanged. */
    static byte typeCode(ByteBuffer in) {
        return in.get(in.position() + TYPE_OFFSET);
    }

    /** Consumes an intact header. Returns null if this release cannot have written it. */
    static @Nullable RecordHeader decode(ByteBuffer in) {
        try {
            in.getInt();
            int generation = in.getInt();
            long sequence = in.getLong();
            RecordType type = RecordType.ofCode(in.get());
            int flags = in.get() | in.getShort();
            int group = in.getInt();
            long slot = in.getLong();
            Ballot ballot = decodeBallot(in);
            Ballot promised = decodeBallot(in);
            long forcedUpTo = in.getLong();
            long highestSlot = in.getLong();
            int payloadLength = in.getInt();
            int payloadChecksum = in.getInt();
            int reserved = in.getInt();
            in.getInt();
            if (type == null || flags != 0 || group != GROUP || reserved != 0) {
                return null;
            }
            return new RecordHeader(
                    generation,
                    sequence,
                    type,
                    slot,
                    ballot,
                    promised,
                    forcedUpTo,
                    highestSlot,
                    payloadLength,
                    payloadChecksum);
        } catch (IllegalArgumentException outOfRange) {
            return null;
        }
    }
}

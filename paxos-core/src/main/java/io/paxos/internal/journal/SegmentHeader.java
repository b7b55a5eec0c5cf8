// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Founding;
import io.paxos.internal.storage.Crc32c;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The first {@link #BYTES} bytes of a log file (segment). The header fills a disk page, so appends never rewrite it.
 * The layout is big-endian and fixed; see {@code docs/reference/log-format.md}.
 * <pre>
 * magic u64 | formatVersion u16 | 0 u16 | generation u32 | sequence u64 | firstRecord u64
 * | published (record u64, promise u160, highestSlot u64)
 * | before (promise u160, attempt u64, floor u64, knownChosen u64, highestSlot u64)
 * | founding u128 | incarnation u64 | node u32 | clusterLength u32 | cluster | 0 … | CRC32C u32
 *
 * a promise is round u64, incarnation u64, node u32
 * </pre>
 *
 * @param founding the id that the cluster received at its first start
 * @param cluster the owning cluster
 * @param member the owning member
 * @param sequence number of the segment, from 1; also part of the file name
 * @param generation number of segments that the file has held, including this one. The journal reuses the files of
 *     trimmed segments
 * @param firstRecord sequence of the first record. The segment supersedes earlier copies of this and all later records
 * @param published the last record that was fsynced when the file was renamed from its temporary name
 * @param before the state that results from all records before the first one
 */
record SegmentHeader(
        FoundingId founding,
        ClusterId cluster,
        MemberId member,
        long sequence,
        int generation,
        long firstRecord,
        DurableWatermark published,
        Checkpoint before) {

    static final int BYTES = 4096;
    static final int FORMAT_VERSION = 1;

    private static final long MAGIC = 0x5041584f534c4f47L; // "PAXOSLOG"
    private static final int CRC_OFFSET = BYTES - Integer.BYTES;

    private static final String PREFIX = "segment-";
    private static final String SUFFIX = ".log";

    SegmentHeader {
        if (sequence < 1
                || generation < 1
                || firstRecord < 1
                || firstRecord > RecordHeader.SEQUENCE_MAX
                || published.record() < firstRecord - 1
                || member.isNone()
                || founding.isNone()) {
            throw new IllegalArgumentException("segment header: sequence " + sequence + ", generation " + generation
                    + ", first record " + firstRecord + ", published up to " + published.record() + ", member " + member
                    + " or founding " + founding
                    + " is out of range");
        }
    }

    /** Returns whether cluster, member and founding match the identity. */
    boolean belongsTo(Identity identity) {
        Founding ownFounding = identity.founding();
        return cluster.equals(identity.cluster())
                && member.equals(identity.self())
                && ownFounding != null
                && founding.equals(ownFounding.id());
    }

    static String fileName(long sequence) {
        return PREFIX + HexFormat.of().toHexDigits(sequence) + SUFFIX;
    }

    /** Returns the sequence in a segment's file name, or -1 for any other name. */
    static long sequenceOf(String fileName) {
        int digits = 16;
        if (fileName.length() != PREFIX.length() + digits + SUFFIX.length()
                || !fileName.startsWith(PREFIX)
                || !fileName.endsWith(SUFFIX)) {
            return -1;
        }
        String hex = fileName.substring(PREFIX.length(), PREFIX.length() + digits);
        if (!hex.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'))) {
            return -1;
        }
        long sequence = Long.parseUnsignedLong(hex, 16);
        return sequence < 1 ? -1 : sequence;
    }

    /**
     * Returns the salt: bytes specific to this segment that enter the checksum of each record header. Recovery
     * therefore cannot mistake bytes of other segments, or of a client's value, for records.
     */
    byte[] salt() {
        return salt(member.incarnation(), sequence);
    }

    /** Computes the salt without the segment header, which may be damaged. */
    static byte[] salt(Incarnation incarnation, long sequence) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(incarnation.bits())
                .putLong(sequence)
                .array();
    }

    /** Returns the unverified generation of the segment that a file last held, or 0 if it held none. */
    static int generationIn(StorageFile file) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(Long.BYTES + 2 * Short.BYTES + Integer.BYTES);
        StorageIo.readFully(file, "", head, 0);
        boolean isSegment = !head.hasRemaining() && head.getLong(0) == MAGIC;
        int generation = isSegment ? head.getInt(Long.BYTES + 2 * Short.BYTES) : 0;
        return generation < 0 || generation == Integer.MAX_VALUE ? 0 : generation;
    }

    /** Appends the header to the buffer, which must be big enough. */
    void encode(ByteBuffer out) {
        int start = out.position();
        byte[] name = cluster.name().getBytes(StandardCharsets.US_ASCII);
        out.putLong(MAGIC).putShort((short) FORMAT_VERSION).putShort((short) 0).putInt(generation);
        out.putLong(sequence).putLong(firstRecord);
        published.encode(out);
        before.encode(out);
        out.putLong(founding.high()).putLong(founding.low());
        out.putLong(member.incarnation().bits()).putInt(member.node().number());
        out.putInt(name.length).put(name);
        out.put(new byte[start + CRC_OFFSET - out.position()]);
        out.putInt(Crc32c.of(out, start, start + CRC_OFFSET));
    }

    /**
     * Decodes a header.
     *
     * @param in the first {@link #BYTES} bytes of the file, or all of a shorter file
     * @param file its name
     * @throws JournalException if the header is damaged, has a newer format, or does not match the name
     */
    static SegmentHeader decode(ByteBuffer in, String file) throws JournalException {
        if (in.remaining() < BYTES) {
            throw damaged(file, "only " + in.remaining() + " of the " + BYTES + " header bytes are there");
        }
        int start = in.position();
        if (Crc32c.of(in, start, start + CRC_OFFSET) != in.getInt(start + CRC_OFFSET)) {
            throw damaged(file, "the segment header does not match its checksum");
        }
        if (in.getLong() != MAGIC) {
            throw damaged(file, "the file is not a segment");
        }
        int version = Short.toUnsignedInt(in.getShort());
        if (version != FORMAT_VERSION) {
            throw new JournalException(
                    JournalException.Kind.UNSUPPORTED,
                    "journal file " + file + ": format version " + version
                            + " is not supported; this release reads format version " + FORMAT_VERSION);
        }
        in.getShort();
        SegmentHeader header = decodeFields(in);
        if (header == null) {
            throw damaged(file, "the segment header holds a field out of range");
        }
        if (header.sequence != sequenceOf(file)) {
            throw new JournalException(
                    JournalException.Kind.FOREIGN,
                    "journal file " + file + ": its header names segment sequence " + header.sequence);
        }
        return header;
    }

    private static @Nullable SegmentHeader decodeFields(ByteBuffer in) {
        try {
            int generation = in.getInt();
            long sequence = in.getLong();
            long firstRecord = in.getLong();
            DurableWatermark published = DurableWatermark.decode(in);
            Checkpoint before = Checkpoint.decode(in);
            FoundingId founding = new FoundingId(in.getLong(), in.getLong());
            Incarnation incarnation = new Incarnation(in.getLong());
            MemberId member = new MemberId(new NodeId(in.getInt()), incarnation);
            int nameLength = in.getInt();
            if (nameLength < 1 || nameLength > ClusterId.LENGTH_MAX) {
                return null;
            }
            byte[] name = new byte[nameLength];
            in.get(name);
            ClusterId cluster = new ClusterId(new String(name, StandardCharsets.US_ASCII));
            return new SegmentHeader(founding, cluster, member, sequence, generation, firstRecord, published, before);
        } catch (IllegalArgumentException outOfRange) {
            return null;
        }
    }

    private static JournalException damaged(String file, String reason) {
        return JournalException.damaged(file, 0, reason);
    }
}

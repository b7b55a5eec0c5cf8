// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCodec;
import io.paxos.internal.storage.Crc32c;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The first 4 KiB page of a snapshot file. {@link SnapshotMeta} explains the fields. The layout is big-endian and
 * fixed; see {@code docs/reference/snapshot-format.md}.
 * <pre>
 * magic u64 | formatVersion u16 | flags u16 (1 restored) | 0 u32 | founding u128 | slot u64 | agreedTime u64
 * | chain u64 | membershipLength u32 | membership | pendingLength u32 | pending
 * | clusterLength u8 | cluster | stateSlot u64, if restored | backupTime u64 | 0 … | CRC32C u32
 * </pre>
 *
 * <p>The fixed size lets a reader verify the checksum before it uses any length. An absent field has length 0.
 */
final class SnapshotHeader {

    private static final long MAGIC = 0x5041584f53534e50L; // "PAXOSSNP"
    private static final int FLAG_RESTORED = 1;

    /** The state is a {@link StoreArchive}. */
    private static final int FLAG_ARCHIVE = 2;

    private static final int CRC_OFFSET = SnapshotLayout.HEADER_BYTES - SnapshotLayout.CRC_BYTES;

    private SnapshotHeader() {}

    static ByteBuffer encode(SnapshotMeta meta) {
        ByteBuffer out = ByteBuffer.allocate(SnapshotLayout.HEADER_BYTES);
        out.putLong(MAGIC)
                .putShort((short) SnapshotLayout.FORMAT_VERSION)
                .putShort((short) ((meta.isRestored() ? FLAG_RESTORED : 0) | (meta.isArchive() ? FLAG_ARCHIVE : 0)))
                .putInt(0);
        out.putLong(meta.founding().high()).putLong(meta.founding().low());
        out.putLong(meta.slot()).putLong(meta.agreedTimeMillis()).putLong(meta.chain());
        putMembership(meta.membership(), out);
        putMembership(meta.pending(), out);
        ClusterId cluster = meta.cluster();
        byte[] name = cluster == null ? new byte[0] : cluster.name().getBytes(StandardCharsets.US_ASCII);
        out.put((byte) name.length).put(name);
        if (meta.isRestored()) {
            out.putLong(meta.stateSlot());
        }
        out.putLong(meta.backupEpochMillis()); // earlier releases write 0 here, and do not read it
        out.putLong(meta.storeFounding().high()).putLong(meta.storeFounding().low());
        out.putInt(CRC_OFFSET, Crc32c.of(out, 0, CRC_OFFSET));
        return out.rewind();
    }

    /** Returns the checksum of an encoded header. The checksum of the file's first chunk covers this value. */
    static int checksum(ByteBuffer header) {
        return header.getInt(CRC_OFFSET);
    }

    /**
     * Decodes a header.
     *
     * @param in the whole page
     * @param file the path, for messages
     */
    static SnapshotMeta decode(ByteBuffer in, String file) throws SnapshotException {
        if (in.getLong(0) != MAGIC) {
            throw SnapshotException.damaged(file, 0, "the file is not a snapshot");
        }
        if (Crc32c.of(in, 0, CRC_OFFSET) != checksum(in)) {
            throw SnapshotException.damaged(file, 0, "the header does not match its checksum");
        }
        in.position(Long.BYTES);
        int version = Short.toUnsignedInt(in.getShort());
        int flags = Short.toUnsignedInt(in.getShort());
        if (version != SnapshotLayout.FORMAT_VERSION || (flags & ~(FLAG_RESTORED | FLAG_ARCHIVE)) != 0) {
            throw unsupported(file, "format version " + version + " with flags " + flags);
        }
        in.getInt();
        try {
            FoundingId founding = new FoundingId(in.getLong(), in.getLong());
            long slot = in.getLong();
            long agreedTimeMillis = in.getLong();
            long chain = in.getLong();
            Membership membership = getMembership(in.getInt(), in, file);
            int pendingLength = in.getInt();
            Membership pending = pendingLength == 0 ? null : getMembership(pendingLength, in, file);
            byte[] name = new byte[Byte.toUnsignedInt(in.get())];
            in.get(name);
            ClusterId cluster = name.length == 0 ? null : new ClusterId(new String(name, StandardCharsets.US_ASCII));
            long stateSlot = (flags & FLAG_RESTORED) != 0 ? in.getLong() : slot;
            return new SnapshotMeta(
                    founding,
                    membership,
                    slot,
                    agreedTimeMillis,
                    chain,
                    pending,
                    cluster,
                    stateSlot,
                    in.getLong(),
                    (flags & FLAG_ARCHIVE) != 0 ? new FoundingId(in.getLong(), in.getLong()) : FoundingId.NONE);
        } catch (CorruptValueException | IllegalArgumentException | BufferUnderflowException malformed) {
            throw SnapshotException.damaged(file, 0, "the header holds a field out of range: " + malformed);
        }
    }

    private static SnapshotException unsupported(String file, String what) {
        return new SnapshotException(
                SnapshotException.Kind.UNSUPPORTED,
                file,
                what + " is not supported; this release reads format version " + SnapshotLayout.FORMAT_VERSION);
    }

    private static void putMembership(@Nullable Membership membership, ByteBuffer out) {
        if (membership == null) {
            out.putInt(0);
        } else {
            out.putInt(MembershipCodec.encodedLength(membership));
            MembershipCodec.encode(membership, out);
        }
    }

    private static Membership getMembership(int length, ByteBuffer in, String file) throws SnapshotException {
        int start = in.position();
        Membership membership = MembershipCodec.decode(in);
        if (in.position() - start != length) {
            throw SnapshotException.damaged(file, start, "the membership does not match its length field");
        }
        return membership;
    }
}

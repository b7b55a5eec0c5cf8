// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.journal.JournalException;
import io.paxos.internal.storage.Crc32c;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code identity} in a host's directory ({@code docs/reference/placement-format.md}). It has the name and the
 * frame of a node's identity, with format version 2. So a node of any release refuses the directory instead of
 * formatting it.
 *
 * @param founding the founding of the placement that the host's replicas belong to; {@link FoundingId#NONE} at first
 * @param usesReservations whether replicas may be {@linkplain Reservation reserved}. The file then has version 3
 */
public record HostIdentity(ClusterId cluster, NodeId node, FoundingId founding, boolean usesReservations) {
    private static final String FILE = "identity";
    private static final long MAGIC = 0x5041584f53494446L; // "PAXOSIDF"
    private static final int FORMAT_VERSION = 2;
    private static final int RESERVATIONS_FORMAT_VERSION = 3;
    private static final int NODE_FORMAT_VERSION = 1;
    private static final int LENGTH_OFFSET = 8 + 2 + 2;
    private static final int FIXED_BYTES = LENGTH_OFFSET + 4 + 4 + 4 + 16 + 4;
    private static final int BYTES_MAX = 4_096;

    /**
     * Reads the identity in a locked directory, or writes a new one. Refuses the directory of another host.
     *
     * @param usesReservations counts only for a new identity
     */
    public static HostIdentity open(Storage root, ClusterId cluster, NodeId node, boolean usesReservations)
            throws IOException {
        HostIdentity stored = read(root);
        if (stored == null) {
            HostIdentity fresh = new HostIdentity(cluster, node, FoundingId.NONE, usesReservations);
            fresh.write(root);
            return fresh;
        }
        if (!stored.cluster().equals(cluster) || !stored.node().equals(node)) {
            throw new JournalException(
                    JournalException.Kind.FOREIGN,
                    "it belongs to host " + stored.node() + " of cluster " + stored.cluster() + ", not to "
                            + node + " of " + cluster
                            + "; correct the directory, the node id or the cluster name");
        }
        root.force(); // The last process may have died before it forced the identity.
        return stored;
    }

    /** Returns the identity of the directory, or null if it has none. */
    public static @Nullable HostIdentity read(Storage root) throws IOException {
        return root.status(FILE) == null ? null : decode(SmallFiles.read(root, FILE, BYTES_MAX), root.toString());
    }

    /** Stores this identity durably. */
    public void write(Storage root) throws IOException {
        SmallFiles.replace(root, FILE, encode());
        root.force();
    }

    /**
     * Ties the directory to a placement, before the host creates its first replica. A host must never judge its
     * replicas by the placement of another cluster, because it would delete them.
     *
     * @throws IOException if the directory is tied to another placement
     */
    HostIdentity bind(FoundingId placement, Storage root) throws IOException {
        if (!founding.isNone() && !founding.equals(placement)) {
            throw new JournalException(
                    JournalException.Kind.FOREIGN,
                    "the replicas in " + root + " belong to founding " + founding
                            + ", but the placement to founding " + placement
                            + ". The cluster was founded again; move the whole directory away, or correct the peers");
        }
        HostIdentity bound = new HostIdentity(cluster, node, placement, usesReservations);
        if (founding.isNone()) {
            bound.write(root);
        }
        return bound;
    }

    ByteBuffer encode() {
        byte[] name = cluster.name().getBytes(StandardCharsets.US_ASCII);
        ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + name.length);
        int version = usesReservations ? RESERVATIONS_FORMAT_VERSION : FORMAT_VERSION;
        out.putLong(MAGIC).putShort((short) version).putShort((short) 0).putInt(out.capacity());
        out.putInt(name.length).put(name).putInt(node.number());
        out.putLong(founding.high()).putLong(founding.low());
        return out.putInt(Crc32c.of(out, 0, out.position())).flip();
    }

    static HostIdentity decode(ByteBuffer in, String directory) throws IOException {
        int end = in.remaining() - Integer.BYTES;
        if (in.remaining() < FIXED_BYTES
                || in.getLong(0) != MAGIC
                || in.getInt(LENGTH_OFFSET) != in.remaining()
                || in.getInt(end) != Crc32c.of(in, 0, end)) {
            throw damaged(directory);
        }
        int version = Short.toUnsignedInt(in.getShort(Long.BYTES));
        if (version == NODE_FORMAT_VERSION) {
            throw new JournalException(
                    JournalException.Kind.FOREIGN,
                    directory + " holds one log; start without --groups, or as a PaxosNode");
        }
        boolean usesReservations = version == RESERVATIONS_FORMAT_VERSION;
        if ((version != FORMAT_VERSION && !usesReservations) || in.getShort(Long.BYTES + Short.BYTES) != 0) {
            throw new JournalException(
                    JournalException.Kind.UNSUPPORTED,
                    directory + ": the identity has format version " + version + ", which this release cannot read");
        }
        byte[] name = new byte[in.remaining() - FIXED_BYTES];
        try {
            if (in.position(LENGTH_OFFSET + Integer.BYTES).getInt() != name.length) {
                throw damaged(directory);
            }
            in.get(name);
            return new HostIdentity(
                    new ClusterId(new String(name, StandardCharsets.US_ASCII)),
                    new NodeId(in.getInt()),
                    new FoundingId(in.getLong(), in.getLong()),
                    usesReservations);
        } catch (IllegalArgumentException outOfRange) {
            throw damaged(directory);
        }
    }

    private static JournalException damaged(String directory) {
        return new JournalException(
                JournalException.Kind.DAMAGED,
                directory + ": the file " + FILE + " is damaged. Move the directory away, start with --join or"
                        + " join(true), and run host replace");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.MembershipCodec;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.MemberTable.ChosenMembership;
import io.paxos.model.NodeId;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the {@link MemberTable} for snapshots, and the payload of a {@code NODE_ADDRESS} command, which is one
 * <em>entry</em>. The layout is big-endian:
 * <pre>
 * section  -3 i32 | length u32 | table
 * table    length u32 | history | count u16 | version × count | count u16 | entry × count
 * version  chosenSlot u64 | firstSlot u64 | membership
 * entry    node u32 | length u16 | member address, UTF-8 | length u16 | client address, UTF-8
 * </pre>
 *
 * <p>Once the cluster has enabled membership changes, the section precedes the session table in each snapshot. A
 * library version without membership changes reads the -3 as an unknown format version of the session table, and
 * refuses the snapshot.
 */
public final class MemberTableCodec {
    private static final int MARKER = -3;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    private MemberTableCodec() {}

    /** Returns the payload of a {@code NODE_ADDRESS} command. */
    public static byte[] encodeAddress(NodeId node, NodeAddress address) {
        byte[] member = address.member().getBytes(StandardCharsets.UTF_8);
        byte[] client = address.client().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Integer.BYTES + 2 * Short.BYTES + member.length + client.length)
                .putInt(node.number())
                .putShort((short) member.length)
                .put(member)
                .putShort((short) client.length)
                .put(client)
                .array();
    }

    /** Reads the output of {@link #encodeAddress}. Throws an unchecked exception if it is malformed. */
    static Map.Entry<NodeId, NodeAddress> decodeAddress(ByteBuffer in) {
        return Map.entry(new NodeId(in.getInt()), new NodeAddress(readText(in), readText(in)));
    }

    private static String readText(ByteBuffer in) {
        return StandardCharsets.UTF_8
                .decode(take(in, Short.toUnsignedInt(in.getShort())))
                .toString();
    }

    private static ByteBuffer take(ByteBuffer in, int length) {
        ByteBuffer taken = in.slice().limit(length);
        in.position(in.position() + length);
        return taken;
    }

    static void write(MemberTable table, DataOutput section) throws IOException {
        FieldBuffer out = FieldBuffer.empty().putBytes(table.history().encode());
        out.putShort(table.versions().size());
        for (ChosenMembership version : table.versions()) {
            out.putLong(version.chosenSlot()).putLong(version.firstSlot()).putMembership(version.membership());
        }
        out.putShort(table.addresses().size());
        table.addresses().forEach((node, address) -> out.putRaw(encodeAddress(node, address)));
        byte[] bytes = out.toArray();
        section.writeInt(MARKER);
        section.writeInt(bytes.length);
        section.write(bytes);
    }

    /**
     * Returns the table in a snapshot's session data, or null if the snapshot was taken before membership changes were
     * enabled.
     *
     * @throws IOException if the section is malformed
     */
    public static @Nullable MemberTable read(byte[] sessions) throws IOException {
        int end = sectionBytes(sessions);
        if (end == 0) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(sessions, HEADER_BYTES, end - HEADER_BYTES);
        try {
            MembershipHistory history = MembershipHistory.decode(take(in, in.getInt()));
            List<ChosenMembership> versions = new ArrayList<>();
            for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
                versions.add(new ChosenMembership(in.getLong(), in.getLong(), MembershipCodec.decode(in)));
            }
            Map<NodeId, NodeAddress> addresses = new TreeMap<>();
            for (int left = Short.toUnsignedInt(in.getShort()); left > 0; left--) {
                Map.Entry<NodeId, NodeAddress> entry = decodeAddress(in);
                addresses.put(entry.getKey(), entry.getValue());
            }
            return new MemberTable(history, versions, addresses);
        } catch (BufferUnderflowException | IllegalArgumentException | CorruptValueException malformed) {
            throw new IOException("member table: " + malformed, malformed);
        }
    }

    /**
     * Returns a snapshot's session data without the member table.
     *
     * @throws IOException if the section is truncated
     */
    public static byte[] strip(byte[] sessions) throws IOException {
        int end = sectionBytes(sessions);
        return end == 0 ? sessions : Arrays.copyOfRange(sessions, end, sessions.length);
    }

    private static int sectionBytes(byte[] sessions) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(sessions);
        if (sessions.length < HEADER_BYTES || in.getInt() != MARKER) {
            return 0;
        }
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new IOException(
                    "member table: a length of " + length + " with " + in.remaining() + " bytes remaining");
        }
        return HEADER_BYTES + length;
    }
}

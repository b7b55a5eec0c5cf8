// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.model.CommitTimes;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.model.Value;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One record in the file of a {@link SimulatedStore}.
 *
 * @param image a snapshot that replaces the state before the entries are applied, or null
 * @param lastPosition the last command that the state includes afterwards; null if that is unknown
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
record StoreCommit(
        byte @Nullable [] image,
        List<Entry> entries,
        Map<Long, byte[]> metadata,
        @Nullable Position lastPosition) {
    private static final int FRAME_BYTES = 2 * Integer.BYTES;

    /** Returns the record, after its length and checksum. */
    byte[] encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeBoolean(image != null);
        if (image != null) {
            write(image, out);
        }
        out.writeInt(entries.size());
        for (Entry entry : entries) {
            write(entry.position(), out);
            out.writeLong(entry.agreedTimeMillis());
            out.writeLong(entry.session().owner());
            out.writeLong(entry.session().tag());
            write(entry.command(), out);
            out.writeLong(CommitTimes.toMicros(entry.commitTime()));
        }
        out.writeInt(metadata.size());
        for (Map.Entry<Long, byte[]> each : metadata.entrySet()) {
            out.writeLong(each.getKey());
            write(each.getValue(), out);
        }
        out.writeBoolean(lastPosition != null);
        if (lastPosition != null) {
            write(lastPosition, out);
        }
        Value content = Value.of(bytes.toByteArray());
        return ByteBuffer.allocate(FRAME_BYTES + content.length())
                .putInt(content.length())
                .putInt(content.checksum())
                .put(content.bytes())
                .array();
    }

    private static void write(byte[] bytes, DataOutput out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static void write(Position position, DataOutput out) throws IOException {
        out.writeLong(position.slot());
        out.writeInt(position.index());
    }

    /** Returns the next record. At the end of the file or a torn record, returns null and leaves the position. */
    static @Nullable StoreCommit decode(ByteBuffer file) throws IOException {
        int start = file.position();
        int length = file.remaining() < FRAME_BYTES ? 0 : file.getInt(start);
        if (length <= 0 || length > file.remaining() - FRAME_BYTES) {
            return null;
        }
        byte[] content = new byte[length];
        file.get(start + FRAME_BYTES, content);
        if (Value.of(content).checksum() != file.getInt(start + Integer.BYTES)) {
            return null;
        }
        file.position(start + FRAME_BYTES + length);
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(content));
        byte[] image = in.readBoolean() ? readBytes(in) : null;
        List<Entry> entries = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            entries.add(new Entry(
                            readPosition(in), in.readLong(), new SessionId(in.readLong(), in.readLong()), readBytes(in))
                    .withCommitTime(CommitTimes.toInstant(in.readLong())));
        }
        Map<Long, byte[]> metadata = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            metadata.put(in.readLong(), readBytes(in));
        }
        return new StoreCommit(image, entries, metadata, in.readBoolean() ? readPosition(in) : null);
    }

    private static byte[] readBytes(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }

    private static Position readPosition(DataInput in) throws IOException {
        return new Position(in.readLong(), in.readInt());
    }
}

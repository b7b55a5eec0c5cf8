// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.Value;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import java.nio.ByteBuffer;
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
    byte[] encode() {
        FieldBuffer out = FieldBuffer.empty();
        out.putOptional(image, out::putBytes);
        out.putList(
                entries,
                entry -> out.putPosition(entry.position())
                        .putLong(entry.agreedTimeMillis())
                        .putSession(entry.session())
                        .putBytes(entry.command())
                        .putLong(CommitTimes.toMicros(entry.commitTime())));
        out.putList(metadata.entrySet(), each -> out.putLong(each.getKey()).putBytes(each.getValue()));
        out.putOptional(lastPosition, out::putPosition);
        Value content = Value.of(out.toArray());
        return ByteBuffer.allocate(FRAME_BYTES + content.length())
                .putInt(content.length())
                .putInt(content.checksum())
                .put(content.bytes())
                .array();
    }

    /** Returns the next record. At the end of the file or a torn record, returns null and leaves the position. */
    static @Nullable StoreCommit decode(ByteBuffer file) {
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
        FieldBuffer in = FieldBuffer.wrap(content);
        byte[] image = in.getOptional(in::getBytes);
        List<Entry> entries = in.getList(() -> new Entry(in.getPosition(), in.getLong(), in.getSession(), in.getBytes())
                .withCommitTime(CommitTimes.toInstant(in.getLong())));
        Map<Long, byte[]> metadata = new TreeMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            metadata.put(in.getLong(), in.getBytes());
        }
        return new StoreCommit(image, entries, metadata, in.getOptional(in::getPosition));
    }
}

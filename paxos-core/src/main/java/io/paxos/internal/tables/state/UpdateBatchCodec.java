// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.tables.state.UpdateRecord.RangeRead;
import io.paxos.internal.tables.state.UpdateRecord.Read;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import io.paxos.model.NodeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Encodes and decodes an {@link UpdateBatch}. {@code docs/reference/tables-format.md} has the layout. */
public final class UpdateBatchCodec {
    private static final short MAGIC = 0x7462;
    private static final byte MEMBER_FORMAT = 1;

    /** Has the layout of the other format, but a cluster instead of a budget. */
    private static final byte REMOTE_FORMAT = 2;

    private static final int CLUSTER_OFFSET = Short.BYTES + 1 + Integer.BYTES;
    private static final int DELETION = -1;

    /** The size of a batch without updates and departed nodes. */
    public static final int HEADER_BYTES = 35;

    private UpdateBatchCodec() {}

    /** Returns whether a command begins like a batch. */
    public static boolean isBatch(byte[] command) {
        return command.length >= HEADER_BYTES && ByteBuffer.wrap(command).getShort() == MAGIC;
    }

    /** Returns the cluster in which a remote update has read. It is empty for any other command. */
    public static OptionalLong clusterOf(byte[] command) {
        return isBatch(command) && command[Short.BYTES] == REMOTE_FORMAT
                ? OptionalLong.of(ByteBuffer.wrap(command).getLong(CLUSTER_OFFSET))
                : OptionalLong.empty();
    }

    /** Returns the number of bytes that the update adds to a batch. */
    public static long sizeOf(UpdateRecord update) {
        long size = 1 + 3 * Short.BYTES + Integer.BYTES;
        for (Read read : update.reads()) {
            size += 2L * Short.BYTES + read.key().length;
        }
        for (RangeRead scan : update.scans()) {
            size += (4L + scan.sources().size()) * Short.BYTES;
            size += (long) scan.span().from().length + scan.span().to().length;
        }
        for (Write write : update.writes()) {
            byte[] value = write.value();
            size += (long) Short.BYTES + write.key().length + Integer.BYTES + (value == null ? 0 : value.length);
        }
        for (byte[] event : update.events()) {
            size += (long) Integer.BYTES + event.length;
        }
        return size;
    }

    public static byte[] encode(UpdateBatch batch) {
        return encode(batch, MEMBER_FORMAT, batch.sender().budgetBytes());
    }

    /** Encodes one update of a remote client, which has read this version in this cluster. */
    public static byte[] encodeRemote(BatchSender sender, long cluster, long version, UpdateRecord update) {
        return encode(new UpdateBatch(sender, version, List.of(), List.of(update)), REMOTE_FORMAT, cluster);
    }

    private static byte[] encode(UpdateBatch batch, byte format, long budgetOrCluster) {
        long size = HEADER_BYTES + (long) Integer.BYTES * batch.departed().size();
        for (UpdateRecord update : batch.updates()) {
            size += sizeOf(update);
        }
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(size))
                .putShort(MAGIC)
                .put(format)
                .putInt(batch.sender().node())
                .putLong(budgetOrCluster)
                .putLong(batch.sender().retentionMillis())
                .putLong(batch.version())
                .putShort((short) batch.departed().size());
        batch.departed().forEach(out::putInt);
        out.putShort((short) batch.updates().size());
        batch.updates().forEach(update -> write(out, update));
        return out.array();
    }

    private static void write(ByteBuffer out, UpdateRecord update) {
        out.put((byte) (update.wantsTurn() ? 1 : 0));
        out.putShort((short) update.reads().size());
        for (Read read : update.reads()) {
            writeKey(out, read.key());
            out.putShort((short) read.source());
        }
        out.putShort((short) update.scans().size());
        for (RangeRead scan : update.scans()) {
            writeKey(out, scan.span().from());
            writeKey(out, scan.span().to());
            out.putShort((short) scan.count()).putShort((short) scan.sources().size());
            scan.sources().forEach(source -> out.putShort(source.shortValue()));
        }
        out.putShort((short) update.writes().size());
        for (Write write : update.writes()) {
            writeKey(out, write.key());
            byte[] value = write.value();
            if (value == null) {
                out.putInt(DELETION);
            } else {
                out.putInt(value.length).put(value);
            }
        }
        out.putInt(update.events().size());
        update.events().forEach(event -> out.putInt(event.length).put(event));
    }

    private static void writeKey(ByteBuffer out, byte[] key) {
        out.putShort((short) key.length).put(key);
    }

    /**
     * Decodes and checks a command.
     *
     * @throws IllegalArgumentException if the command is malformed, or exceeds one of the {@link TableLimits}
     */
    public static UpdateBatch decode(byte[] command) {
        AllowedRange.require("size of a batch", command.length, HEADER_BYTES, TableLimits.BATCH_BYTES_MAX);
        ByteBuffer in = ByteBuffer.wrap(command);
        checkArgument(in.getShort() == MAGIC, "tables accept only the commands that the class Tables sends");
        boolean isRemote =
                AllowedRange.require("format of a batch", in.get(), MEMBER_FORMAT, REMOTE_FORMAT) == REMOTE_FORMAT;
        try {
            UpdateBatch batch = readBatch(in, isRemote);
            checkArgument(!in.hasRemaining(), "the batch has bytes after its end");
            return batch;
        } catch (BufferUnderflowException truncated) {
            throw new IllegalArgumentException("the batch ends too early", truncated);
        }
    }

    private static UpdateBatch readBatch(ByteBuffer in, boolean isRemote) {
        BatchSender sender = readSender(in, isRemote);
        long version = AllowedRange.require("version", in.getLong(), 0, Long.MAX_VALUE);
        List<Integer> departed = new ArrayList<>();
        for (int left = readShort(in, "departed nodes", 0, isRemote ? 0 : MemberBudgets.NODES_MAX); left > 0; left--) {
            departed.add(in.getInt());
        }
        int count = readShort(in, "updates", isRemote ? 1 : 0, isRemote ? 1 : TableLimits.BATCH_UPDATES_MAX);
        List<UpdateRecord> updates = new ArrayList<>(count);
        long rows = 0;
        for (int index = 0; index < count; index++) {
            boolean wantsTurn = AllowedRange.require("flags", in.get(), 0, 1) == 1;
            var update = new UpdateRecord(
                    wantsTurn, readReads(in, index), readScans(in, index), readWrites(in), readEvents(in));
            rows = AllowedRange.require("rows of a batch", rows + update.rows(), 0, TableLimits.BATCH_ROWS_MAX);
            updates.add(update);
        }
        return new UpdateBatch(sender, version, departed, updates);
    }

    private static BatchSender readSender(ByteBuffer in, boolean isRemote) {
        int number = in.getInt();
        long budgetOrCluster = in.getLong();
        if (isRemote) {
            return BatchSender.ofRemoteCall(number, in.getLong());
        }
        AllowedRange.require("node", number, 1, NodeId.NUMBER_MAX);
        return new BatchSender(number, budgetOrCluster, in.getLong());
    }

    private static List<Read> readReads(ByteBuffer in, int index) {
        List<Read> reads = new ArrayList<>();
        for (int left = readShort(in, "reads", 0, TableLimits.UPDATE_ROWS_MAX); left > 0; left--) {
            reads.add(new Read(readKey(in), readShort(in, "source of a read", Read.ABSENT, index - 1)));
        }
        return reads;
    }

    private static List<RangeRead> readScans(ByteBuffer in, int index) {
        List<RangeRead> scans = new ArrayList<>();
        for (int left = readShort(in, "scans", 0, TableLimits.UPDATE_ROWS_MAX); left > 0; left--) {
            var span = new KeySpan(readKey(in), readKey(in));
            int count = readShort(in, "rows of a scan", 0, TableLimits.UPDATE_ROWS_MAX);
            List<Integer> sources = new ArrayList<>();
            for (int sourcesLeft = readShort(in, "sources of a scan", 0, index); sourcesLeft > 0; sourcesLeft--) {
                sources.add(readShort(in, "source of a scan", 0, index - 1));
            }
            scans.add(new RangeRead(span, count, sources));
        }
        return scans;
    }

    private static List<Write> readWrites(ByteBuffer in) {
        List<Write> writes = new ArrayList<>();
        byte[] previous = null;
        for (int left = readShort(in, "writes", 0, TableLimits.UPDATE_ROWS_MAX); left > 0; left--) {
            byte[] key = readKey(in);
            int length = (int) AllowedRange.require("value", in.getInt(), DELETION, TableLimits.VALUE_BYTES_MAX);
            checkArgument(RowKeys.isWritable(key, length == DELETION), "an update writes a reserved key");
            checkArgument(previous == null || KeySpan.ORDER.compare(previous, key) < 0, "the writes do not ascend");
            writes.add(new Write(key, length == DELETION ? null : readBytes(in, length)));
            previous = key;
        }
        return writes;
    }

    private static List<byte[]> readEvents(ByteBuffer in) {
        List<byte[]> events = new ArrayList<>();
        for (long left = AllowedRange.require("events", in.getInt(), 0, in.remaining()); left > 0; left--) {
            events.add(readBytes(in, (int) AllowedRange.require("event", in.getInt(), 0, in.remaining())));
        }
        return events;
    }

    private static byte[] readKey(ByteBuffer in) {
        return readBytes(in, readShort(in, "key", 1, RowKeys.BYTES_MAX));
    }

    private static byte[] readBytes(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private static int readShort(ByteBuffer in, String field, int min, int max) {
        return (int) AllowedRange.require(field, in.getShort(), min, max);
    }
}

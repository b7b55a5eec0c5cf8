// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.remote;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.tables.state.KeySpan;
import java.nio.ByteBuffer;
import java.util.List;

/** A query of the tables of one member. None changes the state. */
@SuppressWarnings("ArrayRecordComponent") // Queries are not compared.
public sealed interface TableQuery {
    short MAGIC = 0x7471;

    /** Maximum number of ranges, tables or captures in one query. */
    int ITEMS_MAX = 512;

    /**
     * Asks for a {@link RowsAnswer}. The member may answer only the first ranges.
     *
     * @param capture a random number under which the member keeps a state
     * @param version that of this state, or {@link #OPENS} to capture the present one
     * @param rowsMax the limit for each range
     * @param isDescending applies to the first range. The others ascend
     */
    record ReadRows(long capture, long version, int rowsMax, boolean isDescending, List<KeySpan> spans)
            implements TableQuery {
        public static final long OPENS = -1;
    }

    /** Ends at least one capture. The answer is empty. */
    record EndReads(List<Long> captures) implements TableQuery {}

    /** Asks for a number that changes with each write to a table. */
    record ReadVersion(byte[] prefix) implements TableQuery {}

    /** Asks for a {@link UsageAnswer}. */
    record ReadUsage(List<byte[]> prefixes) implements TableQuery {}

    /**
     * Asks for a {@link ChangesAnswer}.
     *
     * @param next that of the previous answer, or {@link #BEGINS}
     * @param keyPrefix the bytes with which the keys of interest begin
     */
    record ReadChanges(long next, byte[] keyPrefix) implements TableQuery {
        public static final long BEGINS = -1;
    }

    /** Asks whether a remote call is queued for a turn that is not active yet. The answer is the byte 1 or 0. */
    record ReadTurn(int call) implements TableQuery {}

    default byte[] encode() {
        return QueryFields.encode(out -> {
            out.writeShort(MAGIC);
            switch (this) {
                case ReadRows rows -> {
                    out.write(1);
                    out.writeLong(rows.capture);
                    out.writeLong(rows.version);
                    out.writeInt(rows.rowsMax);
                    out.writeBoolean(rows.isDescending);
                    out.writeInt(rows.spans.size());
                    for (KeySpan span : rows.spans) {
                        QueryFields.writeSpan(out, span);
                    }
                }
                case EndReads end -> {
                    out.write(2);
                    out.writeInt(end.captures.size());
                    for (long capture : end.captures) {
                        out.writeLong(capture);
                    }
                }
                case ReadVersion version -> {
                    out.write(3);
                    out.write(version.prefix);
                }
                case ReadUsage usage -> {
                    out.write(4);
                    out.writeInt(usage.prefixes.size());
                    for (byte[] prefix : usage.prefixes) {
                        out.write(prefix);
                    }
                    out.write(0); // Each query of seven bytes is that of a member's own watch.
                }
                case ReadTurn turn -> {
                    out.write(6);
                    out.writeLong(turn.call);
                }
                case ReadChanges changes -> {
                    out.write(5);
                    out.writeLong(changes.next);
                    QueryFields.writeKey(out, changes.keyPrefix);
                }
            }
        });
    }

    /** Decodes a query, or throws an {@link IllegalArgumentException}. */
    static TableQuery decode(byte[] query) {
        return QueryFields.decode(query, in -> {
            checkArgument(in.getShort() == MAGIC, "tables answer only their own queries; use Tables.on(client)");
            return switch (in.get()) {
                case 1 ->
                    new ReadRows(
                            in.getLong(),
                            AllowedRange.require("version", in.getLong(), ReadRows.OPENS, Long.MAX_VALUE),
                            (int) AllowedRange.require("rows of a range", in.getInt(), 1, Integer.MAX_VALUE),
                            QueryFields.readFlag(in),
                            QueryFields.readList(in, ITEMS_MAX, QueryFields::readSpan));
                case 2 -> new EndReads(QueryFields.readList(in, ITEMS_MAX, ByteBuffer::getLong));
                case 3 -> new ReadVersion(QueryFields.readPrefix(in));
                case 4 -> {
                    var usage = new ReadUsage(QueryFields.readList(in, ITEMS_MAX, QueryFields::readPrefix));
                    AllowedRange.require("end of a query", in.get(), 0, 0);
                    yield usage;
                }
                case 5 -> new ReadChanges(in.getLong(), QueryFields.readKey(in));
                case 6 -> new ReadTurn((int) AllowedRange.require("call", in.getLong(), 1, Integer.MAX_VALUE));
                default -> throw new IllegalArgumentException("this member does not know the query; upgrade it");
            };
        });
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.remote;

import io.paxos.internal.tables.catalog.IndexedRows;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.StoredRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A part of one state. An empty answer instead means that the member does not have that state.
 *
 * @param covered the ranges that have no other rows than those listed
 */
public record RowsAnswer(TableSettings settings, long version, List<KeySpan> covered, List<VersionedRow> rows) {
    /** An answer takes no further row after this size, because the member applies no command meanwhile. */
    static final int BYTES_MAX = 64 << 10;

    /** A row, with the version of the update that has written it. */
    public record VersionedRow(StoredRow row, long version) {}

    /** Reads the ranges of a query. Each entry of an index brings its row, which saves a round trip. */
    public static RowsAnswer of(TableSettings settings, StateCapture state, TableQuery.ReadRows query) {
        var collector = new RangeCollector(state);
        for (int i = 0; i < query.spans().size() && collector.bytes < BYTES_MAX; i++) {
            collector.add(query.spans().get(i), i == 0 && query.isDescending(), query.rowsMax());
        }
        return new RowsAnswer(settings, state.version(), collector.covered, collector.rows);
    }

    private static final class RangeCollector {
        /** Approximates the size of a row's lengths and version. */
        private static final int OVERHEAD_BYTES = 16;

        final StateCapture state;
        final List<KeySpan> covered = new ArrayList<>();
        final List<VersionedRow> rows = new ArrayList<>();
        long bytes;

        RangeCollector(StateCapture state) {
            this.state = state;
        }

        void add(KeySpan span, boolean isDescending, int rowsMax) {
            List<byte[]> keys = new ArrayList<>();
            boolean isWhole = state.visitWhile(span, isDescending, (row, version) -> {
                keys.add(row.key());
                rows.add(new VersionedRow(row, version));
                bytes += (long) OVERHEAD_BYTES + row.key().length + row.value().length;
                if (IndexedRows.isEntry(row)) {
                    add(KeySpan.of(IndexedRows.rowKeyOf(row, RowKeys.prefixIn(row.key()))), false, 1);
                }
                return keys.size() < rowsMax && bytes < BYTES_MAX;
            });
            if (isWhole) {
                covered.add(span);
            } else if (isDescending) {
                covered.add(span.atLeast(keys.getLast()));
            } else {
                covered.add(span.before(KeySpan.of(keys.getLast()).to()));
            }
        }
    }

    public byte[] encode() {
        return QueryFields.encode(out -> {
            settings.writeTo(out);
            out.writeLong(version);
            out.writeInt(covered.size());
            for (KeySpan span : covered) {
                QueryFields.writeSpan(out, span);
            }
            out.writeInt(rows.size());
            for (VersionedRow each : rows) {
                QueryFields.writeKey(out, each.row.key());
                QueryFields.writeValue(out, each.row.value());
                out.writeLong(each.version);
            }
        });
    }

    /** Decodes an answer, or throws an {@link IllegalArgumentException}. */
    public static RowsAnswer decode(byte[] answer) {
        return QueryFields.decode(
                answer,
                in -> new RowsAnswer(
                        TableSettings.readFrom(in),
                        in.getLong(),
                        QueryFields.readList(in, answer.length, QueryFields::readSpan),
                        QueryFields.readList(in, answer.length, RowsAnswer::readRow)));
    }

    private static VersionedRow readRow(ByteBuffer in) {
        return new VersionedRow(new StoredRow(QueryFields.readKey(in), QueryFields.readValue(in)), in.getLong());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.remote;

import io.paxos.internal.tables.state.MemberBudgets;
import io.paxos.internal.tables.state.TableSize;
import io.paxos.internal.tables.state.TableUsage;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The use of the quota.
 *
 * @param changeVersion rises with each write to a table
 * @param sizes those of the tables in the query
 */
public record UsageAnswer(TableSettings settings, TableUsage usage, long changeVersion, List<TableSize> sizes) {
    public byte[] encode() {
        return QueryFields.encode(out -> {
            settings.writeTo(out);
            out.writeLong(usage.bytes());
            out.writeLong(usage.requestBytes());
            out.writeInt(usage.budgets().bytesByNode().size());
            for (Map.Entry<Integer, Long> budget : usage.budgets().bytesByNode().entrySet()) {
                out.writeInt(budget.getKey());
                out.writeLong(budget.getValue());
            }
            out.writeLong(changeVersion);
            out.writeInt(sizes.size());
            for (TableSize size : sizes) {
                out.writeLong(size.rows());
                out.writeLong(size.bytes());
            }
        });
    }

    /** Decodes an answer, or throws an {@link IllegalArgumentException}. */
    public static UsageAnswer decode(byte[] answer) {
        return QueryFields.decode(
                answer,
                in -> new UsageAnswer(
                        TableSettings.readFrom(in),
                        new TableUsage(in.getLong(), in.getLong(), 0, readBudgets(in)),
                        in.getLong(),
                        QueryFields.readList(
                                in, TableQuery.ITEMS_MAX, _ -> new TableSize(in.getLong(), in.getLong()))));
    }

    private static MemberBudgets readBudgets(ByteBuffer in) {
        SortedMap<Integer, Long> budgets = new TreeMap<>();
        QueryFields.readList(in, in.remaining(), _ -> Map.entry(in.getInt(), in.getLong()))
                .forEach(budget -> budgets.put(budget.getKey(), budget.getValue()));
        return new MemberBudgets(Collections.unmodifiableSortedMap(budgets));
    }
}

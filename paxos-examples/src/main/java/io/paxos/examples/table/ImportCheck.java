// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.json.JsonSlice;
import io.paxos.internal.store.RowHash;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.catalog.IndexedRows;
import io.paxos.internal.tables.catalog.StoredIndex;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks all lines of an import before anything is written. Each fault is an {@link IllegalArgumentException} that
 * names its line. It keeps only a hash of each key and of each unique value.
 */
final class ImportCheck {
    /** The rows of one update. The members apply no other command meanwhile. */
    static final int PAGE_ROWS = 400;

    private final RowSpool spool;
    private final Map<Long, Integer> lineByHash = new HashMap<>();

    /** The lines that take a unique value from another row of the import, so that they must follow it. */
    final BitSet late = new BitSet();

    /** For each late line, the lines of the rows that hold its unique values. */
    private final SortedMap<Integer, List<Integer>> holders = new TreeMap<>();

    ImportCheck(RowSpool spool) {
        this.spool = spool;
    }

    /** Reads all lines into the spool. Returns the table, which is new if the existing one is absent. */
    KnownTable read(InputLines lines, String name, Optional<KnownTable> existing, boolean checksSchema, PrintWriter err)
            throws IOException {
        var progress = new RowProgress(err, "checked");
        KnownTable table = existing.orElse(null);
        try {
            for (String line = lines.next(); line != null; line = lines.next()) {
                JsonSlice json = JsonTexts.parse(line);
                KnownTable described =
                        spool.count() == 0 ? RowLines.parseSchema(json, name).orElse(null) : null;
                table = table != null ? table : described;
                if (table == null) {
                    break;
                }
                if (described == null) {
                    var rows = new RowLines(table);
                    Write row = rows.parse(json, checksSchema);
                    add(table, new RowSpool.NumberedRow(lines.number(), row, rows.parseCondition(json)));
                    progress.add(1);
                }
            }
        } catch (IllegalArgumentException bad) {
            throw refusal(lines.number(), String.valueOf(bad.getMessage()));
        }
        if (table == null) {
            throw new IllegalArgumentException("there is no table " + name
                    + "; to create it, import the output of 'table export --schema', or let the service write a row");
        }
        return table;
    }

    private void add(KnownTable table, RowSpool.NumberedRow each) throws IOException {
        Integer sameKey = lineByHash.put(hashOf(each.row().key()), each.line());
        checkArgument(sameKey == null, "line " + sameKey + " has the same key");
        uniqueSpansOf(table, each).forEach((index, span) -> {
            Integer sameValues = lineByHash.put(hashOf(span.from()), each.line());
            if (sameValues != null) {
                String described = table.catalog().describe(index.definition());
                throw new IllegalArgumentException("line " + sameValues + " has the same values in " + described);
            }
        });
        spool.add(each);
    }

    private static long hashOf(byte[] key) {
        return new RowHash().add(key).value();
    }

    private static Map<StoredIndex, KeySpan> uniqueSpansOf(KnownTable table, RowSpool.NumberedRow each) {
        byte[] value = each.row().value();
        return value == null ? Map.of() : table.uniqueSpansOf(value);
    }

    /** Compares the unique values with those of the stored rows. */
    void compare(KnownTable table, RowSource state, PrintWriter err) throws IOException {
        if (table.indexes().stream().noneMatch(index -> index.definition().isUnique())) {
            return;
        }
        var progress = new RowProgress(err, "compared");
        spool.forEachPage(PAGE_ROWS, _ -> true, page -> {
            page.forEach(each -> uniqueSpansOf(table, each).values().forEach(state::expect));
            page.forEach(each -> uniqueSpansOf(table, each)
                    .forEach((index, span) ->
                            compare(table, each, index, state.scan(span, false).next())));
            progress.add(page.size());
        });
        requireHoldersFirst();
    }

    /** A row must give up its unique value in the update that takes it, or in an earlier one. */
    private void requireHoldersFirst() {
        int[] lines = late.stream().toArray();
        holders.forEach((line, others) -> {
            int page = Arrays.binarySearch(lines, line) / PAGE_ROWS;
            for (int other : others) {
                if (Arrays.binarySearch(lines, other) / PAGE_ROWS > page) {
                    throw refusal(line, "it takes a unique value from line " + other + "; move that line before it");
                }
            }
        });
    }

    private void compare(KnownTable table, RowSpool.NumberedRow each, StoredIndex index, @Nullable StoredRow entry) {
        byte[] holder = entry == null ? each.row().key() : IndexedRows.rowKeyOf(entry, table.prefix());
        if (Arrays.equals(holder, each.row().key())) {
            return;
        }
        Integer holderLine = lineByHash.get(hashOf(holder));
        if (holderLine == null && !each.condition().isEmpty()) {
            return; // The write names and skips it, like a row that was changed again.
        }
        if (holderLine == null) {
            throw refusal(
                    each.line(),
                    table.describe(holder) + " has the same values in "
                            + table.catalog().describe(index.definition()) + "; change or delete that row first");
        }
        late.set(each.line());
        holders.computeIfAbsent(each.line(), _ -> new ArrayList<>()).add(holderLine);
    }

    private static IllegalArgumentException refusal(int line, String reason) {
        return new IllegalArgumentException("line " + line + ": " + reason + ". Nothing was written");
    }
}

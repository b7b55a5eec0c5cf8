// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.tables.catalog.Catalog;
import io.paxos.internal.tables.catalog.CatalogCodec;
import io.paxos.internal.tables.catalog.IndexDefinition;
import io.paxos.internal.tables.catalog.IndexDefinition.Values;
import io.paxos.internal.tables.catalog.IndexedRows;
import io.paxos.internal.tables.catalog.StoredIndex;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.StoredRow;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks each state that the log of an {@link IndexRun} passes. It reads the rows without the library's parser. */
final class IndexInvariants {
    static final byte[] PREFIX = RowKeys.prefixOf(IndexRun.NAME);
    static final byte[] MIGRATION = CatalogKeys.migrationOf(PREFIX, IndexRun.MIGRATION.getBytes(UTF_8));

    private static final Pattern FIELD = Pattern.compile("\"([\\w@]+)\":(\"[^\"]*\"|[^,}]+)");

    private final boolean keepsIndexes;
    private List<IndexDefinition> maintained = List.of();

    /** The number of states with a complete index on several rows. */
    int indexedStates;

    /** @param keepsIndexes whether no caller drops an index, or converts its field */
    IndexInvariants(boolean keepsIndexes) {
        this.keepsIndexes = keepsIndexes;
    }

    /** Throws an {@link AssertionError} for a violation. */
    void check(StateCapture state) {
        byte[] stored = state.get(CatalogKeys.catalogOf(PREFIX));
        Catalog catalog = stored == null ? Catalog.empty(IndexRun.NAME) : CatalogCodec.decode(stored);
        if (catalog.isDropping()) {
            return;
        }
        List<StoredRow> rows = allOf(state, PREFIX);
        assertTrue(rows.isEmpty() || state.get(RowKeys.declarationOf(PREFIX)) != null, "a row has outlasted its table");
        boolean isMigrated = Arrays.equals(state.get(MIGRATION), new byte[] {1});
        rows.forEach(row -> checkRow(fieldsOf(row), isMigrated));
        int entries = 0;
        for (StoredIndex index : catalog.indexes()) {
            List<StoredRow> own = allOf(state, CatalogKeys.entriesOf(PREFIX, index.id()));
            entries += own.size();
            if (index.isMaintained()) {
                checkIndex(index, own, state, rows.size());
            }
        }
        assertEquals(entries, allOf(state, CatalogKeys.entriesOf(PREFIX)).size(), "entries have outlasted their index");
        List<IndexDefinition> now = catalog.indexes().stream()
                .filter(StoredIndex::isMaintained)
                .map(StoredIndex::definition)
                .toList();
        assertTrue(!keepsIndexes || now.containsAll(maintained), "an index was dropped without a request");
        maintained = now;
    }

    private static void checkRow(Map<String, String> row, boolean isMigrated) {
        BigDecimal cents = row.containsKey("cents@2")
                ? new BigDecimal(row.get("cents@2")).movePointRight(2)
                : new BigDecimal(row.get("cents"));
        assertEquals(0, cents.compareTo(new BigDecimal(row.get("proof"))), () -> "an amount has changed: " + row);
        int visits = Integer.parseInt(row.get("visits"));
        boolean isDue = isMigrated && row.get("late").equals("false");
        assertTrue(visits == 1 || (visits == 0 && !isDue), () -> "the migration has not run once: " + row);
    }

    private void checkIndex(StoredIndex index, List<StoredRow> entries, StateCapture state, int rows) {
        Set<String> keys = new TreeSet<>();
        Set<String> emails = new TreeSet<>();
        for (StoredRow entry : entries) {
            byte[] key = IndexedRows.rowKeyOf(entry, PREFIX);
            byte[] value = state.get(key);
            assertNotNull(value, "an entry has no row");
            assertTrue(keys.add(HexFormat.of().formatHex(key)), "a row has two entries");
            byte[] values =
                    Arrays.copyOfRange(entry.key(), CatalogKeys.INDEX_PREFIX_BYTES, entry.key().length - Integer.BYTES);
            assertArrayEquals(
                    index.definition().findValues(value).map(Values::bytes).orElse(null), values, "an entry is stale");
            String email = fieldsOf(new StoredRow(key, value)).get("email");
            assertTrue(
                    !index.definition().isUnique() || email.equals("null") || emails.add(email),
                    "a unique value occurs twice");
        }
        if (index.state() == StoredIndex.State.READY) {
            assertEquals(rows, entries.size(), "a complete index lacks a row");
            indexedStates += rows > 1 ? 1 : 0;
        }
    }

    private static Map<String, String> fieldsOf(StoredRow row) {
        Map<String, String> fields = new TreeMap<>();
        for (Matcher field = FIELD.matcher(new String(row.value(), UTF_8)); field.find(); ) {
            fields.put(field.group(1), field.group(2));
        }
        return fields;
    }

    private static List<StoredRow> allOf(StateCapture state, byte[] prefix) {
        List<StoredRow> rows = new ArrayList<>();
        KeySpan all = KeySpan.startingWith(prefix);
        for (StoredRow row = state.first(all, false); row != null; row = state.first(all.after(row.key()), false)) {
            rows.add(row);
        }
        return rows;
    }
}

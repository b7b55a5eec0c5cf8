// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.Metric;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.facade.node.ScopedMetric;
import io.paxos.internal.tables.catalog.CatalogCodec;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.MemberBudgets;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.TableSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The metrics of the quota and of each table. They come from the state, without the application. Thread-safe. */
final class TableMetrics {
    /** Bounds the number of series. */
    private static final int TABLES_MAX = 256;

    /** Follows the first name of a table in its declaration. */
    private static final String BEFORE_KEY = " with the key ";

    private final TableReplica replica;
    private final List<Metric> ofQuota;

    // Guarded by this object's monitor.
    private Map<String, List<String>> firstNamesByTag = Map.of();
    private List<Metric> metrics;
    private long listedVersion = -1;

    TableMetrics(TableReplica replica, LongSupplier refusals) {
        this.replica = replica;
        this.ofQuota = ScopedMetric.export(List.of(
                ScopedMetric.bytes("paxos.quota.used", "Size of all rows, queue items and stored requests", () ->
                        (double) replica.usage().bytes()),
                ScopedMetric.bytes("paxos.quota.requests", "Size of the stored requests", () ->
                        (double) replica.usage().requestBytes()),
                ScopedMetric.bytes("paxos.quota.limit", "The quota of the tables", () -> quotaBytesOf(replica)),
                ScopedMetric.counter("paxos.quota.refusals", "Updates of this node that the quota has refused", () ->
                        (double) refusals.getAsLong())));
        this.metrics = ofQuota;
    }

    private static double quotaBytesOf(TableReplica replica) {
        long bytes = replica.usage().budgets().quotaBytes();
        return bytes == MemberBudgets.UNLIMITED ? Double.NaN : (double) bytes;
    }

    /** Returns the same list while the tables and their names stay the same. */
    synchronized List<Metric> all() {
        long version = replica.changeVersion();
        if (version != listedVersion) {
            listedVersion = version;
            StateCapture state = replica.capture();
            Map<String, List<String>> current = tablesIn(state);
            replica.discard(state);
            if (!current.equals(firstNamesByTag)) {
                firstNamesByTag = current;
                List<Metric> all = new ArrayList<>(ofQuota);
                current.forEach((tag, firstNames) -> all.addAll(gaugesOf(tag, firstNames)));
                metrics = List.copyOf(all);
            }
        }
        return metrics;
    }

    /** Names that differ only in invisible characters share a tag, because a scrape must not repeat a series. */
    private static Map<String, List<String>> tablesIn(StateCapture state) {
        Map<String, List<String>> tables = new TreeMap<>();
        KeySpan all = RowKeys.allDeclarations();
        StoredRow row = state.first(all, false);
        for (int count = 0; row != null && count < TABLES_MAX; count++) {
            String declaration = new String(row.value(), UTF_8);
            int end = declaration.lastIndexOf(BEFORE_KEY);
            if (end > 0) {
                String firstName = declaration.substring(0, end);
                tables.computeIfAbsent(PlainText.oneLine(presentNameOf(firstName, state)), _ -> new ArrayList<>())
                        .add(firstName);
            }
            row = state.first(all.after(row.key()), false);
        }
        return tables;
    }

    private static String presentNameOf(String firstName, StateCapture state) {
        byte[] catalog = state.get(CatalogKeys.catalogOf(RowKeys.prefixOf(firstName)));
        try {
            return catalog == null ? firstName : CatalogCodec.decode(catalog).name();
        } catch (IllegalArgumentException ofNewerLibrary) {
            return firstName;
        }
    }

    private List<Metric> gaugesOf(String tag, List<String> firstNames) {
        List<byte[]> prefixes = firstNames.stream().map(RowKeys::prefixOf).toList();
        return Stream.of(
                        ScopedMetric.gauge("paxos.table.rows", "Rows of a table", sumOf(prefixes, TableSize::rows)),
                        ScopedMetric.bytes(
                                "paxos.table.size",
                                "Size of a table's rows and index entries",
                                sumOf(prefixes, TableSize::bytes)))
                .map(metric -> metric.withTag("table", tag).metric())
                .toList();
    }

    private DoubleSupplier sumOf(List<byte[]> prefixes, ToLongFunction<TableSize> part) {
        return () ->
                (double) prefixes.stream().map(replica::sizeOf).mapToLong(part).sum();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static io.paxos.transport.netty.admin.StatusPage.escape;

import io.paxos.Metric;
import io.paxos.transport.netty.internal.report.InfoFields;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Writes the status page's section on tables from the metrics of a node. So it shows names and counts, but no row. */
record TablesSection(List<Metric> metrics) {
    private static final int KIB = 1_024;
    private static final int MIB = 1_024 * KIB;

    /** Returns nothing for a node without tables. */
    String html() {
        double usedBytes = valueOf("paxos.quota.used");
        return Double.isNaN(usedBytes) ? "" : StatusPage.section("full", "Tables", quota(usedBytes) + sizes());
    }

    private String quota(double usedBytes) {
        double quotaBytes = valueOf("paxos.quota.limit");
        String share = Double.isNaN(quotaBytes)
                ? ""
                : String.format(Locale.ROOT, " of %s (%d %%)", size(quotaBytes), (long) (100 * usedBytes / quotaBytes));
        return "<dl><dt>Use of the quota<dd>" + size(usedBytes) + share
                + "<dt>Stored requests<dd>" + size(valueOf("paxos.quota.requests"))
                + "<dt>Updates of this node that the quota has refused<dd>" + count(valueOf("paxos.quota.refusals"))
                + "</dl>";
    }

    private String sizes() {
        StringBuilder lines = new StringBuilder();
        Map<String, Double> rows = valuesOf("paxos.table.rows", "table");
        valuesOf("paxos.table.size", "table")
                .forEach(
                        (name, bytes) -> lines.append(line(name, "table", count(rows.getOrDefault(name, 0.0)), bytes)));
        valuesOf("paxos.queue.size", "queue")
                .forEach((name, bytes) -> lines.append(line(name, "queue", InfoFields.ABSENT, bytes)));
        return lines.isEmpty()
                ? ""
                : "<div class=scroll><table><tr><th>Name<th>Kind<th class=number>Rows<th class=number>Size\n" + lines
                        + "</table></div>";
    }

    private static String line(String name, String kind, String rows, double bytes) {
        return "<tr><th scope=row>%s<td>%s<td class=number>%s<td class=number>%s\n"
                .formatted(escape(name), kind, rows, size(bytes));
    }

    private double valueOf(String name) {
        return metrics.stream()
                .filter(metric -> metric.name().equals(name))
                .mapToDouble(Metric::value)
                .findFirst()
                .orElse(Double.NaN);
    }

    private Map<String, Double> valuesOf(String name, String tag) {
        Map<String, Double> values = new TreeMap<>();
        metrics.stream()
                .filter(metric -> metric.name().equals(name))
                .forEach(metric -> values.put(metric.tags().getOrDefault(tag, ""), metric.value()));
        return values;
    }

    private static String count(double value) {
        return String.format(Locale.ROOT, "%,.0f", value);
    }

    private static String size(double bytes) {
        return bytes < MIB
                ? String.format(Locale.ROOT, "%,.1f KiB", bytes / KIB)
                : String.format(Locale.ROOT, "%,.1f MiB", bytes / MIB);
    }
}

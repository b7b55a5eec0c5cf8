// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import java.util.ArrayList;
import java.util.List;

/**
 * The performance of a simulated cluster, in virtual time. A figure without data is {@link Double#NaN}.
 *
 * @param consensusLatencyMillisP50 the median time from request to answer, for successful operations
 * @param consensusLatencyMillisP99 the 99th percentile of that time
 * @param proposalRejectionRate {@code Rejected} messages sent per {@code Prepare} or {@code Accept} delivered; above 0
 *     if candidates competed
 * @param throughputPerSecond successful operations per second
 * @param availabilityPercent the share of {@value FigureCounters#WINDOW_MILLIS} ms windows in which the cluster was
 *     available. Only windows with operations in progress count. A window is unavailable if no operation succeeded in
 *     it, and at least one failed or waited for the whole window
 */
public record Figures(
        double consensusLatencyMillisP50,
        double consensusLatencyMillisP99,
        double proposalRejectionRate,
        double throughputPerSecond,
        double availabilityPercent) {

    /**
     * One figure as a table row.
     *
     * @param name includes the unit
     * @param value {@code -} without data
     * @param meaning a short explanation
     */
    public record Row(String name, String value, String meaning) {}

    /** Returns all figures as table rows. */
    public List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        rows.add(new Row(
                "consensus_latency_ms p50",
                format(consensusLatencyMillisP50, 3),
                "median time from request to answer"));
        rows.add(new Row(
                "consensus_latency_ms p99", format(consensusLatencyMillisP99, 3), "99th percentile of that time"));
        rows.add(new Row(
                "proposal_rejection_rate",
                format(proposalRejectionRate, 4),
                "refusals per prepare or accept received"));
        rows.add(new Row("throughput_rps", format(throughputPerSecond, 1), "operations done per virtual second"));
        rows.add(new Row(
                "availability_pct",
                format(availabilityPercent, 2),
                "share of 100 ms windows in which clients were served"));
        return rows;
    }

    /** Formats a value with the given number of decimals, independently of the locale. */
    static String format(double value, int decimals) {
        if (Double.isNaN(value)) {
            return "-";
        }
        long scale = Math.round(Math.pow(10, decimals));
        long scaled = Math.round(value * scale);
        String fraction = Long.toString(scale + Math.abs(scaled) % scale).substring(1);
        return Math.abs(scaled) / scale + (decimals == 0 ? "" : "." + fraction);
    }
}

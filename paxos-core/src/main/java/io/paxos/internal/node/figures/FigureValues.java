// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.figures;

/**
 * The performance figures of one period. A figure without data is {@link Double#NaN}.
 *
 * @param consensusLatencyMillisP50 the median time from request to answer, for successful operations
 * @param consensusLatencyMillisP99 the 99th percentile of that time
 * @param proposalRejectionRate rejections per proposal
 * @param throughputPerSecond successful operations per second
 * @param availabilityPercent the share of time windows that {@link FigureWindows} counts as available
 */
public record FigureValues(
        double consensusLatencyMillisP50,
        double consensusLatencyMillisP99,
        double proposalRejectionRate,
        double throughputPerSecond,
        double availabilityPercent) {}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import java.util.List;

/**
 * The results of one minute of a soak test.
 *
 * @param minute counts from 1
 * @param perSecond the throughput
 * @param p50Micros the median latency
 * @param p99Micros the 99th percentile of the latency
 * @param failures the number of failed operations
 * @param leader the leader's index
 * @param heapBytes each node's heap in use after a full garbage collection
 * @param residentBytes each node's resident memory
 */
public record SoakMinute(
        int minute,
        double perSecond,
        double p50Micros,
        double p99Micros,
        long failures,
        int leader,
        List<Double> heapBytes,
        List<Double> residentBytes) {}

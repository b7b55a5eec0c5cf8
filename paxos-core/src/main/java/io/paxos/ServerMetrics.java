// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.List;

/** The metrics of a {@link PaxosServer}. Use them to connect a monitoring system. Thread-safe. */
public interface ServerMetrics {
    /** Returns all gauges and counters. The list changes with the members, the replicas and the holds. */
    List<Metric> all();

    /** Returns latency, rejection rate, throughput and availability of this server's commands in the last minute. */
    List<Metric> figures();
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation;

/**
 * The counters and times of one run, in virtual time.
 *
 * @param virtualMillis the duration of the run
 * @param operations submitted operations
 * @param answered operations with a result
 * @param refused operations that certainly had no effect
 * @param unknown operations with an unknown outcome
 * @param latencyMicrosP50 the median latency of answered operations
 * @param latencyMicrosP99 the 99th percentile of that latency
 * @param slots slots applied at the end
 * @param elections changes of a node's view of the leader, summed over all nodes
 * @param recoveryMillis the time from the end of the faults until a new operation was answered; -1 if none was
 * @param snapshotsInstalled snapshots installed from other members
 * @param transfersGoneOnWith snapshot transfers that resumed after a restart
 * @param transfersTooLate snapshots refused because the receiver had already caught up
 */
public record SimulationMetrics(
        long virtualMillis,
        long operations,
        long answered,
        long refused,
        long unknown,
        long latencyMicrosP50,
        long latencyMicrosP99,
        long slots,
        long elections,
        long recoveryMillis,
        long snapshotsInstalled,
        long transfersGoneOnWith,
        long transfersTooLate) {}

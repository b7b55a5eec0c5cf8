// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

/** Receives the workers' reports for the next iteration of the core. Reports of one worker must stay in order. */
@FunctionalInterface
public interface ReportInbox {

    /** Queues a report, and requests an iteration. */
    void put(DriverInput report);

    /** Queues a report for which a caller waits. The owner may run the iteration on the calling thread. */
    default void putAndRun(DriverInput report) {
        put(report);
    }

    /** Queues a report that can wait for an iteration with another cause. */
    default void putWithoutWakeup(DriverInput report) {
        put(report);
    }
}

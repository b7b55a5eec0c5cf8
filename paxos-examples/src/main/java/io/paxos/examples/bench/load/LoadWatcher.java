// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

/** Receives the progress of a load, on the load's thread or on the thread that reads a node's output. */
public interface LoadWatcher {

    /** Marks the start of the measurement. */
    default void onMeasurementStart() {}

    /** Reports progress a few times per second. */
    void onProgress(long operations, long nanos);

    /** Marks the end of the measurement. Operations may still be in flight. */
    default void onMeasurementEnd() {}
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.message.Message;

/** One node's part of the limits that hold for several nodes together. Thread-safe. No method blocks. */
public interface SharedLimits {
    /** Refuses nothing, and delays no write. */
    SharedLimits NONE = new SharedLimits() {};

    /** One write of a node's state, from its request to its end. */
    interface WritePermit {
        /** Callers repeat {@link #tryBegin} at this interval, because other writes can stall without an event. */
        long POLL_MILLIS = 100;

        /** Returns true if the write begins now. */
        boolean tryBegin();

        /** Reports that the write makes progress. */
        default void onStep() {}

        /** Ends the request. The caller must do this even if the write never began. */
        default void release() {}
    }

    /** Counts the node's queues, until it {@linkplain #leave leaves}. */
    default void join(NodeLoad load) {}

    default void leave() {}

    /** Returns the number of nodes that have joined. */
    default int nodes() {
        return 1;
    }

    /** Takes a replica's agreed release, and returns the highest one that a replica of this process has had. */
    default int shareAgreedRelease(int release) {
        return release;
    }

    default boolean refusesCommands() {
        return false;
    }

    /** Returns whether the node must drop this received message. */
    default boolean refuses(Message message) {
        return false;
    }

    /**
     * Joins the queue of writes.
     *
     * @param onTurn runs on any thread when another attempt to begin may succeed. It must only wake the caller
     */
    default WritePermit requestWrite(StateWrite kind, Runnable onTurn) {
        return () -> true;
    }

    /** Returns whether the node may build a second state during a transfer. Each needs a thread and memory. */
    default boolean tryBeginPreparation() {
        return true;
    }

    /** Returns the permit of a successful {@link #tryBeginPreparation}. Any thread may call this. */
    default void endPreparation() {}

    /** Returns the logs with which the node shares its volume. The node asks once. */
    default VolumeShare.Usage volumeUsage() {
        return new VolumeShare.Usage();
    }

    /** Returns whether a start, an end or a new leader may be logged as information, and counts that line. */
    default boolean tryLogRoutine() {
        return true;
    }
}

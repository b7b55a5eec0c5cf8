// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.NodeStatus;
import io.paxos.StateMachine;

/**
 * Receives the measurements of a node, once per batch. Register it with {@code PaxosNode.observe}.
 *
 * <p>The node's own threads call the methods, several at a time. They must be thread-safe and must not block. If one
 * throws, the node logs a warning and removes the observer.
 */
public interface NodeTimings {

    /**
     * Reports a forced write (fsync) of the log, with the size of the values in it. If groups share a force, one of
     * them reports it, with the size of all their records.
     */
    default void forced(long nanos, long bytes) {}

    /** Reports the time from the proposal of a slot until it and all earlier slots are chosen. Leader only. */
    default void chosen(long nanos, int commands) {}

    /** Reports the time to apply up to 64 slots. {@code commands} counts the calls of {@link StateMachine#apply}. */
    default void applied(long nanos, int commands) {}

    /** Reports the time to write and verify a snapshot. */
    default void snapshotWritten(long nanos, long bytes) {}

    /** Reports the time from submission to success, for commands that reached this node together. */
    default void answered(long nanos, int commands) {}

    /** Reports the totals whenever the node refreshes its {@link NodeStatus}. A node that hangs reports nothing. */
    default void sampled(NodeCounts counts) {}
}

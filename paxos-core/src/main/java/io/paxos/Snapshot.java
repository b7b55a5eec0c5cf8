// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.io.DataOutput;
import java.io.IOException;

/**
 * The state of a state machine at one slot, as {@link StateMachine#snapshot} captured it.
 *
 * <p>The node calls {@link #writeTo} at most once, on its snapshot thread, while {@code apply} continues. Later
 * commands must not change the captured state. Use a copy, or a copy-on-write structure if a copy is too expensive.
 * A capture that holds a resource, such as a database transaction, frees it in {@link #releaseCapture}. Right after a
 * restore, the restoring thread writes one capture of a state without a digest, to compare its bytes.
 */
@FunctionalInterface
public interface Snapshot {

    /**
     * Writes the whole state, so that {@link StateMachine#restore} can read it on any member. The library adds lengths
     * and checksums. {@link SnapshotStreams} turns the output into a stream.
     *
     * <p>After any exception, the node logs it, discards the snapshot, keeps its log and continues. Only an
     * {@link OutOfMemoryError} stops the node.
     *
     * @throws IOException if the output fails
     */
    void writeTo(DataOutput out) throws IOException;

    /**
     * Frees the resources of this capture. The default does nothing.
     *
     * <p>The node calls this method exactly once, on its snapshot thread or apply thread. The call follows
     * {@link #writeTo}, even if that throws. The node skips {@code writeTo} if it stops or cannot create the file. It
     * logs an exception of this method and continues.
     */
    default void releaseCapture() {}
}

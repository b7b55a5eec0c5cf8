// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.protocol.Effects.Envelope;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds messages that wait for the disk, and releases them in order. A <em>step</em> is the protocol's handling of one
 * event. Its messages are released when the writes of that step <em>and of all earlier steps</em> are forced.
 *
 * <p>This also holds for a step that writes nothing. Suppose B receives {@code Prepare(7)} from A and queues the write
 * of its promise. A duplicate prepare needs no write. If B answered it at once and crashed, A would count a promise
 * that B has forgotten.
 */
final class ReleaseQueue {

    private final ArrayDeque<Held> held = new ArrayDeque<>(1);
    private long submitted;
    private long forced;

    /** Returns the sequence number of the next write, which holds the records of one step. */
    long nextWrite() {
        return ++submitted;
    }

    /** Holds the messages of a step until all writes submitted so far are forced. */
    void hold(List<Envelope> messages) {
        held.addLast(new Held(submitted, messages));
    }

    /**
     * Records that all writes up to this one are forced. A late or duplicate report changes nothing.
     *
     * @throws IllegalStateException if the write was never submitted
     */
    void forced(long writeSequence) {
        if (writeSequence > submitted) {
            throw new IllegalStateException(
                    "write " + writeSequence + " was reported forced, but only " + submitted + " were submitted");
        }
        forced = Math.max(forced, writeSequence);
    }

    /** Removes and returns the oldest step's messages if they may be sent. Otherwise returns null. */
    @Nullable
    List<Envelope> poll() {
        Held first = held.peekFirst();
        if (first == null || first.writeSequence > forced) {
            return null;
        }
        held.removeFirst();
        return first.messages;
    }

    /** @param writeSequence the sequence number of the last write that the messages wait for */
    private record Held(long writeSequence, List<Envelope> messages) {}
}

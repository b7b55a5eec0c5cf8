// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Queues the frames of one {@link FramePriority}, and limits how many of their bytes are in the channel. Urgent frames
 * bypass this queue, but cannot overtake bytes that are already in the channel. The limit thus bounds the delay of
 * urgent frames on a slow link. Belongs to the event loop.
 */
final class SendQueue {

    private final int inSocketBytesMax;
    private final ArrayDeque<OutboundLink.Outgoing> waiting = new ArrayDeque<>();
    private long inSocketBytes;
    private long waitingBytes;

    /** @param inSocketBytesMax limit of unwritten bytes in the channel; a single frame may exceed it */
    SendQueue(int inSocketBytesMax) {
        this.inSocketBytesMax = inSocketBytesMax;
    }

    /**
     * Returns true if the caller may write the frame immediately, or else queues the frame and returns false. After a
     * write, the caller must call {@link #onWriteFinished}.
     */
    boolean passOrQueue(OutboundLink.Outgoing frame) {
        if (waiting.isEmpty() && hasCapacityFor(frame)) {
            inSocketBytes += frame.bytes();
            return true;
        }
        add(frame);
        return false;
    }

    void add(OutboundLink.Outgoing frame) {
        waiting.add(frame);
        waitingBytes += frame.bytes();
    }

    /** Returns the size of the frames that are not in the channel yet. */
    long waitingBytes() {
        return waitingBytes;
    }

    private boolean hasCapacityFor(OutboundLink.Outgoing frame) {
        return inSocketBytes == 0 || inSocketBytes + frame.bytes() <= inSocketBytesMax;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /**
     * Removes and returns the frames that fit into the channel. The caller must call {@link #onWriteFinished} for each.
     */
    List<OutboundLink.Outgoing> takeWritable() {
        List<OutboundLink.Outgoing> frames = new ArrayList<>();
        for (OutboundLink.Outgoing first = waiting.peek();
                first != null && hasCapacityFor(first);
                first = waiting.peek()) {
            waiting.remove();
            waitingBytes -= first.bytes();
            inSocketBytes += first.bytes();
            frames.add(first);
        }
        return frames;
    }

    /** Records that a write of this many bytes has completed or failed. */
    void onWriteFinished(int bytes) {
        inSocketBytes -= bytes;
    }

    /** Removes and returns all queued frames. */
    List<OutboundLink.Outgoing> takeAll() {
        List<OutboundLink.Outgoing> frames = List.copyOf(waiting);
        waiting.clear();
        waitingBytes = 0;
        return frames;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.transport.netty.internal.member.OutboundLink.Outgoing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes consecutive small frames as bundles, in their order. */
final class FrameBundles {
    /** A heartbeat waits for the end of its bundle, which must be soon even on a slow link. */
    static final int BYTES_MAX = 16 << 10;

    private FrameBundles() {}

    /**
     * Returns the number of frames written. A bundle counts as one.
     *
     * @param bundleBytesMax 0 for a connection without bundles
     */
    static int encode(List<Outgoing> frames, int bundleBytesMax, ByteBuffer out) {
        int count = 0;
        for (int from = 0, to = 1; from < frames.size(); from = to++, count++) {
            Outgoing first = frames.get(from);
            long bytes = first.bytes();
            while (to < frames.size() && bytes + frames.get(to).bytes() <= bundleBytesMax) {
                bytes += frames.get(to++).bytes();
            }
            if (to - from == 1) {
                FrameFormat.encode(first.frame(), first.bytes(), out);
            } else {
                List<MessageFrame> bundled = new ArrayList<>(to - from);
                for (int i = from; i < to; i++) {
                    bundled.add(frames.get(i).frame());
                }
                FrameFormat.encodeBundle(bundled, out);
            }
        }
        return count;
    }
}

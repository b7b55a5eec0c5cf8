// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.paxos.transport.netty.internal.wire.OutgoingFrames;

/**
 * Detects a client that has stopped reading its answers. TCP keepalive cannot do that, because it probes only idle
 * connections. Runs on the event loop.
 */
final class StallDetector {
    private long lastProgress;
    private int stalledSeconds;

    /** Records one periodic check, and returns whether the client has reached the time limit. */
    boolean check(Channel channel, OutgoingFrames frames) {
        // A partly sent buffer also counts as progress, because a slow client may need longer than the time limit for
        // one large buffer.
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        long progress = frames.bytesSent() + (unsent == null ? 0 : unsent.currentProgress());
        boolean stalled = frames.unsentBytes() > 0 && progress == lastProgress;
        lastProgress = progress;
        stalledSeconds = stalled ? stalledSeconds + EndpointLimits.STALL_CHECK_SECONDS : 0;
        return stalledSeconds >= EndpointLimits.STALL_SECONDS_MAX;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.ReadLevel;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OutgoingFramesTest {

    @Test
    void aLargeFrameFollowsOneTimeAlthoughTheTimeKeepsAdvancing() {
        var channel = new EmbeddedChannel();
        var frames = new OutgoingFrames();
        var micros = new AtomicLong();
        var large = new ClientMessage.Reads(
                List.of(new ClientMessage.ReadRequest(1, ReadLevel.LOCAL, 1_000, new byte[300 << 10])));
        frames.sendTimeOf(() -> Math.min(100, micros.incrementAndGet()));

        frames.add(large);
        frames.flush(channel);

        assertEquals(
                ClientCodec.encodedLength(new ClientMessage.Time(1)) + ClientCodec.encodedLength(large),
                frames.bytesSent());
        channel.finishAndReleaseAll();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ResourceLeakDetector;
import io.paxos.cost.Bound;
import io.paxos.cost.Costs;
import io.paxos.cost.ThreadCosts;
import io.paxos.examples.kv.resp.RespDecoder;
import io.paxos.examples.kv.resp.RespLimits;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Limits what the server allocates for a SET or GET of 256 bytes in a pipeline of 16, without the log. The limits are
 * about 1.3 times the values measured on JDK 17.
 */
@Tag("exclusive")
class RespCostTest {

    private static final int BURSTS = 500;
    private static final int BLOCKS_MAX = 40;
    private static final String ALLOCATED = "bytes allocated per command";

    private static final Bound PARSED = new Bound("SET parsed", ALLOCATED, 1_050, "RespDecoder");
    private static final Bound ANSWERED = new Bound(
            "SET parsed, encoded, applied and answered",
            ALLOCATED,
            2_520,
            "RespDecoder, CommandTable, KvConnection, KvCommand, KvStore");
    private static final Bound READ = new Bound(
            "GET parsed, read and answered", ALLOCATED, 375, "RespDecoder, CommandTable, KvConnection, ReadRun");

    private static ResourceLeakDetector.Level level;

    private final byte[] requests = SetBurst.requests();

    /** The leak detector records each use of a buffer, which would dominate the measurement. */
    @BeforeAll
    static void buffersAreNotWatched() {
        level = ResourceLeakDetector.getLevel();
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }

    @AfterAll
    static void buffersAreWatchedAgain() {
        ResourceLeakDetector.setLevel(level);
    }

    private static void hold(Bound bound, Runnable burst) {
        Costs.of(BLOCKS_MAX, costs -> {
            long before = ThreadCosts.allocatedHere();
            for (int i = 0; i < BURSTS; i++) {
                burst.run();
            }
            costs.saw(bound, (double) (ThreadCosts.allocatedHere() - before) / (BURSTS * SetBurst.COMMANDS));
        });
    }

    @Test
    void aSetIsParsed() {
        EmbeddedChannel channel = new EmbeddedChannel(new RespDecoder(() -> RespLimits.DEFAULT, () -> true));
        hold(PARSED, () -> {
            channel.writeInbound(Unpooled.wrappedBuffer(requests));
            assertEquals(SetBurst.COMMANDS, channel.inboundMessages().size());
            channel.inboundMessages().clear();
        });
        var _ = channel.close();
    }

    @Test
    void aSetIsAnswered() {
        EmbeddedChannel channel = SetBurst.server();
        hold(ANSWERED, () -> assertEquals(SetBurst.COMMANDS * "+OK\r\n".length(), exchange(channel, requests)));
        var _ = channel.close();
    }

    @Test
    void aGetIsAnswered() {
        EmbeddedChannel channel = SetBurst.server();
        exchange(channel, requests);
        byte[] reads = SetBurst.reads();
        hold(READ, () -> assertEquals(SetBurst.COMMANDS * ("$256\r\n\r\n".length() + 256), exchange(channel, reads)));
        var _ = channel.close();
    }

    /** Returns the size of the replies. */
    private static int exchange(EmbeddedChannel channel, byte[] burst) {
        channel.writeInbound(Unpooled.wrappedBuffer(burst));
        int replyBytes = 0;
        for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
            replyBytes += out.readableBytes();
            out.release();
        }
        return replyBytes;
    }
}

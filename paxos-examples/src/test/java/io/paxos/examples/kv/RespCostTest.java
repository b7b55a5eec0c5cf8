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
import org.junit.jupiter.api.Test;

/**
 * Limits what the server allocates for a SET of 256 bytes in a pipeline of 16, without the log. The limits are about
 * 1.3 times the values measured on JDK 17.
 */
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
        var unused = channel.close();
    }

    @Test
    void aSetIsAnswered() {
        EmbeddedChannel channel = SetBurst.server();
        hold(ANSWERED, () -> {
            channel.writeInbound(Unpooled.wrappedBuffer(requests));
            int replies = 0;
            for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
                replies += out.readableBytes();
                out.release();
            }
            assertEquals(SetBurst.COMMANDS * "+OK\r\n".length(), replies);
        });
        var unused = channel.close();
    }
}

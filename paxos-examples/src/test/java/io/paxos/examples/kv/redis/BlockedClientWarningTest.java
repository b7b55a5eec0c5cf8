// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BlockedClientWarningTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<String> lines = new ArrayList<>();
    private final BlockedClientWarning warning = new BlockedClientWarning(channel, lines::add);

    @Test
    void onlyAClientThatStaysBlockedIsReportedAndOnlyOnce() {
        channel.freezeTime();
        channel.config().setAutoRead(false);
        assertEquals(0, linesAfter(60), "the client waits for the node");

        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        assertEquals(0, linesAfter(BlockedClientWarning.DELAY_SECONDS - 1));
        warning.reset();
        assertEquals(0, linesAfter(BlockedClientWarning.DELAY_SECONDS - 1), "the client reads slowly");

        assertEquals(1, linesAfter(1));
        assertEquals(1, linesAfter(60));
    }

    private int linesAfter(int seconds) {
        warning.update();
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
        return lines.size();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.netty.channel.embedded.EmbeddedChannel;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.resp.RespReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SplitRetriesTest {

    private static final byte[] OK = RespReply.status("OK");

    private final EmbeddedChannel channel = new EmbeddedChannel() {
        @Override
        public boolean isActive() { // Closing this channel would also cancel its timers.
            return !isDisconnected;
        }
    };
    private final List<String> sent = new ArrayList<>();
    private final Map<String, CompletableFuture<byte[]>> attempts = new HashMap<>();
    private boolean isPaused;
    private boolean isDisconnected;
    private long pauseNanosMax = Long.MAX_VALUE;
    private final SplitRetries retries = new SplitRetries(channel, slot -> isPaused, () -> pauseNanosMax);

    private CompletableFuture<byte[]> write(String name, int slot) {
        return retries.send(slot, true, isAlone -> {
            sent.add(name);
            attempts.put(name, new CompletableFuture<>());
            return attempts.get(name);
        });
    }

    private void end(String name, byte[] reply) {
        attempts.get(name).complete(reply);
        channel.advanceTimeBy(SplitRetries.POLL_MILLIS, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void laterWritesWaitForTheWritesInFlightAndForTheEndOfThePause() {
        CompletableFuture<byte[]> first = write("a", 1);
        var unused = write("b", 1);
        end("a", LogErrors.KEY_MOVED);
        unused = write("c", 1);
        isPaused = true;
        end("b", LogErrors.KEY_MOVED);
        assertEquals(List.of("a", "b"), sent);

        isPaused = false;
        end("b", LogErrors.KEY_MOVED);

        assertEquals(List.of("a", "b", "a", "b", "c"), sent);
        assertFalse(first.isDone());
        end("a", OK);
        assertSame(OK, first.getNow(null));
    }

    @Test
    void writeThatACancelledSplitLetAnotherOvertakeIsNotRepeated() {
        CompletableFuture<byte[]> overtaken = write("a", 1);
        var unused = write("other slot", 2);
        unused = write("b", 1);

        end("b", OK);
        end("other slot", LogErrors.KEY_MOVED);
        end("a", LogErrors.KEY_MOVED);

        assertSame(SplitRetries.OVERTAKEN, overtaken.getNow(null));
        assertEquals(List.of("a", "other slot", "b", "other slot"), sent);
    }

    @Test
    void heldWriteOfAClosedConnectionIsNotRepeated() {
        CompletableFuture<byte[]> reply = write("a", 1);
        isDisconnected = true;

        end("a", LogErrors.KEY_MOVED);

        assertEquals(List.of("a"), sent);
        assertSame(LogErrors.KEY_MOVED, reply.getNow(null));
    }

    @Test
    void pauseThatLastsTooLongEndsWithTheRefusal() {
        isPaused = true;
        pauseNanosMax = 0;
        CompletableFuture<byte[]> reply = write("a", 1);

        end("a", LogErrors.KEY_MOVED);
        end("a", LogErrors.KEY_MOVED);

        assertSame(LogErrors.KEY_MOVED, reply.getNow(null));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.DefaultEventLoop;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.transport.netty.internal.client.ClientLoop;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.InFlightLimiter;
import io.paxos.transport.netty.internal.client.PendingRead;
import io.paxos.transport.netty.internal.client.ReadyWaiter;
import io.paxos.transport.netty.internal.client.route.CallTarget;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Submits calls between and within the tasks of a {@link ClientLoop}. No tick hides a lost wake-up. */
@Tag("slow")
class ClientTaskOrderTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final ClientSettings settings =
            PaxosClient.builder().address("127.0.0.1", 1).toSettings();

    private boolean rejectsTasks;

    private final ClientLoop loop = new ClientLoop(settings, new DefaultEventLoop() {
        @Override
        public void execute(Runnable task) {
            if (rejectsTasks) {
                throw new RejectedExecutionException();
            }
            tasks.add(task);
        }
    });

    @Test
    void callDuringAnIterationCausesAnotherOne() {
        CompletableFuture<?> second = submitExpiredCall().thenCompose(first -> submitExpiredCall());
        runTasks();
        assertTrue(second.isDone());

        CompletableFuture<Void> closed = loop.close(Duration.ZERO);
        runTasks();
        assertTrue(closed.isDone());
    }

    @Test
    void readIsAnsweredAtEachStageOfClosing() {
        CompletableFuture<?> beforeClose = submitRead();
        var _ = loop.close(Duration.ZERO);
        CompletableFuture<?> beforeEnd = submitRead();
        runTasks();
        assertClosed(beforeClose);
        assertClosed(beforeEnd);

        rejectsTasks = true;
        assertClosed(submitRead());
    }

    private static void assertClosed(CompletableFuture<?> read) {
        var thrown = assertThrows(ExecutionException.class, () -> read.get(10, TimeUnit.SECONDS));
        assertEquals("CLOSED: the client is closed", thrown.getCause().getMessage());
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private CompletableFuture<?> submitExpiredCall() {
        var call = new ReadyWaiter(Long.MIN_VALUE, new CompletableFuture<>());
        loop.submit(CallTarget.ONLY_LOG, loop.limiter(CallTarget.ONLY_LOG), call);
        return call.failure();
    }

    private CompletableFuture<?> submitRead() {
        var future = new CompletableFuture<ReadResult<byte[]>>();
        InFlightLimiter limiter = loop.limiter(CallTarget.ONLY_LOG);
        assertTrue(limiter.reserveRead());
        loop.submit(
                CallTarget.ONLY_LOG, limiter, new PendingRead(ReadLevel.LOCAL, new byte[0], Long.MAX_VALUE, future));
        return future;
    }
}

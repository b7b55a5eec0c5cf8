// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.DefaultEventLoop;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.schedules.Schedules;
import io.paxos.transport.netty.internal.client.Call;
import io.paxos.transport.netty.internal.client.ClientLoop;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.InFlightLimiter;
import io.paxos.transport.netty.internal.client.PendingRead;
import io.paxos.transport.netty.internal.client.ReadyWaiter;
import io.paxos.transport.netty.internal.client.route.CallTarget;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Races of callers with a {@link ClientLoop} that has no connections. No tick hides a lost wake-up. */
public enum ClientRaces implements Schedules.SampledRace {
    CALL_DURING_AN_ITERATION_IS_ANSWERED {
        @Override
        public void run() {
            var client = Schedules.atomically(RacingClient::new);
            client.submitExpiredCall();
            client.runAgainst(client::submitExpiredCall);
        }
    },

    CALL_DURING_A_SOCKET_READ_IS_ANSWERED {
        @Override
        public void run() {
            var client = Schedules.atomically(RacingClient::new);
            client.enqueue(client.loop::onReadComplete);
            client.runAgainst(client::submitExpiredCall);
        }
    },

    COMMAND_IS_ANSWERED_DESPITE_CLOSE {
        @Override
        public void run() {
            var client = Schedules.atomically(RacingClient::new);
            client.close();
            client.runAgainst(client::submitCommand);
        }
    },

    READ_IS_ANSWERED_DESPITE_CLOSE {
        @Override
        public void run() {
            var client = Schedules.atomically(RacingClient::new);
            client.submitCommand();
            client.close();
            client.runAgainst(client::submitRead);
        }
    },

    TRANSACTION_STEP_RUNS_DESPITE_CLOSE {
        @Override
        public void run() {
            var client = Schedules.atomically(RacingClient::new);
            var step = new Schedules.Runs();
            client.close();
            // Without a delay, the step is queued in the same way as the start of a transaction.
            client.runAgainst(
                    () -> client.loop.transactions().port(command -> 0).schedule(0, step));
            step.await(1);
        }
    };

    /** The routing, which only the event loop uses, and code whose lazy static fields Lincheck would reset. */
    static final Map<String, List<String>> ATOMIC_METHODS = Map.of(
            "io/paxos/transport/netty/internal/client/route/CallRouter",
            List.of("offer", "flush", "isClosed", "abandon"),
            "io/paxos/transport/netty/internal/client/ClientAccess",
            List.of("denials"),
            "io/paxos/transport/netty/internal/client/PendingRead",
            List.of("failureOf"));

    @Override
    public Object newSample() {
        return new RacingClient();
    }

    /** A client with capacity for one command of one byte, and for one read. */
    private static final class RacingClient {
        private final ClientSettings settings = PaxosClient.builder()
                .address("127.0.0.1", 1)
                .executor(CallbackDispatcher.INLINE)
                .inFlightCommandsMax(1)
                .inFlightBytesMax(1)
                .inFlightReadsMax(1)
                .toSettings();
        final ClientLoop loop = new ClientLoop(settings, new DefaultEventLoop() {
            @Override
            public void execute(Runnable task) {
                enqueue(task);
            }
        });
        private final InFlightLimiter limiter = loop.limiter(CallTarget.ONLY_LOG);
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private final List<CompletableFuture<?>> futures = new ArrayList<>();
        private CompletableFuture<?> closed = new CompletableFuture<>();
        private @Nullable CompletableFuture<?> read;
        private @Nullable CompletableFuture<Outcome> command;
        private boolean hasCallerReturned;

        /** Submits a call that the next iteration answers. */
        void submitExpiredCall() {
            var call = new ReadyWaiter(Long.MIN_VALUE, new CompletableFuture<>());
            submit(call, call.failure());
        }

        void submitCommand() {
            limiter.reserveCommand(1);
            var completion = loop.newCompletion(limiter, 1);
            submit(new Call.Submission(new byte[1], Long.MAX_VALUE, completion), completion.future());
            command = completion.future();
        }

        void submitRead() {
            limiter.reserveRead();
            var future = new CompletableFuture<ReadResult<byte[]>>();
            submit(new PendingRead(ReadLevel.LOCAL, new byte[0], Long.MAX_VALUE, future), future);
            read = future;
        }

        private void submit(Call call, CompletableFuture<?> future) {
            Schedules.atomically(() -> futures.add(future));
            loop.submit(CallTarget.ONLY_LOG, limiter, call);
        }

        void close() {
            closed = loop.close(Duration.ZERO);
            futures.add(closed);
        }

        /** Runs the event loop on this thread, until the caller's thread has returned and no task is left. */
        void runAgainst(Runnable caller) {
            Schedules.start(() -> {
                caller.run();
                onCallerReturned();
            });
            for (Runnable task = awaitTask(); task != null; task = awaitTask()) {
                task.run();
            }
            Schedules.atomically(() -> {
                for (CompletableFuture<?> future : futures) {
                    assertTrue(future.isDone(), "a future never completes");
                    Throwable failure =
                            future.handle((result, thrown) -> thrown).join();
                    assertTrue(failure == null || failure.getMessage().equals("CLOSED: the client is closed"));
                }
                assertTrue(read == null || read.isCompletedExceptionally(), "a read succeeds without a node");
                assertTrue(
                        command == null || command.join() instanceof Outcome.Refused,
                        "an unsent command is not refused");
                assertTrue(limiter.reserveCommand(1) && limiter.reserveRead(), "capacity is lost");
                assertTrue(!limiter.reserveCommand(0) && !limiter.reserveRead(), "capacity is released twice");
                return true;
            });
        }

        /** Rejects tasks from the earliest moment at which the client may shut down its event loop. */
        synchronized void enqueue(Runnable task) {
            if (closed.isDone()) {
                throw new RejectedExecutionException();
            }
            Schedules.atomically(() -> tasks.add(task));
            notifyAll();
        }

        private synchronized void onCallerReturned() {
            hasCallerReturned = true;
            notifyAll();
        }

        private synchronized @Nullable Runnable awaitTask() {
            try {
                while (Schedules.atomically(() -> tasks.isEmpty() && !hasCallerReturned)) {
                    wait();
                }
            } catch (InterruptedException interrupted) {
                throw new AssertionError(interrupted);
            }
            return Schedules.atomically(tasks::poll);
        }
    }
}

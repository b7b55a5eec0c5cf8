// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.paxos.internal.base.log.Loggers;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Creates and stops the named daemon threads of transports, endpoints and clients. */
public final class EventLoops {
    private static final Logger LOG = Loggers.of(EventLoops.class);

    private EventLoops() {}

    public static EventLoopGroup newGroup(int threads, String name, IoHandlerFactory ioHandlers) {
        return new MultiThreadIoEventLoopGroup(threads, daemonThreadFactory(name), ioHandlers);
    }

    public static ThreadFactory daemonThreadFactory(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            int number = count.incrementAndGet();
            Thread thread = new FastThreadLocalThread(task, number == 1 ? name : name + "-" + number);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Creates a pool whose daemon threads end when they are idle. The caller must bound the queued tasks. */
    public static ThreadPoolExecutor daemonPool(String name, int threads, long idleSeconds) {
        ThreadFactory factory = daemonThreadFactory(name);
        var pool = new ThreadPoolExecutor(
                threads, threads, idleSeconds, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Queues a task, or drops it if the executor is shut down. */
    public static void executeUnlessShutDown(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException shutDown) {
            LOG.debug("{} is shut down and dropped a task", executor);
        }
    }

    /** Cancels a timer or task, if there is one, unless it has begun. */
    public static void cancel(java.util.concurrent.@Nullable Future<?> task) {
        if (task != null) {
            task.cancel(false);
        }
    }

    /** Returns whether the caller runs on one of the loops, and therefore must not wait for them. */
    public static boolean isOnLoopOf(EventLoopGroup group) {
        for (EventExecutor loop : group) {
            if (loop.inEventLoop()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Waits until the port of a closed channel is free, while its event loop continues to run.
     *
     * <p>The JDK releases a registered socket only at the selector's next {@code select} call. This method therefore
     * lets the loop schedule an empty task with a short delay, and waits for that task. The loop selects before it runs
     * the task. A task scheduled from the calling thread could already be due on arrival, and run before the select.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the method waits for both futures
    public static void awaitSelect(Channel closedChannel, long secondsMax) {
        EventLoop loop = closedChannel.eventLoop();
        if (!loop.isShuttingDown() && !loop.inEventLoop()) {
            try {
                Future<Future<?>> scheduling = loop.submit(() -> loop.isShuttingDown()
                        ? loop.newSucceededFuture(null)
                        : loop.schedule(() -> {}, 1, TimeUnit.MILLISECONDS));
                if (scheduling.awaitUninterruptibly(secondsMax, TimeUnit.SECONDS) && scheduling.isSuccess()) {
                    scheduling.getNow().awaitUninterruptibly(secondsMax, TimeUnit.SECONDS);
                }
            } catch (RejectedExecutionException shutDown) {
                LOG.debug("the event loop of {} was shut down meanwhile, and its port is free", closedChannel);
            }
        }
    }

    /**
     * Waits for closing channels, with one time limit for all. Returns false if any is still open. Skips channels whose
     * event loop is the calling thread or has ended.
     *
     * <p>Waiting for the future of a {@code ChannelGroup} would not work. That future completes through a listener on
     * each channel, and an ended loop no longer calls listeners.
     */
    public static boolean awaitClosed(Iterable<Channel> channels, long secondsMax) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax);
        boolean allClosed = true;
        for (Channel channel : channels) {
            EventLoop loop = channel.eventLoop();
            if (!loop.inEventLoop() && !loop.isTerminated()) {
                long remainingNanos = Math.max(0, deadline - System.nanoTime());
                channel.closeFuture().awaitUninterruptibly(remainingNanos, TimeUnit.NANOSECONDS);
            }
            allClosed &= channel.closeFuture().isDone();
        }
        return allClosed;
    }

    /**
     * Stops the event loops and closes their channels. Waits for the threads, unless the caller is one of them.
     *
     * <p>A Netty loop checks for shutdown twice per iteration: first to close its channels, then to exit. A shutdown
     * request between the two checks would leave the channels open. A shutdown hook and a quiet period of one
     * nanosecond force another iteration.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the method waits for the termination below
    public static void shutDown(EventLoopGroup group, long secondsMax) {
        for (EventExecutor loop : group) {
            if (loop instanceof SingleThreadEventExecutor executor && !loop.isShuttingDown()) {
                forceFinalIteration(executor);
            }
        }
        group.shutdownGracefully(1, TimeUnit.SECONDS.toNanos(secondsMax), TimeUnit.NANOSECONDS);
        if (!isOnLoopOf(group) && !group.terminationFuture().awaitUninterruptibly(secondsMax, TimeUnit.SECONDS)) {
            LOG.warn("an I/O thread did not end within {} s: a handler or callback blocks it", secondsMax);
        }
    }

    private static void forceFinalIteration(SingleThreadEventExecutor loop) {
        try {
            loop.addShutdownHook(() -> LOG.trace("{} ends", loop));
        } catch (RejectedExecutionException shutDown) {
            LOG.debug("{} was shut down meanwhile", loop);
        }
    }
}

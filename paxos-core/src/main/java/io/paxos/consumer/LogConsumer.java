// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.OtherLogException;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.node.NodeLogReader;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.callback.ConsumerThreads;
import io.paxos.model.Position;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Passes each entry of one log, or of all groups, to a {@link PageStore} exactly once. The order holds per log.
 * Thread-safe. Its threads are daemons, and the callbacks of its futures may block.
 *
 * <p>The consumer continues at the stored position, and keeps the unread log with a {@linkplain LogReader#hold hold} of
 * its name. It retries transient failures, and all failures of the store.
 *
 * <p><b>It never skips an entry.</b> Without a stored position, it begins where the log began. At a gap it stops
 * with a {@link LogTrimmedException}, or with an {@link OtherLogException} after a restore or a rewind of the
 * log. To begin later, or to accept a gap, store a {@link ConsumerPosition} yourself.
 *
 * <p>A node that catches up from a snapshot has a gap, but other members may still have those entries. The consumer
 * then checks every five seconds whether it can continue, unless {@link #ended} was called. It can once a consumer on
 * another member has stored them. The health of a node names a stopped consumer of that node, until it is closed.
 *
 * <p>A name belongs to one store. Consumers in several processes may share both; see {@link PageStore#store}. With
 * different stores, they would move each other's hold, and the slower one could stop at a gap.
 */
public final class LogConsumer implements AutoCloseable {
    private static final Logger LOG = Loggers.of(LogConsumer.class);
    private static final int STORE_CALLS_MAX = 8;
    private static final long CLOSE_SECONDS_MAX = 10;

    private final String name;
    private final Object source;
    private final ConsumerThreads threads;
    private final ConsumerContext context;
    private final Map<Integer, GroupConsumer> consumers = new ConcurrentSkipListMap<>();
    /** Null for a consumer of one log. */
    private final @Nullable GroupPoller poller;

    private final Map<Object, CompletableFuture<Void>> openFutures = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CountDownLatch threadsEnded = new CountDownLatch(1);
    private volatile Runnable endHealthReport = () -> {};
    private volatile boolean isEndObserved;
    /** The failure of all further futures. Null until the threads have ended. */
    private volatile @Nullable Throwable refusal;

    private LogConsumer(
            String name, Object source, @Nullable ReplicatedGroups groups, IntPredicate selection, PageStore store) {
        this.name = new HoldName(name).text();
        this.source = source;
        this.threads = new ConsumerThreads("paxos-consumer-" + name, groups == null ? 1 : STORE_CALLS_MAX, this::fail);
        this.context = new ConsumerContext(name, Objects.requireNonNull(store, "store"), threads);
        this.poller = groups == null ? null : new GroupPoller(context, groups, selection, consumers, this::fail);
        RunningConsumers.claim(source, name);
    }

    /**
     * Starts a consumer of one log: a node, a client, or one group. Never blocks. The store sees the log as group 0.
     *
     * @param name the name of the hold: 1 to 64 ASCII letters, digits, dots, hyphens and underscores
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if a consumer with this name already runs on the given object
     */
    public static LogConsumer ofLog(String name, ReplicatedLog log, PageStore store) {
        return new LogConsumer(name, log.reader(), null, group -> true, store).startLog(log::reader);
    }

    /** Like {@link #ofLog(String, ReplicatedLog, PageStore)}, for the log of a reader. */
    public static LogConsumer ofLog(String name, LogReader reader, PageStore store) {
        return new LogConsumer(name, Objects.requireNonNull(reader, "reader"), null, group -> true, store)
                .startLog(() -> reader);
    }

    /**
     * Like {@link #ofLog(String, ReplicatedLog, PageStore)}, for all groups. A new group is found within about two
     * seconds. A deleted group ends, and its unread entries are deleted with it.
     *
     * <p>The order also holds per key across a split. The consumer stores the parent's entries up to the
     * {@linkplain LogReader#origin origin} of the child, before it reads the child. If the parent stops, the child
     * waits.
     *
     * <p>A failed group does not delay the others, unless 8 calls of the store are blocked. A gap stops only its group,
     * which {@link #status} and the log then report. That group checks its stored position again every five seconds.
     *
     * <p>Each group has one open read, and an idle group stays asleep. At most 64 pages wait for the store.
     *
     * <p>A group that the login may not read stops like one with a gap, and fails {@link #caughtUp}. So a wrong right
     * loses no entries silently. For a login with some groups, pass a selection.
     */
    public static LogConsumer ofGroups(String name, ReplicatedGroups groups, PageStore store) {
        return ofGroups(name, groups, group -> true, store);
    }

    /**
     * Like {@link #ofGroups(String, ReplicatedGroups, PageStore)}, for some groups, such as those of one tenant. The
     * others are not read, held, reported or awaited.
     *
     * @param selection is asked for each group without a consumer, about every two seconds. It must not block. A group
     *     stays selected until it is deleted. The child of a split is selected exactly if its parent is, and its own
     *     number is never asked. An exception ends the consumer
     */
    public static LogConsumer ofGroups(String name, ReplicatedGroups groups, IntPredicate selection, PageStore store) {
        Objects.requireNonNull(selection, "selection");
        LogConsumer consumer =
                new LogConsumer(name, Objects.requireNonNull(groups, "groups"), groups, selection, store);
        consumer.threads.execute(Objects.requireNonNull(consumer.poller)::list);
        return consumer;
    }

    private LogConsumer startLog(Supplier<LogReader> readers) {
        boolean isRemote = !(source instanceof NodeLogReader);
        GroupConsumer only = new GroupConsumer(context, 0, readers, parent -> null, isRemote, this::onLogFailed);
        if (source instanceof NodeLogReader node) {
            endHealthReport = node.monitor(name, () -> only.status().isStopped());
        }
        consumers.put(0, only);
        threads.execute(only::start);
        return this;
    }

    /** An application that watches the end handles a gap itself, so it must learn of each one. */
    private void onLogFailed(GroupConsumer consumer, Throwable failure) {
        if (!isEndObserved && GroupConsumer.mayBeOnAnotherMember(failure)) {
            consumer.stopAndProbe(failure, "");
        } else {
            end(failure, consumer.describeStop(failure));
        }
    }

    /** Returns the progress and the failure of each log, ordered by group. Never blocks, and wakes no group. */
    public List<ConsumerStatus> status() {
        return Stream.concat(
                        poller == null ? Stream.empty() : poller.status().stream(),
                        consumers.values().stream().map(GroupConsumer::status))
                .toList();
    }

    /**
     * Waits until the store has every command that was acknowledged before this call, also in new groups. It wakes all
     * groups, so use {@link #status} for monitoring.
     *
     * @return has no timeout. It fails if a log has stopped, or if the consumer ends first
     */
    public CompletableFuture<Void> caughtUp() {
        return newFuture(future -> afterNextList(future, () -> {
            CompletableFuture<?>[] logs = consumers.values().stream()
                    .map(consumer -> await(consumer, null, future))
                    .toArray(CompletableFuture<?>[]::new);
            var _ = CompletableFuture.allOf(logs).thenRun(() -> threads.complete(() -> future.complete(null)));
        }));
    }

    /**
     * Waits until the store has all entries of one log before a position, and the hold has moved there.
     *
     * @param group 0 for a consumer of one log
     * @return behaves like {@link #caughtUp}. It fails with an {@link IllegalArgumentException} if the group does not
     *     exist, is not selected, or is deleted first
     */
    public CompletableFuture<Void> reached(int group, Position position) {
        Objects.requireNonNull(position, "position");
        return newFuture(future -> {
            if (consumers.containsKey(group)) {
                awaitPosition(group, position, future);
            } else {
                afterNextList(future, () -> awaitPosition(group, position, future));
            }
        });
    }

    private void awaitPosition(int group, Position position, CompletableFuture<Void> future) {
        GroupConsumer consumer = consumers.get(group);
        CompletableFuture<Boolean> exists =
                consumer == null ? CompletableFuture.completedFuture(false) : await(consumer, position, future);
        var _ = exists.thenAccept(isReached -> threads.complete(() -> {
            if (isReached) {
                future.complete(null);
            } else {
                future.completeExceptionally(new IllegalArgumentException("consumer " + name + " has no group " + group
                        + (poller == null
                                ? "; one log is group 0"
                                : "; it was deleted, never created, or is not selected")));
            }
        }));
    }

    /** The first failure of a log fails the caller's future. The end of that future ends the wait. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callbacks handle every outcome.
    private CompletableFuture<Boolean> await(
            GroupConsumer consumer, @Nullable Position target, CompletableFuture<Void> future) {
        CompletableFuture<Boolean> wait = new CompletableFuture<>();
        wait.whenComplete((isReached, thrown) -> {
            if (thrown != null && !future.isDone()) {
                threads.complete(() -> future.completeExceptionally(thrown));
            }
        });
        future.whenComplete((done, thrown) -> wait.cancel(false));
        consumer.await(target, wait);
        return wait;
    }

    private void afterNextList(CompletableFuture<Void> future, Runnable action) {
        if (poller == null) {
            action.run();
        } else {
            poller.afterNextList(future::isDone, action);
        }
    }

    /** @param action runs on the loop, unless the consumer ends first */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback only removes the entry.
    private CompletableFuture<Void> newFuture(Consumer<CompletableFuture<Void>> action) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        Object key = new Object();
        openFutures.put(key, future);
        future.whenComplete((done, thrown) -> openFutures.remove(key));
        Throwable reason = refusal;
        if (reason == null) {
            threads.execute(() -> action.accept(future));
        } else {
            future.completeExceptionally(reason);
        }
        return future;
    }

    /**
     * Returns a future that completes after {@link #close}, once the last call of the store has returned.
     *
     * <p>It fails if the consumer ends by itself. A consumer of one log does so at each permanent failure, such as a
     * gap. A consumer of groups does so only if it can never list them, as with a closed client. Unless this method was
     * called, the consumer logs that failure. On a node, it always logs a gap.
     */
    public CompletableFuture<Void> ended() {
        isEndObserved = true;
        return ended;
    }

    /**
     * Ends the consumer, and waits up to 10 seconds for the calls of the store. It interrupts none, and does not wait
     * inside one. Idempotent. <b>The holds stay</b>, until {@link LogReader#release} removes them.
     */
    @Override
    public void close() {
        endHealthReport.run();
        end(null, "");
        if (threads.containsCurrentThread()) {
            return;
        }
        CallbackDispatcher.beforeBlocking();
        try {
            if (!threadsEnded.await(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("consumer {} did not close in time, because a call of its store is blocked", name);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void fail(Throwable failure) {
        end(failure, "entirely: " + failure);
    }

    private void end(@Nullable Throwable failure, String description) {
        threads.stop(
                () -> consumers.values().forEach(consumer -> {
                    consumer.end();
                    if (failure != null) {
                        consumer.onStopped(failure);
                    }
                }),
                () -> onEnded(failure, description));
    }

    private void onEnded(@Nullable Throwable failure, String description) {
        Throwable reason = failure != null ? failure : new IllegalStateException("consumer " + name + " is closed");
        refusal = reason;
        RunningConsumers.release(source, name);
        if (failure != null && (!isEndObserved || (source instanceof NodeLogReader && GroupConsumer.isGap(failure)))) {
            LOG.error("{}: the consumer has stopped {}", name, description);
        }
        openFutures.values().forEach(future -> threads.complete(() -> future.completeExceptionally(reason)));
        threads.complete(failure == null ? () -> ended.complete(null) : () -> ended.completeExceptionally(failure));
        threadsEnded.countDown();
    }

    @Override
    public String toString() {
        return "consumer " + name;
    }
}

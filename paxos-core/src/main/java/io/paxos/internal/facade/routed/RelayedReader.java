// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.HoldResult;
import io.paxos.LogOrigin;
import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.OtherLogException;
import io.paxos.PaxosException;
import io.paxos.internal.facade.PageReads;
import io.paxos.internal.facade.host.GroupSplits;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.relay.ReaderSession;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.host.runtime.RelayThread;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.runtime.request.RetryTimer;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Binds a {@link ReaderSession} to a log, and gives it futures, a clock and a lock. Thread-safe. */
final class RelayedReader implements LogReader {
    private static final Executor CALLER = Runnable::run;

    private final RelayedLog log;
    private final AtomicReference<FoundingId> founding = new AtomicReference<>(FoundingId.NONE);

    // Guarded by the session. Calls begin under its lock, so each replica gets the changes of a hold in order.
    private final SessionPort port = new SessionPort();
    private final ReaderSession session = new ReaderSession(port);
    private final ArrayDeque<Runnable> inputs = new ArrayDeque<>();
    private final List<Runnable> completions = new ArrayList<>();

    RelayedReader(RelayedLog log) {
        this.log = log;
    }

    /** Returns the group's present log, or {@link FoundingId#NONE} while it has none. */
    private FoundingId currentLog() {
        GroupRecord group = log.record();
        GroupRecord.Log known = group == null ? null : group.log();
        return known == null ? FoundingId.NONE : known.founding().id();
    }

    /** Returns the log that this reader reads, or {@link FoundingId#NONE} before its first call. */
    private FoundingId boundLog() {
        return Objects.requireNonNull(founding.get());
    }

    boolean isOfEarlierLog() {
        FoundingId current = currentLog();
        return !current.isNone() && !boundLog().isNone() && !current.equals(boundLog());
    }

    private PaxosException otherLogException() {
        return new OtherLogException(boundLog(), currentLog());
    }

    void forgetHolds() {
        run(session::forgetHolds, log.relay::runCallback);
    }

    /**
     * Binds the reader to its log, at the first call. A host that has just started can have an old placement, so a
     * linearizable read first confirms that the log still serves.
     */
    @Override
    public CompletableFuture<FoundingId> logId() {
        if (isOfEarlierLog()) {
            return CompletableFuture.failedFuture(otherLogException());
        }
        CompletableFuture<FoundingId> id = new CompletableFuture<>();
        FoundingId candidate = currentLog();
        if (boundLog().isNone()) {
            then(
                    log.call(candidate, NodeId.NONE, ReplicaCall.end(), log.defaultTimeout),
                    id,
                    end -> {
                        founding.compareAndSet(FoundingId.NONE, candidate);
                        then(logId(), id, id::complete);
                    },
                    thrown -> {
                        if (thrown instanceof OtherLogException) {
                            then(logId(), id, id::complete);
                        } else {
                            id.completeExceptionally(thrown);
                        }
                    });
        } else {
            id.complete(boundLog());
        }
        return id;
    }

    @Override
    public CompletableFuture<Optional<LogOrigin>> origin() {
        CompletableFuture<Optional<LogOrigin>> origin = new CompletableFuture<>();
        then(logId(), origin, id -> origin.complete(GroupSplits.originOf(log.record())));
        return origin;
    }

    static <T> void then(CompletableFuture<T> step, CompletableFuture<?> result, Consumer<T> next) {
        then(step, result, next, result::completeExceptionally);
    }

    /** Continues after the step. The end of the result cancels it. A derived future would wrap failures. */
    private static <T> void then(
            CompletableFuture<T> step, CompletableFuture<?> result, Consumer<T> next, Consumer<Throwable> onFailure) {
        var _ = step.whenComplete((value, thrown) -> {
            if (thrown != null) {
                onFailure.accept(thrown);
            } else if (!result.isDone()) {
                next.accept(value);
            }
        });
        var unusedToo = result.whenComplete((value, thrown) -> step.cancel(false));
    }

    /** Passes an input to the session. The futures that it ends complete on the executor, without the lock. */
    private void run(Runnable input, Executor executor) {
        boolean isNested = Thread.holdsLock(session);
        List<Runnable> due;
        synchronized (session) {
            inputs.add(input);
            if (isNested) {
                return;
            }
            for (Runnable next = inputs.poll(); next != null; next = inputs.poll()) {
                next.run();
            }
            due = List.copyOf(completions);
            completions.clear();
        }
        due.forEach(executor::execute);
    }

    /** Begins an operation of the session, once the reader is bound to its log. */
    private <T> CompletableFuture<T> begin(Consumer<Result<T>> operation) {
        Result<T> result = new Result<>();
        then(logId(), result.future, id -> run(() -> operation.accept(result), CALLER));
        return result.future;
    }

    /** Receives the outcome of an operation, under the lock. */
    private final class Result<T> {
        private final CompletableFuture<T> future = new CompletableFuture<>();

        void complete(T value) {
            completions.add(() -> future.complete(value));
        }

        void fail(Throwable thrown) {
            completions.add(() -> future.completeExceptionally(thrown));
        }

        void cancelWith(Runnable cancel) {
            var _ = future.whenComplete((value, thrown) -> run(cancel, CALLER));
        }
    }

    @Override
    public CompletableFuture<LogPage> read(Position from, Duration wait) {
        PageReads.requireValid(from, wait);
        long waitEndMillis = RelayThread.nowMillis() + wait.toMillis();
        return begin(result -> result.cancelWith(
                session.read(from, waitEndMillis, page -> result.complete(CallValues.pageOf(page)), result::fail)));
    }

    @Override
    public LogPage readAndWait(Position from, Duration wait) throws InterruptedException {
        CallbackDispatcher.beforeBlocking();
        return PageReads.await(read(from, wait));
    }

    @Override
    public CompletableFuture<Position> end() {
        return begin(
                result -> result.cancelWith(port.call(NodeId.NONE, ReplicaCall.end(), result::complete, result::fail)));
    }

    @Override
    public CompletableFuture<Position> first() {
        return begin(result -> session.first(result::complete, result::fail));
    }

    @Override
    public CompletableFuture<HoldResult> hold(String name, Position from) {
        Objects.requireNonNull(from, "from");
        HoldName holdName = new HoldName(name);
        return begin(result ->
                session.hold(holdName, from, missed -> result.complete(new HoldResult(missed)), result::fail));
    }

    @Override
    public CompletableFuture<HoldResult> release(String name) {
        HoldName holdName = new HoldName(name);
        return begin(
                result -> session.release(holdName, missed -> result.complete(new HoldResult(missed)), result::fail));
    }

    private final class SessionPort implements ReaderSession.Port {

        @Override
        public @Nullable GroupRecord group() {
            return log.record();
        }

        @Override
        public boolean isOfEarlierLog() {
            return RelayedReader.this.isOfEarlierLog();
        }

        @Override
        public boolean isReachable(NodeId host) {
            return log.relay.host.isReachable(host);
        }

        @Override
        public long nowMillis() {
            return RelayThread.nowMillis();
        }

        @Override
        public long timeoutMillis() {
            return log.defaultTimeout.toMillis();
        }

        @Override
        public Runnable schedule(long delayMillis, Runnable task) {
            return RetryTimer.schedule(delayMillis, RetryTimer.TIMER, () -> run(task, log.relay::runCallback));
        }

        @Override
        public <T> Runnable call(
                NodeId host, ReplicaCall<T> call, Consumer<T> onAnswer, Consumer<Throwable> onFailure) {
            CompletableFuture<T> answer = log.call(boundLog(), host, call, log.defaultTimeout);
            var _ = answer.whenComplete((value, thrown) ->
                    run(thrown == null ? () -> onAnswer.accept(value) : () -> onFailure.accept(thrown), CALLER));
            return () -> answer.cancel(false);
        }

        @Override
        public boolean canRetry(Throwable failure) {
            return LogReader.canRetry(failure);
        }

        @Override
        public RuntimeException trimmed(Position from, long firstSlot, List<NodeId> nodes, List<NodeId> unchecked) {
            return new LogTrimmedException(from, firstSlot, nodes, unchecked);
        }
    }
}

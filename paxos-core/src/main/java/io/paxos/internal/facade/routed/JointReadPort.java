// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.KeyMovedException;
import io.paxos.ReadAtTimeException;
import io.paxos.ReadLevel;
import io.paxos.ReadRefusal;
import io.paxos.ReadResult;
import io.paxos.ReadTimedOutException;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.group.sender.JointReadRun;
import io.paxos.internal.host.runtime.RelayThread;
import io.paxos.internal.model.CommitTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Connects a {@link JointReadRun} to the futures and exceptions of a host or a client.
 *
 * @param timeouts creates the exception from its message, because the constructor is hidden
 */
public record JointReadPort(
        Supplier<Instant> presentTime,
        Supplier<CompletableFuture<List<Integer>>> groupNumbers,
        Function<String, ReadTimedOutException> timeouts)
        implements JointReadRun.Port, JointReadRun.GroupList {

    /** Sends one query. */
    public interface Query extends BiFunction<ReadLevel, Duration, CompletableFuture<ReadResult<byte[]>>> {}

    /**
     * Adapts the queries to a {@link JointReadRun}.
     *
     * @param answerOf selects the part of each result that the run passes on
     */
    public <T> JointReadRun.Queries<T> queriesOf(List<Query> queries, Function<ReadResult<byte[]>, T> answerOf) {
        return (time, timeoutMillis, onEnded) -> {
            var level = new ReadLevel(ReadLevel.Kind.LINEARIZABLE, 0, 0, time.micros(), time.pausesLocks());
            List<CompletableFuture<JointReadRun.Reply<T>>> calls = queries.stream()
                    .map(query -> query.apply(level, Duration.ofMillis(timeoutMillis))
                            .<JointReadRun.Reply<T>>thenApply(done -> new JointReadRun.Answered<>(answerOf.apply(done)))
                            .exceptionally(this::replyOf))
                    .toList();
            passOn(
                    CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)),
                    none -> onEnded.accept(
                            calls.stream().map(CompletableFuture::join).toList()),
                    thrown -> onEnded.accept(List.of(new JointReadRun.Failed<>(thrown))));
        };
    }

    private <T> JointReadRun.Reply<T> replyOf(Throwable thrown) {
        Throwable failure = Futures.causeOf(thrown);
        if (failure instanceof ReadTimedOutException) { // The relay cannot tell a waiting replica from a silent one.
            failure = timeouts.apply(failure.getMessage() + ". If the group is healthy, check for a lock or split");
        }
        ReadRefusal reason = failure instanceof ReadAtTimeException refused ? refused.reason() : null;
        if (reason == ReadRefusal.LOCKED_AT_TIME
                || (failure instanceof KeyMovedException moved && moved.isTransient())) {
            return new JointReadRun.Locked<>();
        }
        return reason == ReadRefusal.TIME_PASSED ? new JointReadRun.Passed<>() : new JointReadRun.Failed<>(failure);
    }

    /** The second callback also receives an exception of the first one, so that the run always ends. */
    private static <V> void passOn(CompletableFuture<V> call, Consumer<V> onDone, Consumer<Throwable> onFailed) {
        var _ = call.thenAccept(onDone).exceptionally(thrown -> {
            onFailed.accept(thrown);
            return null;
        });
    }

    @Override
    public void load(Consumer<List<Integer>> onLoaded, Consumer<Throwable> onFailed) {
        passOn(groupNumbers.get(), onLoaded, onFailed);
    }

    @Override
    public long nowMillis() {
        return RelayThread.nowMillis();
    }

    @Override
    public long presentMicros() {
        return CommitTimes.toMicros(presentTime.get());
    }

    @Override
    public Throwable newTimeout(String detail) {
        return timeouts.apply(detail);
    }
}

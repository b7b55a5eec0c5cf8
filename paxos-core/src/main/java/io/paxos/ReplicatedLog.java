// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.ReleaseQuery;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Submits commands to a replicated state machine, and queries it. {@link PaxosNode} implements this interface inside a
 * member, and {@code PaxosClient} in any other process. Thread-safe.
 *
 * <p>The commands of one instance take effect at most once, in the order of the calls. If it routes them by their
 * keys, that order holds for each hash slot. A timeout is between 1 ms and 1 day.
 * Methods without one use the timeout of the builder. Callbacks of the futures may block.
 *
 * <p>{@code io.paxos.typed.Codecs#on} offers the same methods with the application's types instead of bytes.
 */
public interface ReplicatedLog {

    /** Calls {@link #submit(byte[], Duration)} with the default timeout. */
    CompletableFuture<byte[]> submit(byte[] command);

    /**
     * Submits a command without blocking.
     *
     * @return the result of the state machine, or a {@link PaxosException}. Check
     *     {@link PaxosException#mayHaveBeenApplied()} before a retry
     */
    CompletableFuture<byte[]> submit(byte[] command, Duration timeout);

    /** Calls {@link #submitAll(List, Duration)} with the default timeout. */
    List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands);

    /**
     * Submits the commands in order, and returns one future for each. This is no transaction. An invalid command, or
     * one beyond the in-flight limits, is refused alone. Later ones may still take effect.
     */
    List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands, Duration timeout);

    /**
     * Submits a command and waits for its result. An interrupted caller gets an {@link UnknownOutcomeException}. A
     * {@link PaxosNode} throws a refusal instead if it had not admitted the command.
     *
     * @throws PaxosException for every outcome except {@link Outcome.Done}
     */
    byte[] submitAndWait(byte[] command, Duration timeout);

    /** Calls {@link #execute(byte[], Duration)} with the default timeout. */
    CompletableFuture<Outcome> execute(byte[] command);

    /** Submits a command without blocking, and returns its outcome as a value. The future never fails. */
    CompletableFuture<Outcome> execute(byte[] command, Duration timeout);

    /**
     * Submits a command and waits for its outcome.
     *
     * @throws InterruptedException if the caller is interrupted. The command may still take effect
     */
    Outcome executeAndWait(byte[] command, Duration timeout) throws InterruptedException;

    /** Looks up a command that this instance has reported as {@link Outcome.Unknown}. The future never fails. */
    CompletableFuture<Outcome> ask(CommandToken token, Duration timeout);

    /** Calls {@link #query(ReadLevel, byte[], Duration)} with the default timeout. */
    CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query);

    /**
     * Runs {@link StateMachine#query} without writing to the log. It is always safe to repeat a query.
     *
     * @return the answer, or a {@link PaxosException}. A node passes on an exception of the state machine unchanged
     */
    CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout);

    /** Like {@link #query(ReadLevel, byte[], Duration)}, but waits for the answer. */
    ReadResult<byte[]> queryAndWait(ReadLevel level, byte[] query, Duration timeout) throws InterruptedException;

    /**
     * Calls the listener with the current answer to a query, and again whenever the answer changes. Never blocks.
     *
     * <p>The first answer is linearizable. Each later one differs from the previous one, and comes from a later slot. A
     * watch follows the state, not the commands: it skips answers that last only briefly, or that change again while
     * the listener is busy. The query runs again after commands, so it should be cheap. The limit is 1,024 watches.
     *
     * @param listener runs like a callback of a future, one call at a time, and may block
     */
    Watch watch(byte[] query, Consumer<ReadResult<byte[]>> listener);

    /** Returns the reader of the applied commands. A client needs endpoints with {@code logReads(true)}. */
    LogReader reader();

    /**
     * Waits until a command is likely to succeed.
     *
     * @throws NoLeaderException after the timeout or an interrupt. The message states what is missing
     */
    void awaitReady(Duration timeout);

    /** Returns the leader, or empty if none is known. The information can be out of date. Never blocks. */
    Optional<NodeId> leader();

    /**
     * Reads the {@linkplain io.paxos.model.Entry#agreedRelease agreed release} of the state machine, linearizably. The
     * future fails with the cause of a failed query.
     */
    default CompletableFuture<Integer> agreedRelease() {
        return ReleaseQuery.ofLog(this::query);
    }

    /**
     * Waits until the {@link #agreedRelease} has reached this number. Every member knows the commands of that release
     * from then on. <b>A client must wait for this before it sends such a command, or declare its releases</b> with
     * {@code Codecs.withReleases} or {@code PaxosClientBuilder.requiredRelease}. An older node cannot always tell that
     * the command is new. Another member may still refuse the command for a moment, until it has caught up. The call
     * raises nothing itself.
     *
     * @return false if the timeout has passed first. Failed reads are repeated until then
     * @throws PaxosException if the node or host has stopped, or if the last read has failed for a lasting reason
     */
    default boolean awaitRelease(int release, Duration timeout) throws InterruptedException {
        return ReleaseQuery.await(this::agreedRelease, release, timeout);
    }

    /**
     * Returns a view whose commands need at least this release. The default returns this log, because a node or a host
     * asks its own state machine. {@code Codecs.withReleases} calls this method, so a wrapper of a client must forward
     * it.
     */
    default ReplicatedLog requiringRelease(int release) {
        return this;
    }
}

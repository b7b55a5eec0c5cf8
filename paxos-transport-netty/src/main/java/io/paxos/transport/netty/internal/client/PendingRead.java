// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadAtTimeException;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.internal.base.admission.RefusalCause;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.facade.SeenSlot;
import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.client.route.FollowedKey;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A read without a final answer. The I/O thread owns it. Once it has its answer, {@link #run} completes its future. */
public final class PendingRead implements Call, Runnable {
    private static final Optional<Duration> ZERO_AGE = Optional.of(Duration.ZERO);
    private static final int DOUBLINGS_MAX = 6;

    /** The placeholder that {@link #lastAnswer()} returns until a node has answered. */
    static final ReadAnswer UNANSWERED = refusal(ReadStatus.NO_LEADER, "no node answered in time");

    /** Replaces an answer that does not fit into the heap. */
    static final ReadAnswer NO_SPACE = refusal(ReadStatus.OVERLOADED, HeapBudget.RESULTS.describeRefusal());

    private final ReadLevel requestedLevel;
    final byte[] query;
    private final long deadlineMillis;
    private final CompletableFuture<ReadResult<byte[]>> future;
    /** Null unless the read follows its key through a split. */
    private @Nullable FollowedKey key;

    /** Null unless the read waits for the outcome of this transaction. */
    private @Nullable Position transaction;

    /** Null unless the read belongs to a series that needs one node. */
    private @Nullable NodeAffinity affinity;

    /** The level of the next attempt. It is stronger than the requested one if that could return an old state. */
    private ReadLevel level;

    /** The lowest slot that the caller may get. */
    private long slotMin;

    /** See {@link SeenSlot#unplacedWrite}. */
    private long unplacedWrite;

    /** The request id of the last attempt, or 0. */
    private long attemptId;

    private int node = NodeSelector.NONE;
    private long dueMillis;
    private int doublings;
    private int lastFailedNode = NodeSelector.NONE;
    private ReadAnswer lastAnswer = UNANSWERED;
    private long notBeforeMillis = Long.MIN_VALUE;

    public PendingRead(
            ReadLevel level, byte[] query, long deadlineMillis, CompletableFuture<ReadResult<byte[]>> future) {
        this.requestedLevel = level;
        this.level = level;
        this.query = query;
        this.deadlineMillis = deadlineMillis;
        this.future = future;
    }

    /** Returns a read that prefers the leader, which knows an outcome first. Its future completes on the I/O thread. */
    public static PendingRead ofOutcome(
            Position id, long deadlineMillis, CompletableFuture<ReadResult<byte[]>> future) {
        PendingRead read = new PendingRead(ReadLevel.LINEARIZABLE, new byte[0], deadlineMillis, future);
        read.transaction = id;
        return read;
    }

    /** Makes this read a part of a series. Call it before the read is submitted. */
    public PendingRead within(NodeAffinity series) {
        affinity = series;
        return this;
    }

    /** Returns the node of the read's series. It stays after a failure, because no other node could answer. */
    int preferredNode() {
        return affinity == null ? NodeSelector.NONE : affinity.node;
    }

    /** Keeps the further reads of a series at the node that has answered this one. */
    void onAnswerFrom(int answeringNode) {
        if (affinity != null) {
            affinity.node = answeringNode;
        }
    }

    @Nullable
    Position transaction() {
        return transaction;
    }

    @Override
    public long deadlineMillis() {
        return deadlineMillis;
    }

    @Nullable
    FollowedKey key() {
        return key;
    }

    /** Begins at the current owner of the key, and forgets the attempts at an earlier one. */
    public void follow(FollowedKey followed) {
        key = followed;
        attemptId = 0;
        lastFailedNode = NodeSelector.NONE;
        notBeforeMillis = Long.MIN_VALUE;
    }

    ReadLevel level() {
        return level;
    }

    /** Lets a read of the present include everything that the client has seen in its log so far. */
    void requireSeen(SeenSlot seen) {
        if (transaction == null && requestedLevel.timeMicros() == 0) {
            unplacedWrite = seen.unplacedWrite();
            slotMin = seen.slot();
            // An explicit slot may lie in the future, so only a node that has reached it may answer first.
            level = unplacedWrite == 0 || requestedLevel.slot() > slotMin ? requestedLevel : ReadLevel.LINEARIZABLE;
            // Each attempt to begin a series costs its node memory, so the first one should not be too old.
            if (affinity != null && affinity.node == NodeSelector.NONE && level.equals(ReadLevel.LOCAL)) {
                level = ReadLevel.atLeast(slotMin);
            }
        }
    }

    long unplacedWrite() {
        return unplacedWrite;
    }

    boolean isTooOld(ReadAnswer answer) {
        return answer.status() == ReadStatus.ANSWERED && answer.slot() < slotMin;
    }

    /** Returns whether the answer is final, or needs another attempt at a stronger level. */
    boolean accepts(ReadAnswer answer) {
        return answer.status() != ReadStatus.ANSWERED
                || (answer.slot() >= slotMin && unplacedWrite == 0)
                || level.equals(ReadLevel.LINEARIZABLE);
    }

    /**
     * Like {@link #accepts}, for the answer to an earlier attempt, which may have had the requested level.
     * The first read of a series refuses it, because its node is no longer known.
     */
    boolean acceptsLate(ReadAnswer answer) {
        return (affinity == null || affinity.node != NodeSelector.NONE)
                && !isTooOld(answer)
                && (unplacedWrite == 0 || requestedLevel.slot() <= slotMin);
    }

    /** Prepares the next attempt after an answer that was too old. A level that needs no leader stays without one. */
    void strengthen() {
        boolean needsNoLeader = level.kind() == ReadLevel.Kind.LOCAL || level.kind() == ReadLevel.Kind.AT_LEAST;
        level = needsNoLeader && unplacedWrite == 0 ? ReadLevel.atLeast(slotMin) : ReadLevel.LINEARIZABLE;
        attemptId = 0;
    }

    boolean isStrengthened() {
        return !level.equals(requestedLevel);
    }

    long attemptId() {
        return attemptId;
    }

    boolean isDone() {
        return future.isDone();
    }

    /** Records an attempt, and the earliest time at which the node can answer it. */
    void sent(long id, int toNode, long earliestAnswerMillis) {
        attemptId = id;
        node = toNode;
        dueMillis = earliestAnswerMillis;
    }

    /** Returns the node of the last attempt. */
    int node() {
        return node;
    }

    /** Returns when the last attempt times out. */
    long timesOutAtMillis(int answerMillis) {
        return dueMillis + ((long) answerMillis << doublings);
    }

    /** Doubles the wait of later attempts. A busy node serves every attempt, so each one lengthens its queue. */
    void onTimeout() {
        doublings = Math.min(DOUBLINGS_MAX, doublings + 1);
    }

    /** Records that the last attempt failed. The answer is null if the node sent none. */
    void onAttemptFailed(@Nullable ReadAnswer answer, long retryAtMillis) {
        lastFailedNode = node;
        lastAnswer = answer == null ? lastAnswer : answer;
        notBeforeMillis = retryAtMillis;
    }

    int lastFailedNode() {
        return lastFailedNode;
    }

    /** Returns the last refusal, or {@link #UNANSWERED}. */
    ReadAnswer lastAnswer() {
        return lastAnswer;
    }

    long notBeforeMillis() {
        return notBeforeMillis;
    }

    /** Sets the final answer, and returns this read. */
    PendingRead withAnswer(ReadAnswer answer) {
        lastAnswer = answer;
        return this;
    }

    @Override
    public void refuse(Outcome.Reason reason, String text, FutureCompleter completer) {
        ReadStatus status = reason == Outcome.Reason.CLOSED ? ReadStatus.CLOSED : ReadStatus.NO_LEADER;
        completer.add(withAnswer(reason == Outcome.Reason.INVALID ? denial(text) : refusal(status, text)));
    }

    @Override
    public void run() {
        ReadAnswer answer = lastAnswer;
        if (answer.status() == ReadStatus.ANSWERED) {
            future.complete(resultOf(answer));
        } else {
            future.completeExceptionally(failureOf(answer));
        }
    }

    static ReadResult<byte[]> resultOf(ReadAnswer answer) {
        return new ReadResult<>(answer.bytes(), answer.slot(), ageOf(answer));
    }

    /** Returns an answer that the client gives itself. */
    static ReadAnswer refusal(ReadStatus status, String text) {
        return new ReadAnswer(0, status, 0, -1, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the answer for a client whose login is refused. No node sends a negative slot. */
    static ReadAnswer denial(String text) {
        return new ReadAnswer(0, ReadStatus.FAILED, -1, -1, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the answer for a client whose cluster has lost what it has seen. */
    static ReadAnswer loss(String text) {
        return refusal(ReadStatus.FAILED, text);
    }

    static boolean isDenial(ReadAnswer failed) {
        return failed.slot() < 0
                || RefusalTexts.causeOf(new String(failed.bytes(), StandardCharsets.US_ASCII))
                        == RefusalCause.GROUP_DENIED;
    }

    static PaxosException failureOf(ReadAnswer answer) {
        String text = new String(answer.bytes(), StandardCharsets.US_ASCII);
        if (answer.status().isOfTime()) {
            return new ReadAtTimeException(
                    Objects.requireNonNull(answer.status().refusal()), text);
        }
        return isDenial(answer)
                ? ReadFailures.denied(text)
                : ReadFailures.failed(answer.status().refusal(), text);
    }

    private static Optional<Duration> ageOf(ReadAnswer answer) {
        if (answer.ageMillis() == 0) {
            return ZERO_AGE;
        }
        return answer.ageMillis() < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(answer.ageMillis()));
    }
}

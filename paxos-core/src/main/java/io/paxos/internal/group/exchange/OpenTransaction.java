// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Seniority;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction in its coordinator's table. The first part is the coordinator's own. No other part gets a request
 * while that one is queued.
 *
 * <pre>
 *   PREPARE or LOCK ── all parts vote yes ──▶ COMMIT ── all parts have replied ──▶ finished
 *      └────── one part does not in time ───▶ ABORT ─── no part can hold a lock ──▶ finished
 *
 *   DECIDE ── the second part is applied ──▶ COMMIT
 *      └───── it never will be ────────────▶ ABORT
 * </pre>
 *
 * <p>In {@code DECIDE}, a timeout decides nothing, because the second part may be applied already. The coordinator then
 * asks that group to abort, and follows its answer.
 */
final class OpenTransaction {
    private static final TransactionReply NO_VOTE = TransactionReply.of(Status.PENDING);
    private static final TransactionReply ABORTED = TransactionReply.of(Status.ABORTED);

    final Position id;
    final long sinceMillis;
    private @Nullable Seniority seniority;

    /** The latest reply of each part. */
    private final List<TransactionReply> replies;

    List<Part> parts;
    private int commandBytes;
    private Step step;

    OpenTransaction(Position id, long sinceMillis, Submission submission, Step first, TransactionReply ownVote) {
        this.step = first;
        this.id = id;
        this.sinceMillis = sinceMillis;
        this.parts = submission.parts();
        this.commandBytes = submission.commandBytes();
        this.seniority = submission.seniority();
        this.replies = new ArrayList<>(Collections.nCopies(parts.size(), NO_VOTE));
        replies.set(0, ownVote);
    }

    /** Leaves one empty command in each part, because an abort needs only the groups. */
    void dropCommands() {
        parts = parts.stream()
                .map(part -> new Part(part.group(), List.of(new byte[0])))
                .toList();
        commandBytes = Integer.BYTES * parts.size();
    }

    int commandBytes() {
        return commandBytes;
    }

    Step step() {
        return step;
    }

    /** Returns whether the deciding group has not answered in time. */
    boolean isInDoubt() {
        return step == Step.DECIDE && hasTimedOut(1);
    }

    boolean hasTimedOut(int part) {
        return statusOf(part) == Status.UNREACHABLE;
    }

    /** Returns the step of the next request. */
    Step dueStep() {
        return isInDoubt() ? Step.ABORT : step;
    }

    boolean isQueued() {
        return statusOf(0) == Status.QUEUED;
    }

    private Status statusOf(int part) {
        return replies.get(part).status();
    }

    /** Returns the group of the part, or {@link ExchangeCommand#OWN_GROUP}. */
    int groupOf(int part) {
        return part == 0 ? ExchangeCommand.OWN_GROUP : parts.get(part).group();
    }

    /** Returns whether the part needs no further request. */
    boolean isFinished(int part) {
        return switch (statusOf(part)) {
            case PENDING, PREPARED, UNREACHABLE, QUEUED -> false;
            default -> true;
        };
    }

    /** Returns whether the part lacks a reply to the current step. */
    boolean isDue(int part) {
        return switch (step) {
            case PREPARE -> statusOf(part) == Status.PENDING && !isQueued();
            case LOCK -> statusOf(part) == Status.PENDING && statusOf(part - 1) == Status.PREPARED;
            case DECIDE -> part == 1 && !isQueued();
            case COMMIT, ABORT -> !isFinished(part);
        };
    }

    Request requestOf(int part, Step wanted) {
        if (wanted != Step.ABORT) {
            return new Request(id, wanted, parts.get(part).commands(), null, seniority);
        }
        boolean isRetried = replies.stream().anyMatch(vote -> vote.status() == Status.CONFLICT);
        return new Request(id, wanted, List.of(), null, isRetried ? seniority : null);
    }

    /** Records a reply. Returns false if it is outdated. So the decision is made once, and a late timeout is void. */
    boolean onReply(int part, Step answered, TransactionReply reply, int resultBytesMax) {
        boolean isAwaited = isDue(part) || (part == 0 && isQueued());
        if ((answered != step && answered != dueStep()) || !isAwaited || reply.status() == Status.PENDING) {
            return false;
        }
        boolean isTooLarge = !reply.results().isEmpty() && resultBytes() + reply.bytes() > resultBytesMax;
        replies.set(part, isTooLarge ? TransactionReply.of(Status.RESULTS_GONE) : reply);
        if (step.isFirst() && !isInDoubt()) {
            decideAfter(part, reply);
        }
        return true;
    }

    private void decideAfter(int part, TransactionReply reply) {
        if (reply.isApplied() || replies.stream().allMatch(vote -> vote.status() == Status.PREPARED)) {
            step = Step.COMMIT;
        } else if (reply.status() != Status.PREPARED) {
            if (part == 0 || step != Step.PREPARE) { // The later parts have got no request, and no claim is needed.
                Collections.fill(replies.subList(part + 1, replies.size()), ABORTED);
                seniority = null;
            }
            step = Step.ABORT;
            replies.set(0, ABORTED);
        }
    }

    boolean isFinished() {
        return IntStream.range(0, parts.size()).allMatch(this::isFinished);
    }

    /** Returns the outcome of a transaction that this reply has aborted. */
    static TransactionReply abortedOutcome(int group, TransactionReply reply) {
        return switch (reply.status()) {
            case ABORTED -> TransactionReply.of(Status.UNREACHABLE, "group " + group + " did not decide in time");
            case FORGOTTEN ->
                TransactionReply.of(
                        Status.BROKEN,
                        "group " + group + " was deleted, and may have applied its commands; no other group has");
            default -> reply;
        };
    }

    /** Returns the outcome of a finished transaction that was committed. */
    TransactionReply committedOutcome() {
        List<byte[]> results = new ArrayList<>();
        TransactionReply worst = null;
        for (TransactionReply reply : replies) {
            results.addAll(reply.results());
            if (reply.status() != Status.COMMITTED && (worst == null || worst.status() == Status.RESULTS_GONE)) {
                worst = reply;
            }
        }
        return worst == null ? new TransactionReply(Status.COMMITTED, "", results) : worst;
    }

    private long resultBytes() {
        return replies.stream()
                .mapToLong(reply -> ExchangeCodec.bytesOf(reply.results()))
                .sum();
    }

    /** Returns the size of the commands and of the results so far. */
    long bytes() {
        return commandBytes + resultBytes();
    }

    void writeTo(FieldBuffer out) {
        ExchangeCodec.writeSubmission(
                new Submission(parts, seniority, false), out.putPosition(id).putLong(sinceMillis));
        out.putConstant(step);
        replies.forEach(reply -> reply.writeTo(out));
    }

    static OpenTransaction readFrom(FieldBuffer in) {
        Position id = in.getPosition();
        long sinceMillis = in.getLong();
        Submission submission = ExchangeCodec.readSubmission(in, false);
        var open = new OpenTransaction(id, sinceMillis, submission, in.getConstant(Step.values()), NO_VOTE);
        open.replies.replaceAll(none -> TransactionReply.readFrom(in));
        return open;
    }
}

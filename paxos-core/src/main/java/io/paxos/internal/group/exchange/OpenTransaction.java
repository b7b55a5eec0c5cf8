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
 * A transaction in its coordinator's table. The first part is the coordinator's own, and is prepared from the start.
 *
 * <pre>
 *   PREPARE ── all parts vote yes ──▶ COMMIT ── all parts have replied ──▶ finished
 *      └────── one part does not ───▶ ABORT ─── no part can hold a lock ──▶ finished
 * </pre>
 */
final class OpenTransaction {
    private static final TransactionReply NO_VOTE = TransactionReply.of(Status.PENDING);

    final Position id;
    final long sinceMillis;
    private final @Nullable Seniority seniority;

    /** The latest reply of each part. */
    private final List<TransactionReply> replies;

    List<Part> parts;
    private int commandBytes;
    private Step step = Step.PREPARE;

    OpenTransaction(Position id, long sinceMillis, Submission submission) {
        this.id = id;
        this.sinceMillis = sinceMillis;
        this.parts = submission.parts();
        this.commandBytes = bytesOf(parts);
        this.seniority = submission.seniority();
        this.replies = new ArrayList<>(Collections.nCopies(parts.size(), NO_VOTE));
        replies.set(0, TransactionReply.of(Status.PREPARED));
    }

    private static int bytesOf(List<Part> parts) {
        return parts.stream()
                .mapToInt(part -> ExchangeCodec.bytesOf(part.commands()))
                .sum();
    }

    /** Leaves one empty command in each part, because an abort needs only the groups. */
    void dropCommands() {
        parts = parts.stream()
                .map(part -> new Part(part.group(), List.of(new byte[0])))
                .toList();
        commandBytes = bytesOf(parts);
    }

    int commandBytes() {
        return commandBytes;
    }

    Step step() {
        return step;
    }

    /** Returns the group of the part, or {@link ExchangeCommand#OWN_GROUP}. */
    int groupOf(int part) {
        return part == 0 ? ExchangeCommand.OWN_GROUP : parts.get(part).group();
    }

    /** Returns whether the part needs no further request. */
    boolean isFinished(int part) {
        return switch (replies.get(part).status()) {
            case PENDING, PREPARED, UNREACHABLE -> false;
            default -> true;
        };
    }

    /** Returns whether the part lacks a reply to the current step. */
    boolean isDue(int part) {
        return step == Step.PREPARE ? replies.get(part).status() == Status.PENDING : !isFinished(part);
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
        if (answered != step || !isDue(part) || reply.status() == Status.PENDING) {
            return false;
        }
        boolean isTooLarge = !reply.results().isEmpty() && resultBytes() + reply.bytes() > resultBytesMax;
        replies.set(part, isTooLarge ? TransactionReply.of(Status.RESULTS_GONE) : reply);
        if (step == Step.PREPARE && reply.status() != Status.PREPARED) {
            step = Step.ABORT;
            replies.set(0, TransactionReply.of(Status.ABORTED));
        } else if (step == Step.PREPARE && replies.stream().allMatch(vote -> vote.status() == Status.PREPARED)) {
            step = Step.COMMIT;
        }
        return true;
    }

    boolean isFinished() {
        return IntStream.range(0, parts.size()).allMatch(this::isFinished);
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
                new Submission(parts, seniority), out.putPosition(id).putLong(sinceMillis));
        out.putConstant(step);
        replies.forEach(reply -> reply.writeTo(out));
    }

    static OpenTransaction readFrom(FieldBuffer in) {
        Position id = in.getPosition();
        long sinceMillis = in.getLong();
        var open = new OpenTransaction(id, sinceMillis, ExchangeCodec.readSubmission(in));
        open.step = in.getConstant(Step.values());
        open.replies.replaceAll(none -> TransactionReply.readFrom(in));
        return open;
    }
}

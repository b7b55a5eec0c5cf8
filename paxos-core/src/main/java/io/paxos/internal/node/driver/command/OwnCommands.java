// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.base.admission.WitnessGate;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.OutcomeCache;
import io.paxos.internal.node.driver.member.MemberReleases;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.SessionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the commands of a {@link NodeSession} until they are applied. Numbers them, and gives each caller one outcome.
 * <pre>
 *   waiting ── passed to the core ──▶ sent ── applied here ──▶ done: Applied or ResultGone
 *      │  ▲                             │
 *      │  └── refused here at once ─────┤
 *      │                                └── deadline ──▶ Unknown for the caller; still resent until applied,
 *      └── deadline ──▶ NoLeader or Overloaded           because later commands cannot be applied before it
 * </pre>
 *
 * <p>A caller's command also waits while a witness is full, and until the node can decide on the release that it
 * needs. The node's own commands overtake it, because they can be needed to end such a wait.
 */
final class OwnCommands {

    private final SessionId id;
    private final long boot;
    private final SubmissionLimiter limiter;

    final WitnessGate witnessGate = new WitnessGate();
    private MemberReleases releases = MemberReleases.NONE;

    /** The callers' commands that are not yet passed to the core, in submission order. */
    private final ArrayDeque<Pending> waiting = new ArrayDeque<>(1);

    /** Like {@link #waiting}, for the commands without a caller. */
    private final ArrayDeque<Pending> duties = new ArrayDeque<>(1);

    /** Commands passed to the core but not yet applied. Their sequence numbers are consecutive. */
    private final ArrayDeque<Pending> sent = new ArrayDeque<>(1);

    private long nextSequence = 1;
    private long nextDeadlineMillis = Long.MAX_VALUE;

    /** Bounded cache of the final outcomes of commands that were reported as unknown, by sequence number. */
    private final OutcomeCache<Long> lateOutcomes = new OutcomeCache<>();

    OwnCommands(SessionId id, long boot, SubmissionLimiter limiter) {
        this.id = id;
        this.boot = boot;
        this.limiter = limiter;
    }

    void submit(SubmittedCommand submission, long nowMillis) {
        long deadline = nowMillis + submission.timeoutMillis();
        Pending pending = new Pending(Command.Kind.COMMAND, submission.payload(), submission.completion(), deadline);
        pending.requiredRelease = submission.requiredRelease();
        waiting.addLast(pending);
        nextDeadlineMillis = Math.min(nextDeadlineMillis, deadline);
    }

    /** Submits a command without a caller and a deadline, unless an equal one is pending. */
    void submitOnce(Command.Kind kind, byte[] payload) {
        Predicate<Pending> isSameCommand = other -> other.kind == kind && Arrays.equals(other.payload, payload);
        if (duties.stream().noneMatch(isSameCommand) && sent.stream().noneMatch(isSameCommand)) {
            duties.addLast(new Pending(kind, payload, null, Long.MAX_VALUE));
        }
    }

    /** Drops the commands of this kind, which has no caller. A sent one leaves its sequence number to a tick. */
    void replaceWithTicks(Command.Kind kind) {
        duties.removeIf(duty -> duty.kind == kind);
        for (Pending pending : sent) {
            if (pending.kind == kind) {
                pending.kind = Command.Kind.TICK;
                pending.payload = new byte[0];
                pending.payloadBytes = 0;
                pending.command = null;
            }
        }
    }

    /** Returns whether a command of this kind, which has no caller, is not applied yet. */
    boolean hasPending(Command.Kind kind) {
        return duties.stream().anyMatch(each -> each.kind == kind)
                || sent.stream().anyMatch(each -> each.kind == kind);
    }

    // ---- sending --------------------------------------------------------------------------------------------

    /**
     * Returns consecutive commands from this sequence number on. Only a single command can exceed {@code bytesMax}.
     *
     * @param includesWaiting whether waiting commands follow the sent ones; they then count as sent
     */
    List<Command> chunkFrom(long sequence, int bytesMax, boolean includesWaiting) {
        List<Command> chunk = new ArrayList<>();
        long bytes = 0;
        if (sequence < nextSequence) {
            long skip = sequence - firstUnapplied();
            for (Pending pending : sent) {
                if (skip-- > 0) {
                    continue;
                }
                Command command = commandOf(pending);
                if (!chunk.isEmpty() && bytes + command.encodedLength() > bytesMax) {
                    return chunk;
                }
                chunk.add(command);
                bytes += command.encodedLength();
            }
        }
        if (!includesWaiting) {
            return chunk;
        }
        // Each iteration of the driver passes here, so the usual case allocates no iterator.
        Iterator<Pending> iterator = duties.isEmpty() ? Collections.emptyIterator() : duties.iterator();
        while (iterator.hasNext()) {
            Pending duty = iterator.next();
            if (!chunk.isEmpty() && bytes + duty.encodedLength() > bytesMax) {
                return chunk;
            }
            if (duty.kind == Command.Kind.SESSION_OPEN || witnessGate.admit(duty.kind, duty.payloadBytes)) {
                iterator.remove();
                chunk.add(number(duty));
                bytes += duty.encodedLength();
            }
        }
        while (mayFirstWaitingLeave()) {
            int length = waiting.getFirst().encodedLength();
            if (!chunk.isEmpty() && bytes + length > bytesMax) {
                return chunk;
            }
            chunk.add(number(waiting.removeFirst()));
            bytes += length;
        }
        return chunk;
    }

    /** First refuses the leading commands for which a member is too old. */
    private boolean mayFirstWaitingLeave() {
        for (Pending first = waiting.peekFirst(); first != null; first = waiting.peekFirst()) {
            Objection objection = first.requiredRelease == 0 ? null : releases.objectionTo(first.requiredRelease);
            if (objection == null) {
                return witnessGate.admit(first.kind, first.payloadBytes);
            }
            if (objection.isUndecided()) {
                return false;
            }
            releaseCapacity(waiting.removeFirst());
            finish(first, new CommandOutcome.Refused(CommandOutcome.Reason.INVALID, objection.reason()));
        }
        return false;
    }

    private Command number(Pending pending) {
        pending.sequence = nextSequence++;
        sent.addLast(pending);
        return commandOf(pending);
    }

    /** Returns the release that the first waiting command needs, or 0. */
    int awaitedRelease() {
        Pending first = waiting.peekFirst();
        return first == null ? 0 : first.requiredRelease;
    }

    void setReleases(MemberReleases latest) {
        releases = latest;
    }

    private Command commandOf(Pending pending) {
        Command command = pending.command;
        if (command == null) {
            command = new Command(pending.kind, id, boot, pending.sequence, firstUnapplied(), pending.payload);
            pending.command = command;
        }
        return command;
    }

    /** Records that all sent commands may have left this node. */
    void onForwarded() {
        for (Iterator<Pending> newestFirst = sent.descendingIterator(); newestFirst.hasNext(); ) {
            Pending pending = newestFirst.next();
            if (pending.wasForwarded) {
                break;
            }
            pending.wasForwarded = true;
        }
    }

    /** Returns the commands that have never left this node to waiting, and frees their sequence numbers. */
    void takeBackUnforwarded() {
        Pending newest = sent.peekLast();
        while (newest != null && !newest.wasForwarded) {
            sent.removeLast();
            newest.command = null;
            (newest.kind == Command.Kind.COMMAND ? waiting : duties).addFirst(newest);
            nextSequence--;
            newest = sent.peekLast();
        }
    }

    // ---- outcomes -------------------------------------------------------------------------------------------

    /** Completes the oldest sent commands with their results. */
    void completeApplied(List<SessionResult> results) {
        for (SessionResult result : results) {
            Pending pending = sent.pollFirst();
            if (pending == null || pending.sequence != result.sequence()) {
                throw new IllegalStateException("own command " + result.sequence() + " of boot " + boot
                        + " was applied, where " + (pending == null ? "none" : pending.sequence) + " was due");
            }
            releaseCapacity(pending);
            finish(pending, CommandOutcome.of(result));
        }
    }

    /** Completes the commands below this sequence number. Their results are lost unless the list has them. */
    void completeBelow(long sequence, List<SessionResult> cachedResults) {
        long lastRefused = cachedResults.stream()
                .filter(result -> result.status().isRefusal())
                .mapToLong(SessionResult::sequence)
                .max()
                .orElse(0);
        Iterator<SessionResult> results = cachedResults.iterator();
        SessionResult next = results.hasNext() ? results.next() : null;
        while (!sent.isEmpty() && firstUnapplied() < sequence) {
            Pending pending = sent.removeFirst();
            while (next != null && next.sequence() < pending.sequence) {
                next = results.hasNext() ? results.next() : null;
            }
            releaseCapacity(pending);
            finish(
                    pending,
                    next != null && next.sequence() == pending.sequence
                            ? CommandOutcome.of(next)
                            : outcomeWithoutResult(pending.sequence, lastRefused));
        }
    }

    /** A command before one that its group has refused may have been refused too. */
    private CommandOutcome outcomeWithoutResult(long sequence, long lastRefused) {
        return sequence > lastRefused
                ? new CommandOutcome.ResultGone(null)
                : new CommandOutcome.Unknown(id, boot, sequence, "its group may have refused it", false);
    }

    /**
     * Completes the commands whose deadline has passed. Scans them only when a deadline may have passed.
     *
     * @param refusal the outcome of a command that is still waiting
     */
    void expire(long nowMillis, CommandOutcome refusal) {
        if (nowMillis < nextDeadlineMillis) {
            return;
        }
        nextDeadlineMillis = Long.MAX_VALUE;
        for (Pending pending : sent) {
            if (pending.completion != null && nowMillis >= pending.deadlineMillis) {
                finish(pending, NodeOutcomes.timedOut(id, boot, pending.sequence));
            }
            noteDeadline(pending);
        }
        for (Iterator<Pending> iterator = waiting.iterator(); iterator.hasNext(); ) {
            Pending pending = iterator.next();
            if (nowMillis >= pending.deadlineMillis) {
                iterator.remove();
                releaseCapacity(pending);
                finish(pending, refusal);
            } else {
                noteDeadline(pending);
            }
        }
    }

    private void noteDeadline(Pending pending) {
        if (pending.completion != null) {
            nextDeadlineMillis = Math.min(nextDeadlineMillis, pending.deadlineMillis);
        }
    }

    /** Answers all callers. Sent commands stay queued, because the removed node may be added again. */
    void onRemoved() {
        for (Pending pending : sent) {
            if (pending.completion != null) {
                finish(
                        pending,
                        new CommandOutcome.Unknown(id, boot, pending.sequence, NodeOutcomes.NODE_REMOVED, false));
            }
        }
        refuseWaiting(NodeOutcomes.REMOVED);
    }

    /** Answers all callers. Sent commands stay queued, but their results are not kept for a later lookup. */
    void onWithheld() {
        for (Pending pending : sent) {
            finish(pending, NodeOutcomes.withheldInFlight(id, boot, pending.sequence));
            pending.reportedUnknown = false;
        }
        refuseWaiting(NodeOutcomes.WITHHELD);
    }

    private void refuseWaiting(CommandOutcome refusal) {
        for (Pending pending = waiting.pollFirst(); pending != null; pending = waiting.pollFirst()) {
            releaseCapacity(pending);
            finish(pending, refusal);
        }
    }

    void close() {
        for (Pending pending : sent) {
            finish(pending, NodeOutcomes.closedInFlight(id, boot, pending.sequence));
        }
        for (Pending pending : waiting) {
            finish(pending, NodeOutcomes.CLOSED);
        }
        sent.clear();
        waiting.clear();
        duties.clear();
    }

    private void releaseCapacity(Pending pending) {
        if (pending.kind == Command.Kind.COMMAND) {
            limiter.release(pending.payloadBytes);
        }
    }

    private void finish(Pending pending, CommandOutcome outcome) {
        SubmittedCommand.Completion completion = pending.completion;
        pending.completion = null;
        if (completion != null) {
            completion.complete(outcome);
        }
        if (pending.reportedUnknown && !(outcome instanceof CommandOutcome.Unknown)) {
            lateOutcomes.add(pending.sequence, outcome);
        }
        pending.reportedUnknown |= outcome instanceof CommandOutcome.Unknown;
    }

    // ---- queries --------------------------------------------------------------------------------------------

    /** See {@link NodeSession#ask}. */
    boolean ask(long sequence, long deadlineMillis, SubmittedCommand.Completion completion) {
        CommandOutcome known = lateOutcomes.get(sequence);
        if (known != null) {
            completion.complete(known);
            return true;
        }
        if (sequence < firstUnapplied() || sequence >= nextSequence) {
            return false;
        }
        for (Pending pending : sent) {
            if (pending.sequence == sequence) {
                if (pending.completion != null) {
                    return false; // another caller is still waiting
                }
                pending.completion = completion;
                pending.deadlineMillis = deadlineMillis;
                noteDeadline(pending);
                return true;
            }
        }
        return false;
    }

    /** Returns the lowest sequence number that is not applied yet. */
    long firstUnapplied() {
        return nextSequence - sent.size();
    }

    /** Returns the lowest unused sequence number. */
    long nextSequence() {
        return nextSequence;
    }

    boolean isEmpty() {
        return sent.isEmpty() && waiting.isEmpty() && duties.isEmpty();
    }

    /** Returns the earliest time at which {@link #expire} can have an effect. */
    long nextDeadlineMillis() {
        return isEmpty() ? Long.MAX_VALUE : nextDeadlineMillis;
    }

    boolean hasSent() {
        return !sent.isEmpty();
    }

    /** Whether the sent commands together have more than this many bytes. */
    boolean hasSentMoreThan(long bytesMax) {
        long bytes = 0;
        for (Pending pending : sent) {
            bytes += pending.encodedLength();
            if (bytes > bytesMax) {
                return true;
            }
        }
        return false;
    }

    private static final class Pending {
        private Command.Kind kind;
        private byte[] payload;

        /** Saves a cache miss, because another thread has written the payload. */
        private int payloadBytes;

        private long deadlineMillis;
        /** Null once the caller has an outcome, and for commands without a caller. */
        private SubmittedCommand.@Nullable Completion completion;

        /** Whether the caller received an unknown outcome and may ask again. */
        private boolean reportedUnknown;

        private int requiredRelease;
        private long sequence;
        private @Nullable Command command;
        private boolean wasForwarded;

        Pending(
                Command.Kind kind,
                byte[] payload,
                SubmittedCommand.@Nullable Completion completion,
                long deadlineMillis) {
            this.kind = kind;
            this.payload = payload;
            this.payloadBytes = payload.length;
            this.completion = completion;
            this.deadlineMillis = deadlineMillis;
        }

        int encodedLength() {
            return Command.OVERHEAD_BYTES + payloadBytes;
        }
    }
}

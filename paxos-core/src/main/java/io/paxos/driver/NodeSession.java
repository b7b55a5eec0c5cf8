// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.apply.AppliedReport;
import io.paxos.apply.InstallResult;
import io.paxos.apply.MemberTableCodec;
import io.paxos.apply.NodeAddress;
import io.paxos.apply.NodeProcesses;
import io.paxos.message.Message.RefusalReason;
import io.paxos.model.Command;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.protocol.Backlog;
import io.paxos.session.SessionResult;
import io.paxos.session.client.CommandOutcome;
import io.paxos.session.client.RetryBackoff;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The node's own session. Numbers locally submitted commands, passes them to the core in order, resends them until they
 * are applied, and reports their outcomes.
 * <pre>
 *   waiting ── passed to the core ──▶ sent ── applied here ──▶ done: Applied or ResultGone
 *      │  ▲                             │
 *      │  └── refused here at once ─────┤
 *      │                                └── deadline ──▶ Unknown for the caller; still resent until applied,
 *      └── deadline ──▶ NoLeader or Overloaded           because later commands cannot be applied before it
 * </pre>
 *
 * <p>After a leader change, a gap in the applied sequence numbers or a refusal, the session resends all commands from
 * the first that may be lost. After a mere timeout it resends only the oldest chunk of commands, as a <em>probe</em>.
 * This keeps retries from overloading a slow cluster. If exactly that chunk is then applied, the following ones were
 * probably lost too. The next probe follows at once, until all commands that had timed out are applied.
 */
final class NodeSession {

    private static final int LATE_OUTCOMES_MAX = 1_024;

    private final SessionId id;
    private final long boot;
    private final long processId;
    private final int chunkBytesMax;
    private final SubmissionLimiter limiter;
    private final RetryBackoff backoff;

    /** Commands not yet passed to the core, in submission order. */
    private final ArrayDeque<Pending> waiting = new ArrayDeque<>();

    /** Commands passed to the core but not yet applied. Their sequence numbers are consecutive. */
    private final ArrayDeque<Pending> sent = new ArrayDeque<>();

    private long nextSequence = 1;

    /** The next sequence number to pass to the core; at most {@link #nextSequence}. */
    private long cursor = 1;

    /** Where the cursor resumes after a probe; 0 if no probe is in progress. */
    private long cursorAfterProbe;

    /** The sequence number that follows the chunk of the last probe. */
    private long probedBelow;

    /** The commands below this sequence number were in flight at the timeout that started the probes. */
    private long timedOutBelow;

    private boolean leaderTakesCommands;
    private boolean leaderWasOverloaded;
    private long pausedUntilMillis = Long.MIN_VALUE;
    private long probeAtMillis = Long.MAX_VALUE;
    private boolean isProbeDeferred;
    private long nextDeadlineMillis = Long.MAX_VALUE;

    /**
     * The missing sequence number that caused the last resend. Each later command that reaches the log reports the same
     * number as missing, but one resend is enough.
     */
    private long lastResentGap;

    private boolean open;

    /** Bounded cache of the final outcomes of commands that were reported as unknown, by sequence number. */
    private final TreeMap<Long, CommandOutcome> lateOutcomes = new TreeMap<>();

    NodeSession(
            SessionId id,
            long boot,
            long processId,
            int chunkBytesMax,
            SubmissionLimiter limiter,
            RetryBackoff backoff) {
        this.id = id;
        this.boot = boot;
        this.processId = processId;
        this.chunkBytesMax = chunkBytesMax;
        this.limiter = limiter;
        this.backoff = backoff;
        waiting.add(new Pending(
                Command.Kind.SESSION_OPEN, NodeProcesses.openingPayloadOf(processId), null, Long.MAX_VALUE));
    }

    void submit(SubmittedCommand submission, long nowMillis) {
        long deadline = nowMillis + submission.timeoutMillis();
        waiting.addLast(new Pending(Command.Kind.COMMAND, submission.payload(), submission.completion(), deadline));
        nextDeadlineMillis = Math.min(nextDeadlineMillis, deadline);
    }

    /** Submits a {@code NODE_ADDRESS} command, which has no caller and no deadline, unless an equal one is pending. */
    void submitAddress(NodeId node, NodeAddress address) {
        byte[] payload = MemberTableCodec.encodeAddress(node, address);
        Predicate<Pending> isSameCommand =
                other -> other.kind == Command.Kind.NODE_ADDRESS && Arrays.equals(other.payload, payload);
        if (waiting.stream().noneMatch(isSameCommand) && sent.stream().noneMatch(isSameCommand)) {
            waiting.addLast(new Pending(Command.Kind.NODE_ADDRESS, payload, null, Long.MAX_VALUE));
        }
    }

    // ---- sending --------------------------------------------------------------------------------------------

    /**
     * Handles a change or loss of the leader.
     *
     * @param takesCommands whether a leader is known and takes commands
     */
    void onLeaderChanged(boolean takesCommands) {
        leaderTakesCommands = takesCommands;
        if (takesCommands) {
            // The old leader may have lost any command. The session table skips duplicates of chosen ones.
            sendAgainFrom(firstUnapplied());
            backoff.reset();
            pausedUntilMillis = Long.MIN_VALUE;
            leaderWasOverloaded = false;
        }
    }

    /**
     * Returns the next chunk of commands for the core, or an empty list if nothing can be sent. The caller must report
     * the result with one of the {@code onChunk} methods before it asks again.
     */
    List<Command> nextChunk(long nowMillis) {
        if (!leaderTakesCommands || nowMillis < pausedUntilMillis) {
            return List.of();
        }
        if (nowMillis >= probeAtMillis && !isProbeDeferred && cursor > firstUnapplied()) {
            if (!isNextProbeDue()) { // a timeout causes this probe
                timedOutBelow = nextSequence;
            }
            cursorAfterProbe = cursor;
            cursor = firstUnapplied();
        }
        List<Command> chunk = new ArrayList<>();
        long bytes = 0;
        if (cursor < nextSequence) {
            long skip = cursor - firstUnapplied();
            for (Pending pending : sent) {
                if (skip-- > 0) {
                    continue;
                }
                Command command = commandOf(pending);
                if (!chunk.isEmpty() && bytes + command.encodedLength() > chunkBytesMax) {
                    return chunk;
                }
                chunk.add(command);
                bytes += command.encodedLength();
            }
        }
        if (cursorAfterProbe != 0) {
            return chunk;
        }
        while (!waiting.isEmpty()) {
            Pending pending = waiting.getFirst();
            int length = Command.OVERHEAD_BYTES + pending.payload.length;
            if (!chunk.isEmpty() && bytes + length > chunkBytesMax) {
                return chunk;
            }
            pending.sequence = nextSequence++;
            sent.addLast(waiting.removeFirst());
            chunk.add(commandOf(pending));
            bytes += length;
        }
        return chunk;
    }

    /** Defers the probe of a timeout while the link to the leader may still carry a large first copy. */
    void deferProbeDuring(Backlog backlog, long nowMillis) {
        isProbeDeferred = nowMillis >= probeAtMillis
                && backlog.excuses(probeAtMillis, nowMillis)
                && !isNextProbeDue()
                && isProbeLarge();
    }

    private boolean isProbeLarge() {
        long bytes = 0;
        for (Pending pending : sent) {
            bytes += Command.OVERHEAD_BYTES + pending.payload.length;
            if (bytes > Backlog.SMALL_BYTES_MAX) {
                return true;
            }
        }
        return false;
    }

    /** Whether the applied commands end exactly with the last probe, and later commands have timed out too. */
    private boolean isNextProbeDue() {
        return firstUnapplied() == probedBelow && probedBelow < timedOutBelow;
    }

    private Command commandOf(Pending pending) {
        Command command = pending.command;
        if (command == null) {
            command = new Command(pending.kind, id, boot, pending.sequence, firstUnapplied(), pending.payload);
            pending.command = command;
        }
        return command;
    }

    /** Records that the core accepted the chunk. The chunk can still be lost in transit. */
    void onChunkAccepted(List<Command> chunk, long nowMillis) {
        long last = chunk.get(chunk.size() - 1).sequence();
        for (Iterator<Pending> newestFirst = sent.descendingIterator(); newestFirst.hasNext(); ) {
            Pending pending = newestFirst.next();
            if (pending.wasForwarded) {
                break;
            }
            pending.wasForwarded = true;
        }
        if (cursorAfterProbe != 0) {
            probedBelow = last + 1;
        }
        cursor = Math.max(last + 1, cursorAfterProbe);
        cursorAfterProbe = 0;
        leaderWasOverloaded = false;
        boolean servesAsProbe = nowMillis >= probeAtMillis && chunk.get(0).sequence() == firstUnapplied();
        if (probeAtMillis == Long.MAX_VALUE || servesAsProbe) {
            probeAtMillis = nowMillis + backoff.nextMillis();
        }
    }

    /**
     * Records that the core refused the chunk immediately. Commands on their first attempt have not left this node.
     * They return to waiting, so their callers can still get a definite failure.
     */
    void onChunkRejected(List<Command> chunk, RefusalReason reason, long nowMillis) {
        takeBack(chunk);
        pause(reason, nowMillis);
    }

    /** Records that the chunk must wait for a slow link. Unlike a refusal, this does not lengthen later pauses. */
    void onChunkPostponed(List<Command> chunk, long untilMillis) {
        long resumeAt = cursorAfterProbe;
        takeBack(chunk);
        cursor = Math.max(cursor, resumeAt); // a probe stays due, and is no reason to resend the later chunks
        leaderWasOverloaded = true;
        pausedUntilMillis = untilMillis;
    }

    private void takeBack(List<Command> chunk) {
        cursor = chunk.get(0).sequence();
        cursorAfterProbe = 0;
        Pending newest = sent.peekLast();
        while (newest != null && !newest.wasForwarded) {
            sent.removeLast();
            newest.command = null;
            waiting.addFirst(newest);
            nextSequence--;
            newest = sent.peekLast();
        }
        cursor = Math.min(cursor, nextSequence);
    }

    /**
     * Handles a refusal by another member. The commands stay in {@link #sent}, because a leader may have accepted an
     * earlier transmission of them.
     */
    void onRejectedRemotely(long firstSequence, RefusalReason reason, long nowMillis) {
        if (firstSequence >= firstUnapplied() && firstSequence < nextSequence) {
            sendAgainFrom(firstSequence);
            pause(reason, nowMillis);
        }
    }

    private void pause(RefusalReason reason, long nowMillis) {
        leaderWasOverloaded = reason == RefusalReason.OVERLOADED;
        if (nowMillis >= pausedUntilMillis) { // back off once per burst, although each chunk is refused separately
            pausedUntilMillis = nowMillis + backoff.nextMillis();
        }
    }

    private void sendAgainFrom(long sequence) {
        cursor = Math.min(cursor, sequence);
        cursorAfterProbe = 0;
    }

    // ---- outcomes -------------------------------------------------------------------------------------------

    /**
     * Whether the log shows that another process has run as this member, on a copy of its directory. The results in the
     * report may then belong to that process.
     */
    boolean showsAnotherProcess(AppliedReport report) {
        return report.superseded() || isAnotherProcess(report.ownProcessId());
    }

    /**
     * Whether an installed snapshot shows that another process has run as this member. A snapshot may lack process ids,
     * so this also checks for sequence numbers that this process has never used.
     */
    boolean showsAnotherProcess(InstallResult report) {
        return report.superseded()
                || isAnotherProcess(report.ownProcessId())
                || report.ownNextSequence() > nextSequence;
    }

    private boolean isAnotherProcess(long opener) {
        return opener != NodeProcesses.UNKNOWN && opener != processId;
    }

    /** Returns the error message for a node that stops because another process has run as this member. */
    String reasonToStopAsCopy() {
        return "another process of this member has used boot " + boot
                + " or a later one: this process runs on a copy of"
                + " its directory, and may have lost promises and votes. Do not start it again."
                + " Move this directory away, and start with an empty one and rejoin(true)";
    }

    /** Completes the applied commands, and resends after a gap. */
    void onApplied(AppliedReport report, long nowMillis) {
        for (SessionResult result : report.results()) {
            Pending pending = sent.pollFirst();
            if (pending == null || pending.sequence != result.sequence()) {
                throw new IllegalStateException("own command " + result.sequence() + " of boot " + boot
                        + " was applied, where " + (pending == null ? "none" : pending.sequence) + " was due");
            }
            open = true;
            releaseCapacity(pending);
            finish(pending, CommandOutcome.of(result));
        }
        if (!report.results().isEmpty()) {
            cursor = Math.max(cursor, firstUnapplied());
            backoff.reset();
            if (pausedUntilMillis > nowMillis) {
                pausedUntilMillis = Math.min(pausedUntilMillis, nowMillis + backoff.nextMillis());
            }
            probeAtMillis = sent.isEmpty() ? Long.MAX_VALUE : nowMillis + backoff.nextMillis();
            if (isNextProbeDue()) {
                probeAtMillis = nowMillis;
            }
        }
        long gap = report.missingSequence();
        if (gap >= firstUnapplied() && gap < nextSequence && gap != lastResentGap) {
            lastResentGap = gap;
            sendAgainFrom(gap);
        }
    }

    /**
     * Completes the commands that an installed snapshot includes, using its session table.
     *
     * @param restoredNextSequence the next sequence number in the restored table
     * @param cachedResults the table's cached results in sequence order, all below {@code restoredNextSequence}
     */
    void onSnapshotInstalled(long restoredNextSequence, List<SessionResult> cachedResults, long nowMillis) {
        Iterator<SessionResult> results = cachedResults.iterator();
        SessionResult next = results.hasNext() ? results.next() : null;
        while (!sent.isEmpty() && firstUnapplied() < restoredNextSequence) {
            Pending pending = sent.removeFirst();
            while (next != null && next.sequence() < pending.sequence) {
                next = results.hasNext() ? results.next() : null;
            }
            releaseCapacity(pending);
            finish(
                    pending,
                    next != null && next.sequence() == pending.sequence
                            ? CommandOutcome.of(next)
                            : new CommandOutcome.ResultGone(null));
        }
        open = restoredNextSequence > 1;
        cursor = Math.max(cursor, firstUnapplied());
        cursorAfterProbe = 0;
        lastResentGap = 0;
        probeAtMillis = sent.isEmpty() ? Long.MAX_VALUE : nowMillis + backoff.nextMillis();
    }

    /** Completes the commands whose deadline has passed. Scans them only when a deadline may have passed. */
    void expire(long nowMillis) {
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
                finish(pending, leaderWasOverloaded ? NodeOutcomes.OVERLOADED : NodeOutcomes.NO_LEADER);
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

    /** Answers all callers on a removed node. Sent commands stay queued, because the node may be added again. */
    void onRemoved() {
        for (Pending pending : sent) {
            if (pending.completion != null) {
                finish(pending, new CommandOutcome.Unknown(id, boot, pending.sequence, NodeOutcomes.NODE_REMOVED));
            }
        }
        for (Iterator<Pending> iterator = waiting.iterator(); iterator.hasNext(); ) {
            Pending pending = iterator.next();
            if (pending.kind == Command.Kind.COMMAND) {
                iterator.remove();
                releaseCapacity(pending);
                finish(pending, NodeOutcomes.REMOVED);
            }
        }
    }

    /** Completes all pending commands as unknown or closed. The session must not be used afterwards. */
    void close() {
        for (Pending pending : sent) {
            finish(pending, NodeOutcomes.closedInFlight(id, boot, pending.sequence));
        }
        for (Pending pending : waiting) {
            finish(pending, NodeOutcomes.CLOSED);
        }
        sent.clear();
        waiting.clear();
    }

    private void releaseCapacity(Pending pending) {
        if (pending.kind == Command.Kind.COMMAND) {
            limiter.release(pending.payload.length);
        }
    }

    private void finish(Pending pending, CommandOutcome outcome) {
        SubmittedCommand.Completion completion = pending.completion;
        pending.completion = null;
        if (completion != null) {
            completion.complete(outcome);
        }
        if (pending.reportedUnknown && !(outcome instanceof CommandOutcome.Unknown)) {
            lateOutcomes.put(pending.sequence, outcome);
            if (lateOutcomes.size() > LATE_OUTCOMES_MAX) {
                lateOutcomes.pollFirstEntry();
            }
        }
        pending.reportedUnknown |= outcome instanceof CommandOutcome.Unknown;
    }

    // ---- outcome queries ------------------------------------------------------------------------------------

    /**
     * Requests the final outcome of a command that this process submitted and reported as unknown.
     *
     * @return whether the completion is called, at the deadline at the latest; false if the command is not tracked or
     *     another caller waits for it
     */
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

    SessionId id() {
        return id;
    }

    /** Whether this node has applied the {@code SESSION_OPEN} command. */
    boolean isOpen() {
        return open;
    }

    /** The lowest sequence that is not applied yet. */
    private long firstUnapplied() {
        return nextSequence - sent.size();
    }

    private static final class Pending {
        private final Command.Kind kind;
        private final byte[] payload;
        private long deadlineMillis;
        /** Null once the caller has an outcome, and for commands without a caller. */
        private SubmittedCommand.@Nullable Completion completion;

        /** Whether the caller received an unknown outcome and may ask again. */
        private boolean reportedUnknown;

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
            this.completion = completion;
            this.deadlineMillis = deadlineMillis;
        }
    }
}

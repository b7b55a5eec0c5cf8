// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import io.paxos.internal.base.CopyAdvice;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.admission.ReleaseCodec;
import io.paxos.internal.base.admission.WitnessGate;
import io.paxos.internal.message.Message.RefusalReason;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.EarlyResults;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.MemberTableCodec;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.apply.NodeProcesses;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.RetryBackoff;
import io.paxos.internal.node.driver.TickPort;
import io.paxos.internal.node.driver.member.MemberReleases;
import io.paxos.internal.protocol.Backlog;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.List;

/**
 * The node's own session. Numbers locally submitted commands, passes them to the core in order, resends them until they
 * are applied, and reports their outcomes. {@link OwnCommands} holds the commands, and this class decides when to send
 * them.
 *
 * <p>After a leader change, a gap in the applied sequence numbers or a refusal, the session resends all commands from
 * the first that may be lost. After a mere timeout it resends only the oldest chunk of commands, as a <em>probe</em>.
 * This keeps retries from overloading a slow cluster. If exactly that chunk is then applied, the following ones were
 * probably lost too. The next probe follows at once, until all commands that had timed out are applied.
 */
public final class NodeSession {

    private final SessionId id;
    private final long boot;
    private final long processId;
    private int chunkBytesMax;
    private final OwnCommands commands;
    private final RetryBackoff backoff;

    /** The next sequence number to pass to the core; at most the next unused one. */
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

    /**
     * The missing sequence number that caused the last resend. Each later command that reaches the log reports the same
     * number as missing, but one resend is enough.
     */
    private long lastResentGap;

    private boolean open;

    public NodeSession(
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
        this.commands = new OwnCommands(id, boot, limiter);
        this.backoff = backoff;
        if (!id.isOfWitness()) { // A witness keeps no session table, and so would never see a result.
            commands.submitOnce(Command.Kind.SESSION_OPEN, NodeProcesses.openingPayloadOf(processId));
        }
    }

    public void submit(SubmittedCommand submission, long nowMillis) {
        commands.submit(submission, nowMillis);
    }

    /** Submits a {@code NODE_ADDRESS} command, which has no caller and no deadline, unless an equal one is pending. */
    public void submitAddress(NodeId node, NodeAddress address) {
        commands.submitOnce(Command.Kind.NODE_ADDRESS, MemberTableCodec.encodeAddress(node, address));
    }

    /** Like {@link #submitAddress}, for a {@code RANGE_STEP}. */
    public void submitRange(GroupRange range) {
        commands.submitOnce(Command.Kind.RANGE_STEP, range.encode());
    }

    /** Submits a rise of the agreed release, unless an equal one is pending. */
    public void submitRelease(int release) {
        commands.submitOnce(Command.Kind.AGREED_RELEASE, ReleaseCodec.payloadOf(release));
    }

    /** Replaces the pending rises with ticks. The log applies either the rise or its tick. */
    public void withdrawRises() {
        commands.replaceWithTicks(Command.Kind.AGREED_RELEASE);
    }

    /** Submits an {@code EXCHANGE} command, unless one is pending. Returns whether it did. */
    public boolean submitExchange(byte[] payload) {
        boolean isFree = !commands.hasPending(Command.Kind.EXCHANGE);
        if (isFree) {
            commands.submitOnce(Command.Kind.EXCHANGE, payload);
        }
        return isFree;
    }

    /** Submits a command without an effect, unless one is pending. It gives an idle log a later commit time. */
    public void submitTick() {
        commands.submitOnce(Command.Kind.TICK, new byte[0]);
    }

    // ---- sending --------------------------------------------------------------------------------------------

    /**
     * Handles a change or loss of the leader.
     *
     * @param takesCommands whether a leader is known and takes commands
     */
    public void onLeaderChanged(boolean takesCommands) {
        leaderTakesCommands = takesCommands;
        if (takesCommands) {
            // The old leader may have lost any command. The session table skips duplicates of chosen ones.
            sendAgainFrom(commands.firstUnapplied());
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
        if (nowMillis >= probeAtMillis && !isProbeDeferred && cursor > commands.firstUnapplied()) {
            if (!isNextProbeDue()) { // a timeout causes this probe
                timedOutBelow = commands.nextSequence();
            }
            cursorAfterProbe = cursor;
            cursor = commands.firstUnapplied();
        }
        return commands.chunkFrom(cursor, chunkBytesMax, cursorAfterProbe == 0);
    }

    void setChunkBytesMax(int bytes) {
        chunkBytesMax = bytes;
    }

    /** Returns the chunk as the leader must get it. See {@link WitnessGate}. */
    List<Command> forLeader(List<Command> chunk) {
        return commands.witnessGate.isFull() ? WitnessGate.vouchFor(chunk) : chunk;
    }

    /** Defers the probe of a timeout while the link to the leader may still carry a large first copy. */
    void deferProbeDuring(Backlog backlog, long nowMillis) {
        isProbeDeferred = nowMillis >= probeAtMillis
                && backlog.excuses(probeAtMillis, nowMillis)
                && !isNextProbeDue()
                && commands.hasSentMoreThan(Backlog.SMALL_BYTES_MAX);
    }

    /** Whether the applied commands end exactly with the last probe, and later commands have timed out too. */
    private boolean isNextProbeDue() {
        return commands.firstUnapplied() == probedBelow && probedBelow < timedOutBelow;
    }

    /** Records that the core accepted the chunk. The chunk can still be lost in transit. */
    void onChunkAccepted(List<Command> chunk, long nowMillis) {
        long last = chunk.get(chunk.size() - 1).sequence();
        commands.onForwarded();
        if (cursorAfterProbe != 0) {
            probedBelow = last + 1;
        }
        cursor = Math.max(last + 1, cursorAfterProbe);
        cursorAfterProbe = 0;
        leaderWasOverloaded = false;
        boolean servesAsProbe = nowMillis >= probeAtMillis && chunk.get(0).sequence() == commands.firstUnapplied();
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
        commands.takeBackUnforwarded();
        cursor = Math.min(cursor, commands.nextSequence());
    }

    /**
     * Handles a refusal by another member. The commands keep their numbers, because a leader may have accepted an
     * earlier transmission of them.
     */
    public void onRejectedRemotely(long firstSequence, RefusalReason reason, long nowMillis) {
        if (firstSequence >= commands.firstUnapplied() && firstSequence < commands.nextSequence()) {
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
    public boolean showsAnotherProcess(AppliedReport report) {
        return report.superseded() || isAnotherProcess(report.ownProcessId());
    }

    public boolean showsAnotherProcess(EarlyResults early) {
        return early.superseded() || isAnotherProcess(early.ownProcessId());
    }

    /**
     * Whether an installed snapshot shows that another process has run as this member. A snapshot may lack process ids,
     * so this also checks for sequence numbers that this process has never used.
     */
    public boolean showsAnotherProcess(InstallResult report) {
        return report.superseded()
                || isAnotherProcess(report.ownProcessId())
                || report.ownNextSequence() > commands.nextSequence();
    }

    private boolean isAnotherProcess(long opener) {
        return opener != NodeProcesses.UNKNOWN && opener != processId;
    }

    /** Returns the error message for a node that stops because another process has run as this member. */
    public String reasonToStopAsCopy() {
        return "another process of this member has used boot " + boot
                + " or a later one: this process runs on a copy of"
                + " its directory, and may have lost promises and votes. Do not start it again. "
                + CopyAdvice.REPLACE_DIRECTORY;
    }

    public void onEarlyResults(EarlyResults early, long nowMillis) {
        commands.completeApplied(early.results());
        open = true;
        restartRetries(nowMillis);
    }

    /** Completes the applied commands, and resends after a gap. */
    public void onApplied(AppliedReport report, long nowMillis) {
        commands.completeApplied(report.results());
        if (!report.results().isEmpty()) {
            open = true;
            restartRetries(nowMillis);
        } else if (pausedUntilMillis > nowMillis) {
            // The leader's queue moves again. A pause that grew during a stall could leave the whole cluster idle.
            pausedUntilMillis = Math.min(pausedUntilMillis, nowMillis + backoff.firstMillis());
        }
        long gap = report.missingSequence();
        boolean isNew = gap != lastResentGap || report.isResumed();
        if (gap >= commands.firstUnapplied() && gap < commands.nextSequence() && isNew) {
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
    public void onSnapshotInstalled(long restoredNextSequence, List<SessionResult> cachedResults, long nowMillis) {
        commands.completeBelow(restoredNextSequence, cachedResults);
        open = restoredNextSequence > 1;
        cursorAfterProbe = 0;
        lastResentGap = 0;
        restartRetries(nowMillis); // The node saw no results while it waited, so its timeouts proved nothing.
    }

    /** Returns to the shortest delays, because the applied state has advanced. */
    private void restartRetries(long nowMillis) {
        cursor = Math.max(cursor, commands.firstUnapplied());
        backoff.reset();
        if (pausedUntilMillis > nowMillis) {
            pausedUntilMillis = Math.min(pausedUntilMillis, nowMillis + backoff.nextMillis());
        }
        probeAtMillis = commands.hasSent() ? nowMillis + backoff.nextMillis() : Long.MAX_VALUE;
        if (isNextProbeDue()) {
            probeAtMillis = nowMillis;
        }
    }

    /** Completes the commands whose deadline has passed. */
    public void expire(long nowMillis) {
        commands.expire(nowMillis, refusalOfWaiting());
    }

    private CommandOutcome refusalOfWaiting() {
        if (leaderTakesCommands && commands.witnessGate.isFull()) {
            return NodeOutcomes.WITNESS_FULL;
        }
        return leaderWasOverloaded ? NodeOutcomes.OVERLOADED : NodeOutcomes.NO_LEADER;
    }

    public void setWitnessFull(boolean isFull) {
        commands.witnessGate.setFull(isFull);
    }

    /** Returns the release that the next command to be sent needs, or 0. */
    public int awaitedRelease() {
        return commands.awaitedRelease();
    }

    public void setReleases(MemberReleases releases) {
        commands.setReleases(releases);
    }

    /** Answers all callers on a removed node. */
    public void onRemoved() {
        commands.onRemoved();
    }

    /** Answers all callers, because this node withholds its results. */
    public void onWithheld() {
        commands.onWithheld();
    }

    /** Completes all pending commands as unknown or closed. The session must not be used afterwards. */
    public void close() {
        commands.close();
    }

    /**
     * Requests the final outcome of a command that this process submitted and reported as unknown.
     *
     * @return whether the completion is called, at the deadline at the latest; false if the command is not tracked or
     *     another caller waits for it
     */
    public boolean ask(long sequence, long deadlineMillis, SubmittedCommand.Completion completion) {
        return commands.ask(sequence, deadlineMillis, completion);
    }

    /** Returns the sequence number of the oldest command that is sent, but not applied. Without one, returns 0. */
    public long oldestSent() {
        return commands.hasSent() ? commands.firstUnapplied() : 0;
    }

    public SessionId id() {
        return id;
    }

    /** Whether this node has applied the {@code SESSION_OPEN} command. */
    public boolean isOpen() {
        return open || id.isOfWitness();
    }

    public boolean isEmpty() {
        return commands.isEmpty();
    }

    /** Whether commands are in flight to a leader, or wait for their next attempt. */
    public boolean awaitsLeader() {
        return leaderTakesCommands && !commands.isEmpty();
    }

    /** See {@link TickPort.Timed}. */
    public long dueMillis() {
        return awaitsLeader() ? 0 : nextDeadlineMillis();
    }

    public long nextDeadlineMillis() {
        return commands.nextDeadlineMillis();
    }
}

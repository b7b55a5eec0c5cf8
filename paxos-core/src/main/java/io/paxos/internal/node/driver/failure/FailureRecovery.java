// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.driver.DriverParts;
import io.paxos.internal.node.driver.JournalRead;
import io.paxos.internal.node.driver.failure.SkipRequest.Result;
import io.paxos.internal.node.driver.member.MemberDuties;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.internal.node.failure.FailureNotice;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.protocol.Event;
import io.paxos.message.Skip;
import io.paxos.model.Command;
import io.paxos.model.MembershipHistory;
import io.paxos.model.Position;
import io.paxos.model.Proposal;
import io.paxos.model.SlotRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a replica voting after its state machine has thrown, and leads it past the command.
 *
 * <pre>
 *   NONE ── the state machine throws ──▶ FAILED ── a skip is stored ──▶ REBUILDING ── up to the slot ──▶ NONE
 *                                          └── a majority has applied the slot ──▶ the node stops
 *   a start with a reported failure ──▶ RESTARTED ── a skip is stored, or the notice of a retry is chosen ──▶ NONE
 *   any ── a snapshot includes the slot ──▶ NONE
 * </pre>
 *
 * <p>Except in {@code NONE}, the state machine gets no new slots, and this class reads the log instead. Used only by
 * the driver's thread, unless a method allows others.
 */
public final class FailureRecovery {

    /** Like a missing leader, it makes a client try another member. */
    public static final ReadFailure READ_REFUSAL =
            ReadFailure.of(ReadFailure.Kind.NO_LEADER, "this node's state machine has failed");

    /** A member that answers none of this number of polls counts as silent. */
    private static final int SETTLE_POLLS = 3;

    private static final String REPORTING = "This node needs a leader to report the failure";

    private enum Stage {
        NONE,
        RESTARTED,
        FAILED,
        REBUILDING
    }

    private final DriverParts parts;
    private final MemberDuties duties;
    private final long boot;
    private final LongSupplier floor;
    private final long pollMillis;
    private final SkipExchange skips;
    private final SkipProposer proposer;

    private Stage stage = Stage.NONE;
    private @Nullable Incident incident;
    private volatile @Nullable FailureView view;

    /** The position of the failure while the stage is {@code RESTARTED}. */
    private volatile @Nullable Position retried;

    /** Whether the applying thread has a step whose report is missing. */
    private boolean awaitsStep;

    private long rebuiltSlot;
    private @Nullable JournalRead read;
    private long readAtMillis;
    private long pollAtMillis;
    private long noticeAtMillis;
    private long skipAtMillis;
    private long lastChosenMillis;
    private long lastPassedMillis;

    public FailureRecovery(DriverParts parts, MemberDuties duties, long boot, LongSupplier floor) {
        this.parts = parts;
        this.duties = duties;
        this.boot = boot;
        this.floor = floor;
        this.pollMillis = parts.options.timing().electionTimeoutMinMillis();
        this.skips = new SkipExchange(parts, floor);
        this.proposer =
                new SkipProposer(parts.options.failurePolicy() == FailurePolicy.SKIP, SETTLE_POLLS * pollMillis);
    }

    /** Continues with the file of an earlier process. Call it before the first iteration. */
    public void restore(FailureFile file) {
        skips.onStored(file.skips());
        ApplyFailure failure = file.failure();
        if (failure != null && failure.isReported() && !skips.isStored(failure.skip())) {
            parts.feed.hold();
            retried = failure.position();
            begin(Stage.RESTARTED, failure);
        }
    }

    public SkipExchange skips() {
        return skips;
    }

    public boolean isActive() {
        return stage != Stage.NONE;
    }

    /** Returns null unless the state machine has thrown in this process. Any thread may call this. */
    public @Nullable FailureView view() {
        return view;
    }

    /** Returns the reason for the health, if there is one. Any thread may call this. */
    public List<String> problems() {
        FailureView open = view;
        Position earlier = retried;
        if (earlier != null) {
            return List.of("an earlier process has failed at position " + earlier
                    + ". This node needs a leader to learn whether that command is skipped");
        }
        return open == null ? List.of() : List.of(open.describe());
    }

    private void begin(Stage first, ApplyFailure failure) {
        stage = first;
        incident = new Incident(failure);
        awaitsStep = false;
        read = null;
        readAtMillis = Long.MIN_VALUE;
        pollAtMillis = Long.MIN_VALUE;
        noticeAtMillis = Long.MIN_VALUE;
        skipAtMillis = Long.MIN_VALUE;
    }

    private void end() {
        stage = Stage.NONE;
        incident = null;
        view = null;
        retried = null;
        read = null;
        parts.feed.endHold();
        parts.commandFeeder.setPaused(false);
        parts.session.onLeaderChanged(parts.leaderMonitor.takesCommands()); // sends the waiting commands
    }

    // ---- input ----------------------------------------------------------------------------------------------

    /** The feed holds already. */
    public void onFailed(ApplyFailure failure) {
        view = new FailureView(failure, REPORTING, false);
        begin(Stage.FAILED, failure);
        parts.commandFeeder.setPaused(true);
    }

    public void onChosen(List<Proposal> chosen) {
        if (incident != null) {
            chosen.forEach(incident::read);
            lastChosenMillis = parts.clock.iterationMillis();
        } else if (parts.self.isWitness()) {
            skips.awaitDecisionsIn(chosen);
        }
    }

    public void onSkipsStored(List<Skip> all) {
        all.stream().filter(skip -> !skips.isStored(skip)).forEach(parts.ports::onSkipped);
        skips.onStored(all);
        if (incident == null || stage == Stage.REBUILDING || !skips.isStored(incident.failure.skip())) {
            return;
        }
        if (stage == Stage.RESTARTED) {
            end();
            return;
        }
        stage = Stage.REBUILDING;
        view = new FailureView(incident.failure, "The command is skipped, and this node rebuilds its state", false);
        proposer.onSkipped(parts.clock.iterationMillis());
        send(new ApplyTask.Rewind());
    }

    /** Reports the slot that a step of the rebuild has reached. */
    public void onRebuiltUpTo(long slot) {
        awaitsStep = false;
        rebuiltSlot = slot;
        if (incident != null && slot == incident.failure.slot() - 1) {
            end();
        }
    }

    public void onSnapshotInstalled(long slot) {
        if (incident != null && slot >= incident.failure.slot()) {
            proposer.end(Result.UNKNOWN, "this node has received a state from after the command");
            end();
        }
    }

    /** Handles an operator's request. A repetition of a request that has succeeded succeeds too. */
    public void skip(SkipRequest request) {
        ApplyFailure failure = incident == null ? null : incident.failure;
        boolean waits = stage == Stage.FAILED;
        // Several checks can share a position, so a stored skip there may be that of another one.
        boolean mayBeOpen = failure != null
                && failure.position().equals(request.position())
                && (waits || !failure.checksumText().equalsIgnoreCase(request.checksum()));
        if (!mayBeOpen
                && skips.stored().stream().anyMatch(skip -> skip.position().equals(request.position()))) {
            request.complete(Result.SKIPPED, "");
        } else if (failure != null && waits) {
            proposer.add(request, failure, parts.clock.iterationMillis());
        } else {
            request.complete(Result.REFUSED, "this node does not wait at a failed command; see its health");
        }
    }

    public void close() {
        proposer.end(Result.UNKNOWN, SkipRequest.Outcome.STOPPED.detail());
    }

    // ---- reading the log ------------------------------------------------------------------------------------

    /** Returns the next read of the journal, or null. */
    public @Nullable JournalRead nextRead(long id) {
        if (incident == null || read != null || awaitsStep || parts.clock.iterationMillis() < readAtMillis) {
            return null;
        }
        boolean rebuilds = stage == Stage.REBUILDING;
        long first = 1 + (rebuilds ? rebuiltSlot : incident.lastSlot());
        long last = rebuilds ? incident.failure.slot() - 1 : parts.feed.knownChosen();
        if (first <= last && first > floor.getAsLong()) {
            last = Math.min(last, first + parts.options.limits().pageSlotsMax() - 1);
            read = new JournalRead(
                    id, new SlotRange(first, last), parts.options.limits().pageBytesMax());
        }
        return read;
    }

    /** Takes the result of a journal read, unless another component has requested it. */
    public void onPageRead(JournalRead finished, List<Proposal> page) {
        if (!finished.equals(read)) {
            return;
        }
        read = null;
        if (page.isEmpty()) { // The journal has not yet recorded the slots as chosen, or they are being repaired.
            readAtMillis =
                    parts.clock.iterationMillis() + parts.options.timing().heartbeatMillis();
        } else if (stage == Stage.REBUILDING) {
            send(new ApplyTask.Repeat(page, parts.feed.applied()));
        } else {
            onChosen(page);
        }
    }

    private void send(ApplyTask.Recovery step) {
        awaitsStep = true;
        read = null;
        parts.workers.recover(step);
    }

    // ---- iterations -----------------------------------------------------------------------------------------

    public void endIteration() {
        Incident open = incident;
        if (open == null || awaitsStep) {
            return;
        }
        Skip decision = open.decision();
        if (stage == Stage.REBUILDING) {
            if (rebuiltSlot < floor.getAsLong()) { // A snapshot from before the failure was finished meanwhile.
                send(new ApplyTask.Rewind());
            }
        } else if (decision != null) {
            awaitsStep = true;
            skips.store(List.of(decision));
        } else if (stage == Stage.FAILED) {
            compareWithOthers(open, duties.members().history(), parts.clock.iterationMillis());
        } else if (publish(FailureNotice.Kind.RETRIES, open)) {
            end();
        }
    }

    /** Submits this member's notice from time to time. Returns whether the log holds it. */
    private boolean publish(FailureNotice.Kind kind, Incident open) {
        Skip call = open.failure.skip();
        var notice = new FailureNotice(kind, parts.self, boot, new Skip(call.position(), call.check(), ""));
        boolean isChosen = open.contains(notice);
        if (!isChosen && maySubmit(noticeAtMillis)) {
            noticeAtMillis = submit(notice.toCommand());
        }
        return isChosen;
    }

    private boolean maySubmit(long dueMillis) {
        return parts.clock.iterationMillis() >= dueMillis && parts.leaderMonitor.takesCommands();
    }

    /** Returns when to submit the command again. */
    private long submit(Command command) {
        parts.core.stepAndDrain(new Event.CommandsSubmitted(List.of(command)));
        return parts.clock.iterationMillis() + parts.options.retryMillis();
    }

    private void compareWithOthers(Incident open, MembershipHistory members, long nowMillis) {
        ApplyFailure failure = open.failure;
        if (nowMillis >= pollAtMillis) {
            pollAtMillis = nowMillis + pollMillis;
            duties.askMembers();
        }
        if (open.observe(duties.recentlyApplied())) {
            lastPassedMillis = nowMillis;
        }
        boolean isPublished =
                publish(failure.isNew() ? FailureNotice.Kind.FAILED : FailureNotice.Kind.FAILED_IN_REPLAY, open);
        boolean isDue = proposer.isDue(open, members, nowMillis);
        // A skip counts only in the next slot. Attempts that followed each other at once could all miss theirs.
        boolean isLogIdle = open.lastSlot() == parts.feed.knownChosen()
                && nowMillis - lastChosenMillis >= parts.options.timing().heartbeatMillis();
        if (isDue && isPublished && isLogIdle && maySubmit(skipAtMillis)) {
            proposer.onProposed(open.lastSlot() + 1);
            skipAtMillis = submit(SkipCodec.commandFor(open.lastSlot() + 1, failure.skip()));
        }
        String advice =
                isPublished || !open.passedVoters(members).isEmpty() ? adviceFor(open, members, nowMillis) : REPORTING;
        view = new FailureView(failure, advice, !open.passedVoters(members).isEmpty());
        if (open.isOutvoted(members) && open.hasReadToPassed() && nowMillis - lastPassedMillis >= pollMillis) {
            send(new ApplyTask.GiveUp(advice));
        }
    }

    private String adviceFor(Incident open, MembershipHistory members, long nowMillis) {
        List<String> reasons = new ArrayList<>(open.obstacles(members));
        if (!open.passedVoters(members).isEmpty()) {
            return reasons.get(0)
                    + ". Restart this node with the build of those voters. If it fails again, replace its state";
        }
        reasons.addAll(open.risks(members));
        if (proposer.isRateLimited(nowMillis)) {
            reasons.add("automatic skips pause after " + SkipProposer.AUTOMATIC_PER_MINUTE_MAX + " in a minute");
        }
        return (reasons.isEmpty() ? "All voters have failed there" : "However, " + String.join("; ", reasons))
                + ". Keep all directories. Start a corrected build, or run `command skip "
                + open.failure.position() + " " + open.failure.checksumText()
                + "`. See docs/one-log/failed-commands.md";
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.JournalRead;
import io.paxos.internal.node.driver.LeaderMonitor;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.node.driver.command.CommandFeeder;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.failure.SkipRequest.Result;
import io.paxos.internal.node.driver.member.MemberDuties;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.internal.node.failure.FailureNotice;
import io.paxos.internal.node.failure.OpenFailure;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.MemberId;
import io.paxos.model.Position;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a replica voting after its state machine has thrown, and leads it past the command.
 *
 * <pre>
 *   NONE ── a call fails, changes nothing, and needs no operator ──▶ PAUSED ── a skip is stored ──▶ NONE
 *                                                                      │ no skip within five election timeouts,
 *                                                                      │ or none is possible without force
 *   NONE ── any other call fails ──────────────────────────────────▶ FAILED
 *   FAILED ── a skip is stored ──▶ REBUILDING ── the state is that before the slot or the call ──▶ NONE
 *   FAILED ── a majority has applied the slot ──▶ the node stops
 *   FAILED ── a voter has applied a command that this node has not tried ──▶ REBUILDING, and the node tries it
 *   a start with a reported failure ──▶ RESTARTED ── a skip is stored, or the notice of a retry is chosen ──▶ NONE
 *   any ── a snapshot includes the slot ──▶ NONE
 * </pre>
 *
 * <p>Callers notice a pause only as a delay. In the other stages except {@code NONE}, the node serves nothing, and the
 * state machine gets no new slots. Used only by the driver's thread, unless a method allows others.
 */
public final class FailureRecovery {

    /** Like a missing leader, it makes a client try another member. */
    public static final ReadFailure READ_REFUSAL =
            ReadFailure.of(ReadFailure.Kind.NO_LEADER, "this node's state machine has failed");

    /** A member that answers none of this number of polls counts as silent. */
    private static final int SETTLE_POLLS = 3;

    /** A pause may last this many election timeouts. That covers an election, and the first skip in a cold JVM. */
    private static final int PAUSE_TIMEOUTS = 5;

    private static final String REPORTING = "This node needs a leader to report the failure";

    private enum Stage {
        NONE,
        RESTARTED,
        PAUSED,
        FAILED,
        REBUILDING
    }

    private final MemberId self;
    private final Replica replica;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final FrameSender outbox;
    private final LeaderMonitor leaderMonitor;
    private final ApplyFeed feed;
    private final NodeSession session;
    private final CommandFeeder commandFeeder;
    private final DriverPorts ports;
    private final WorkerPorts workers;
    private final DriverOptions options;
    private final MemberDuties duties;
    private final long boot;
    private final LongSupplier floor;
    private final long pollMillis;
    private final SkipExchange skips;
    private final SkipProposer proposer;
    private final NoticeRetry noticeRetry;
    private final NoticeRetry skipRetry;

    private Stage stage = Stage.NONE;
    private @Nullable Incident incident;
    private volatile @Nullable FailureView view;

    /** Outlasts its incident until the state machine has applied all that it has read. */
    private @Nullable LogAfterFailure laterLog;

    /** The position of the failure while the stage is {@code RESTARTED}. */
    private volatile @Nullable Position retried;

    /** Whether the applying thread has a step whose report is missing. */
    private boolean awaitsStep;

    private long rebuiltSlot;
    private @Nullable JournalRead read;
    private long readAtMillis;
    private long pollAtMillis = Long.MIN_VALUE;
    private long pauseEndMillis;
    private long lastChosenMillis;
    private long lastPassedMillis;

    public FailureRecovery(
            MemberId self,
            Replica replica,
            EffectExecutor core,
            PauseAwareClock clock,
            FrameSender outbox,
            LeaderMonitor leaderMonitor,
            ApplyFeed feed,
            NodeSession session,
            CommandFeeder commandFeeder,
            DriverPorts ports,
            WorkerPorts workers,
            DriverOptions options,
            MemberDuties duties,
            long boot,
            LongSupplier floor) {
        this.self = self;
        this.replica = replica;
        this.core = core;
        this.clock = clock;
        this.outbox = outbox;
        this.leaderMonitor = leaderMonitor;
        this.feed = feed;
        this.session = session;
        this.commandFeeder = commandFeeder;
        this.ports = ports;
        this.workers = workers;
        this.options = options;
        this.duties = duties;
        this.boot = boot;
        this.floor = floor;
        this.pollMillis = options.timing().electionTimeoutMinMillis();
        this.skips = new SkipExchange(self, outbox, feed, workers, floor);
        this.noticeRetry = new NoticeRetry(clock, leaderMonitor);
        this.skipRetry = new NoticeRetry(clock, leaderMonitor);
        this.proposer = new SkipProposer(SETTLE_POLLS * pollMillis);
    }

    /** Continues with the file of an earlier process. Call it before the first iteration. */
    public void restore(FailureFile file) {
        skips.onStored(file.skips(), 0);
        ApplyFailure failure = file.failure();
        if (failure != null && failure.isReported() && !skips.isStored(failure.skip())) {
            feed.hold();
            retried = failure.position();
            begin(Stage.RESTARTED, new OpenFailure(failure, OpenFailure.Cause.THROWN, null, Attendance.ALL_IN, false));
        }
    }

    public SkipExchange skips() {
        return skips;
    }

    /** Returns whether the node serves nothing because of a failed command. That excludes a short pause. */
    public boolean isActive() {
        return stage != Stage.NONE && stage != Stage.PAUSED;
    }

    /** Returns whether each iteration must call {@link #endIteration}. */
    public boolean hasWork() {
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

    private void begin(Stage first, OpenFailure open) {
        long slot = open.failure().slot();
        laterLog = laterLog == null ? new LogAfterFailure(slot) : laterLog.continueAt(slot);
        incident = new Incident(self, open, membersAt(open), laterLog);
        stage = first;
        awaitsStep = false;
        read = null;
        readAtMillis = Long.MIN_VALUE;
        noticeRetry.reset();
        skipRetry.reset();
    }

    private MembershipHistory membersAt(OpenFailure open) {
        Founding founding = Objects.requireNonNull(outbox.founding(), "a slot is chosen before the founding");
        return open.members() != null ? open.members() : MembershipHistory.founded(founding.membership());
    }

    private void end() {
        boolean wasPaused = stage == Stage.PAUSED;
        stage = Stage.NONE;
        incident = null;
        view = null;
        retried = null;
        read = null;
        proposer.onRecovered(clock.iterationMillis());
        feed.endHold();
        commandFeeder.resume();
        if (!wasPaused) {
            session.onLeaderChanged(leaderMonitor.takesCommands()); // sends the waiting commands
        }
    }

    // ---- input ----------------------------------------------------------------------------------------------

    /** The applying thread keeps the slots from the failed one on, and continues by itself after the skip. */
    public void onPaused(OpenFailure open, Throwable thrown) {
        long nowMillis = clock.iterationMillis();
        begin(Stage.PAUSED, open);
        proposer.onFailed(open.failure(), nowMillis);
        pauseEndMillis = nowMillis + PAUSE_TIMEOUTS * options.timing().electionTimeoutMaxMillis();
        commandFeeder.hold();
        ports.onApplyPaused(thrown);
    }

    /** The feed holds already. */
    public void onFailed(OpenFailure open) {
        view = new FailureView(open.failure(), REPORTING, false);
        if (stage != Stage.PAUSED) {
            proposer.onFailed(open.failure(), clock.iterationMillis());
        }
        begin(Stage.FAILED, open);
        commandFeeder.refuseClients();
    }

    /** Takes slots that the applying thread keeps during a pause. */
    public void onHeld(List<Proposal> slots) {
        if (incident != null) {
            onChosen(slots);
        }
    }

    public void onChosen(List<Proposal> chosen) {
        if (incident != null) {
            for (Proposal slot : chosen) {
                if (incident.log.read(slot)) {
                    lastChosenMillis = clock.iterationMillis();
                }
            }
        } else if (self.isWitness()) {
            skips.awaitDecisionsIn(chosen);
        }
    }

    /** Reports that skips are durable, and that the earlier ones up to the slot are deleted. */
    public void onSkipsStored(List<Skip> added, long trimmedSlot) {
        added.stream().filter(skip -> !skips.isStored(skip)).forEach(ports::onSkipped);
        skips.onStored(added, trimmedSlot);
        Incident open = incident;
        if (open == null || stage == Stage.REBUILDING || !skips.isStored(open.failure.skip())) {
            return;
        }
        proposer.onSkipped(open.failure);
        if (stage == Stage.FAILED) {
            repair(
                    open,
                    "The command is skipped, and this node "
                            + (open.open.cause().keepsState() ? "continues" : "rebuilds its state"));
        } else {
            end();
        }
    }

    private void repair(Incident open, String advice) {
        stage = Stage.REBUILDING;
        view = new FailureView(open.failure, advice, false);
        send(open.open.cause().keepsState() ? new ApplyTask.Resume() : new ApplyTask.Rewind());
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
        boolean waits = stage == Stage.FAILED || stage == Stage.PAUSED;
        // Several checks can share a position, so a stored skip there may be that of another one.
        boolean mayBeOpen = failure != null
                && failure.position().equals(request.position())
                && (waits || !failure.checksumText().equalsIgnoreCase(request.checksum()));
        if (!mayBeOpen && skips.isStoredAt(request.position())) {
            request.complete(Result.SKIPPED, "");
        } else if (failure != null && waits) {
            proposer.add(request, failure, clock.iterationMillis());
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
        if (incident == null || read != null || awaitsStep || clock.iterationMillis() < readAtMillis) {
            return null;
        }
        boolean rebuilds = stage == Stage.REBUILDING;
        long first = 1 + (rebuilds ? rebuiltSlot : incident.log.lastSlot());
        long last = rebuilds ? incident.failure.slot() - 1 : feed.knownChosen();
        boolean isHeld = stage == Stage.PAUSED && first <= feed.lastFedSlot();
        if (first <= last && first > floor.getAsLong() && !isHeld) {
            last = Math.min(last, first + options.limits().pageSlotsMax() - 1);
            read = new JournalRead(
                    id, new SlotRange(first, last), options.limits().pageBytesMax());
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
            readAtMillis = clock.iterationMillis() + options.timing().heartbeatMillis();
        } else if (stage == Stage.REBUILDING) {
            send(new ApplyTask.Repeat(page, feed.applied()));
        } else {
            onChosen(page);
        }
    }

    private void send(ApplyTask.Recovery step) {
        awaitsStep = true;
        read = null;
        workers.recover(step);
    }

    // ---- iterations -----------------------------------------------------------------------------------------

    public void endIteration() {
        Incident open = incident;
        if (open == null && laterLog != null && laterLog.lastSlot() <= feed.applied()) {
            laterLog = null;
        }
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
        } else if (stage != Stage.RESTARTED) {
            compareWithOthers(open, duties.members().history(), clock.iterationMillis());
        } else if (publish(FailureNotice.Kind.RETRIES, open)) {
            end();
        }
    }

    /** Submits this member's notice from time to time. Returns whether the log holds it. */
    private boolean publish(FailureNotice.Kind kind, Incident open) {
        Skip call = open.failure.skip();
        var notice = new FailureNotice(kind, self, boot, new Skip(call.position(), call.check(), ""));
        boolean isChosen = open.contains(notice);
        if (!isChosen && noticeRetry.isDue()) {
            submit(notice.toCommand(), noticeRetry);
        }
        return isChosen;
    }

    private void submit(Command command, NoticeRetry retry) {
        retry.onSubmitted(options.retryMillis());
        core.stepAndDrain(new Event.CommandsSubmitted(List.of(command)));
    }

    private void compareWithOthers(Incident open, MembershipHistory members, long nowMillis) {
        if (nowMillis >= pollAtMillis) {
            pollAtMillis = nowMillis + pollMillis;
            duties.askMembers();
        }
        if (open.observe(duties.recentlyApplied())) {
            lastPassedMillis = nowMillis;
        }
        boolean isPassed = open.isPassed(members);
        if (stage == Stage.FAILED && isPassed && !open.open.cause().wasCalled()) {
            // Without force, no skip can follow a voter that has applied the command. The notice reveals an earlier
            // one.
            if (publish(FailureNotice.Kind.RETRIES, open)) {
                repair(open, "Another voter has applied the command, so this node tries it");
            }
            return;
        }
        boolean isPublished =
                publish(open.failure.isNew() ? FailureNotice.Kind.FAILED : FailureNotice.Kind.FAILED_IN_REPLAY, open);
        // This runs in each iteration, often in a cold JVM. So the costly judgement comes last, unless a request needs
        // it.
        boolean mayPropose = isPublished && mayProposeSkip(open, nowMillis);
        if ((mayPropose || proposer.hasRequest()) && proposer.isDue(open, members, nowMillis) && mayPropose) {
            proposer.onProposed(open.log.lastSlot() + 1);
            submit(SkipCodec.commandFor(open.log.lastSlot() + 1, open.failure.skip()), skipRetry);
        }
        if (stage == Stage.PAUSED) {
            boolean isFutile = isPassed
                    ? nowMillis - lastPassedMillis >= pollMillis
                    : open.hasLastingRisk(members) && open.log.lastSlot() == feed.knownChosen();
            if (nowMillis >= pauseEndMillis || isFutile) {
                send(new ApplyTask.EndPause(open.failure.skip()));
            }
            return;
        }
        String advice = isPublished || isPassed ? FailureAdvice.of(open, members) : REPORTING;
        view = new FailureView(open.failure, advice, isPassed);
        if (open.isOutvoted(members) && open.hasReadToPassed() && nowMillis - lastPassedMillis >= pollMillis) {
            send(new ApplyTask.GiveUp(advice));
        }
    }

    /**
     * A skip counts only in the next slot. The leader knows when that slot is free. Another member waits for an idle
     * log, because attempts that followed each other at once could all miss theirs.
     */
    private boolean mayProposeSkip(Incident open, long nowMillis) {
        if (open.log.lastSlot() != feed.knownChosen()) {
            return false;
        }
        if (leaderMonitor.isSelfLeading() && !proposer.isInFlight(open)) {
            ReplicaStatus status = replica.status();
            if (status.inFlightSlots() == 0 && status.pendingBytes() == 0) {
                return true;
            }
        }
        return nowMillis - lastChosenMillis >= options.timing().heartbeatMillis() && skipRetry.isDue();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.ApplyTask.CommandStatus;
import io.paxos.internal.node.apply.ApplyTask.ReadBatchResult;
import io.paxos.internal.node.apply.EarlyResults;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.LogRules;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.apply.SnapshotInterval;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.RetryBackoff;
import io.paxos.internal.node.driver.command.CommandFeeder;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.command.OutcomeQueries;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.driver.failure.AbsentMembers;
import io.paxos.internal.node.driver.failure.FailureRecovery;
import io.paxos.internal.node.driver.failure.OwnAttendance;
import io.paxos.internal.node.driver.member.AutoJoin;
import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.member.FormatSwitch;
import io.paxos.internal.node.driver.member.FoundingGate;
import io.paxos.internal.node.driver.member.MemberDuties;
import io.paxos.internal.node.driver.member.MemberSettings;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.driver.member.ReleaseAgreement;
import io.paxos.internal.node.driver.member.RivalClusters;
import io.paxos.internal.node.driver.read.LoadTracker;
import io.paxos.internal.node.driver.read.LogAnswer;
import io.paxos.internal.node.driver.read.LogRead;
import io.paxos.internal.node.driver.read.LogReads;
import io.paxos.internal.node.driver.read.ReadScheduler;
import io.paxos.internal.node.driver.read.RetainedLog;
import io.paxos.internal.node.driver.state.DivergenceDetector;
import io.paxos.internal.node.driver.state.SnapshotCoordinator;
import io.paxos.internal.node.driver.state.SnapshotProvider;
import io.paxos.internal.node.driver.state.SnapshotReceiver;
import io.paxos.internal.node.driver.state.SnapshotSaver;
import io.paxos.internal.node.driver.state.StateComparison;
import io.paxos.internal.node.driver.state.StateStanding;
import io.paxos.internal.node.failure.OpenFailure;
import io.paxos.internal.node.time.NodeTime;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.transport.CopyRefusal;
import io.paxos.transport.Introduction;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives one {@link Replica}, called the <em>core</em>: delivers events to it and executes its effects in a safe order.
 * One thread at a time runs the driver, in iterations:
 * <pre>{@code
 * driver.beginIteration(now, false);
 * driver.receive(…); driver.onForced(…); driver.onApplied(…); driver.onChosenRead(…); driver.submit(…);   // the input
 * driver.endIteration();
 * }</pre>
 *
 * <p>Commands submitted during an iteration reach the core together, so they share few slots. The replica's messages to
 * itself return as events, after the writes that they wait for.
 *
 * <p>This class holds the order of an iteration. {@code MessageRouter} distributes the frames, and {@code EffectRouter}
 * the core's output. {@code MemberDuties} handles addresses, member states and membership changes.
 *
 * <p>If any method throws, the node must stop. Only {@link #status()} and {@link #close()} may be called afterwards.
 */
public final class Driver {

    private final long boot;
    private final SubmissionLimiter limiter;
    private final MemberId self;
    private final DriverPorts ports;
    private final WorkerPorts workers;

    // The core, and the parts that carry a command to it and from it. They know nothing of the parts below.
    private final Replica replica;
    private final DriverTime time;
    private final FrameFilter filter;
    private final FrameSender outbox;
    private final ForcedMark mark;
    private final BriefIterations brief;
    private final CommandFeeder commandFeeder;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final DiskMonitor disk;
    private final ApplyFeed feed;
    private final NodeSession session;
    private final LeaderMonitor leaderMonitor;

    private final ReadScheduler reads;
    private final CommitTimeline timeline;
    private final LoadTracker load;
    private final OutcomeQueries outcomeQueries = new OutcomeQueries();
    private final DivergenceDetector divergenceDetector;
    private final StateStanding standing;
    private final StateComparison comparison;
    private final RetainedLog log;
    private final LogReads logReads;
    private final SnapshotCoordinator snapshots;
    private final ChosenValueDispatcher chosenDispatcher;
    private final MemberDuties duties;
    private final FailureRecovery failures;
    private final OwnAttendance attendance;
    private final AbsentMembers absences;
    private final MessageRouter messages;
    private final AppliedProgress progress;
    private final TickPort tickPort;

    private boolean started;
    private boolean hasSkippedTimers;

    /**
     * @param replica a replica created from {@code recovered}
     * @param restored the position of the state machine; if later slots are already trimmed from the journal, the
     *     driver fetches a snapshot from another member
     * @param release the version of the state machine's behaviour
     * @param limiter limits the submitted commands in flight
     * @param seed for the jitter of retries and for the process id; must differ between processes
     */
    public Driver(
            Replica replica,
            DurableState recovered,
            RestorePoint restored,
            int release,
            DriverOptions options,
            SubmissionLimiter limiter,
            DriverPorts ports,
            WorkerPorts workers,
            long seed) {
        this.boot = recovered.boot();
        this.limiter = limiter;
        this.replica = replica;
        this.self = recovered.self();
        this.ports = ports;
        this.workers = workers;
        Timing timing = options.timing();
        this.clock = new PauseAwareClock(timing.electionTimeoutMinMillis(), timing.heartbeatMillis());
        this.filter = new FrameFilter(self.node());
        this.disk = new DiskMonitor(options, clock);
        this.outbox = new FrameSender(recovered, ports);
        this.time = new DriverTime(self.node(), outbox::send);
        this.mark = new ForcedMark(recovered, clock);
        this.core = new EffectExecutor(replica, self, outbox, time, disk, mark, ports, workers);
        this.leaderMonitor = new LeaderMonitor(self, clock, timing.heartbeatMillis());
        this.feed = new ApplyFeed(
                restored.slot(),
                recovered.knownChosen(),
                options.applyBacklogBytesMax(),
                options.limits().pageBytesMax(),
                options.limits().pageSlotsMax());
        this.brief = new BriefIterations(disk, feed, timing.tickMillis());
        // Commands travel in chunks. A leader accepts a chunk only as a whole, so it must fit into the leader's queue.
        int chunkBytesMax =
                (int) Math.min(options.limits().pageBytesMax(), options.limits().pendingBytesMax());
        this.session = new NodeSession(
                SessionId.ofNode(self),
                recovered.boot(),
                new SplittableRandom(seed + 3).nextLong(1, Long.MAX_VALUE),
                chunkBytesMax,
                limiter,
                new RetryBackoff(options.retryMillis(), options.retryMillisMax(), seed));
        this.commandFeeder = new CommandFeeder(core, session, clock, chunkBytesMax, options.timing());

        this.reads = new ReadScheduler(
                core::stepAndDrain,
                workers::read,
                timing.retransmitMillis(),
                new SplittableRandom(~seed).nextLong(1, 1L << 62));
        this.timeline = new CommitTimeline(time, session, reads, restored.commitMicros());
        feed.setGate(timeline);
        this.load = new LoadTracker(recovered, restored, timing.electionTimeoutMaxMillis());
        LongSupplier lowestLostSlot = () -> replica.status().unknownSlot();
        this.log = new RetainedLog(recovered, options.retention(), ports, workers, mark, feed, lowestLostSlot);
        this.logReads = new LogReads(self, clock, feed, workers, log, options.limits());
        this.snapshots = new SnapshotCoordinator(
                core,
                clock,
                outbox,
                mark,
                feed,
                session,
                ports,
                workers,
                options,
                recovered,
                restored,
                log,
                this::onSnapshotInstalled,
                seed);
        this.standing = new StateStanding(self.node(), ports, workers, snapshots.divergenceRules());
        snapshots.provider().refuseWhile(standing::isWithheld);
        this.comparison = new StateComparison(
                self,
                replica,
                clock,
                outbox,
                leaderMonitor,
                feed,
                ports,
                workers,
                options,
                snapshots.saver(),
                standing,
                recovered);
        this.divergenceDetector = new DivergenceDetector(
                self, options.retryMillis(), outbox::send, standing.newHashComparison(self, comparison::request));
        divergenceDetector.onRestored(restored.slot());
        var lostSlot = new LostSlotProbe(core::stepAndDrain, lowestLostSlot, clock, timing.heartbeatMillis());
        this.duties = new MemberDuties(
                self,
                replica,
                core,
                clock,
                time,
                filter,
                outbox,
                disk,
                leaderMonitor,
                feed,
                session,
                commandFeeder,
                ports,
                options,
                recovered,
                restored,
                release,
                snapshots,
                divergenceDetector,
                reads);
        this.failures = new FailureRecovery(
                self,
                replica,
                core,
                clock,
                outbox,
                leaderMonitor,
                feed,
                session,
                commandFeeder,
                ports,
                workers,
                options,
                duties,
                boot,
                snapshots.saver()::floor);
        this.attendance = new OwnAttendance(
                self, boot, restored, replica, core, clock, leaderMonitor, feed, ports, options, duties, failures);
        this.absences = new AbsentMembers(
                self,
                replica,
                core,
                clock,
                leaderMonitor,
                feed,
                ports,
                options,
                snapshots.saver()::floor,
                duties,
                attendance,
                () -> tickPort().view());
        commandFeeder.runBeforeCommands(absences::beforeCommands);
        duties.service().connect(failures::isActive, load::isLoading, standing::isWithheld);
        this.chosenDispatcher = new ChosenValueDispatcher(
                replica,
                clock,
                outbox,
                feed,
                workers,
                options,
                timeline,
                snapshots,
                logReads,
                lostSlot,
                failures,
                attendance,
                comparison);
        this.messages = new MessageRouter(
                core,
                clock,
                time,
                filter,
                outbox,
                disk,
                leaderMonitor,
                commandFeeder,
                ports,
                timing,
                snapshots,
                divergenceDetector,
                comparison,
                duties,
                failures,
                absences);
        this.progress = new AppliedProgress(
                replica, core, clock, feed, brief, session, snapshots, log, load, duties, divergenceDetector);
        this.tickPort = new TickPort(
                self,
                replica,
                core,
                clock,
                disk,
                leaderMonitor,
                brief,
                session,
                List.of(
                        this::dueMillis,
                        session::dueMillis,
                        snapshots::dueMillis,
                        logReads::dueMillis,
                        divergenceDetector::dueMillis,
                        comparison::dueMillis),
                this::urgentMillis);
        core.setOwner(new EffectRouter(
                core,
                clock,
                filter,
                leaderMonitor,
                brief,
                session,
                commandFeeder,
                ports,
                workers,
                snapshots,
                chosenDispatcher,
                reads,
                duties));
        outbox.setSnapshotStatusSource(snapshots::status);
    }

    /**
     * Sets the clock for commit times. Call it before the first iteration.
     *
     * @param pauseCommand see {@link io.paxos.internal.node.apply.LogRules#pauseCommand}
     */
    public void useTime(NodeTime nodeTime, LockPauses.Encoder pauseCommand) {
        time.use(nodeTime);
        timeline.pauseLocksWith(pauseCommand);
    }

    // ---- the iteration --------------------------------------------------------------------------------------

    /**
     * Begins an iteration and advances the core's time.
     *
     * <p>After a pause longer than an election timeout, time advances only at the end of the iteration, and only by one
     * heartbeat. Suppose garbage collection stops A for 5 s, while the heartbeats of leader B wait in A's sockets. If
     * A's timers fired first, A would start an election against a healthy leader.
     *
     * @param nowMillis monotonic time with an arbitrary origin; normally at most one heartbeat after the previous call
     * @param mayBeBrief see {@code BriefIterations}. If it is true, {@link #afterInput} must follow each input
     */
    public void beginIteration(long nowMillis, boolean mayBeBrief) {
        String divergedReason = standing.reasonToStop();
        if (divergedReason != null) {
            core.stop(divergedReason);
        }
        snapshots.setTime(nowMillis);
        boolean timeAdvanced = clock.advance(nowMillis);
        hasSkippedTimers = brief.begin(mayBeBrief && !clock.wasPaused(), nowMillis);
        if (hasSkippedTimers) {
            core.step(new Event.ClockAdvanced(clock.coreMillis()));
            return;
        }
        boolean isFirst = !started;
        if (isFirst) {
            start();
        }
        duties.reportVoters();
        if (timeAdvanced && !clock.wasPaused()) {
            core.stepAndDrain(new Event.TimeIsNow(clock.coreMillis()));
        }
        tickPort.beginIteration();
        if (isFirst && feed.applied() < snapshots.saver().floor()) {
            core.stepAndDrain(new Event.SnapshotLost());
        }
    }

    public void afterInput() {
        brief.afterInput();
    }

    /** Ends an iteration. Returns false if it was brief, and therefore needs no new status. */
    public boolean endIteration() {
        if (brief.mayEnd() && !duties.rivals().isAnyKnown() && !standing.isWithheld()) {
            commandFeeder.endIteration();
            return false;
        }
        if (hasSkippedTimers) {
            core.stepAndDrain(new Event.TimeIsNow(clock.coreMillis()));
        }
        runDuties();
        boolean isSteady = duties.followsLog()
                && reads.isEmpty()
                && logReads.isEmpty()
                && !failures.hasWork()
                && !attendance.hasWork();
        brief.afterFullIteration(isSteady, tickPort.isCrowded(), clock.iterationMillis());
        return true;
    }

    /** Each step may stop the core, so the later steps check that again. */
    private void runDuties() {
        if (!core.isStopped()) {
            tickPort.endIteration();
            messages.backlogs.pollIfDue(tickPort);
            duties.pollRivals();
        }
        if (clock.wasPaused()) {
            core.step(new Event.PauseDetected());
            core.stepAndDrain(new Event.TimeIsNow(clock.coreMillis()));
        }
        refuseCallersIfWithheld();
        session.expire(clock.iterationMillis());
        outcomeQueries.expire(clock.iterationMillis());
        if (!core.isStopped()) {
            duties.endIteration(tickPort.isCrowded());
            failures.endIteration();
            attendance.endIteration();
        }
        commandFeeder.endIteration();
        if (!core.isStopped()) {
            snapshots.endIteration();
        }
        if (log.awaitsReadiness() && duties.followsLog()) {
            log.onReady();
        }
        if (!core.isStopped()) {
            startJournalReads();
            pollMark();
        }
        if (!core.isStopped() && standing.reasonToStop() == null) {
            startReads();
        }
        if (!core.isStopped()) {
            divergenceDetector.onFloor(snapshots.saver().floor());
            divergenceDetector.onTime(clock.iterationMillis(), feed.applied());
            comparison.endIteration();
            refuseCallersIfWithheld();
        }
        checkDisk();
    }

    /** Ends the calls that have arrived before this member began to withhold its state. */
    private void refuseCallersIfWithheld() {
        if (standing.isWithheld()) {
            session.onWithheld();
            outcomeQueries.expire(Long.MAX_VALUE);
            reads.failWaiting(NodeOutcomes.WITHHELD_READ);
            logReads.failAll(NodeOutcomes.WITHHELD_READ);
        }
    }

    private void start() {
        started = true;
        Founding founding = outbox.founding();
        if (founding != null) {
            workers.onFounded(founding);
        }
        duties.members().publishPeers();
        snapshots.begin(); // needs the clock for its writes, and must precede the first chosen slot
        duties.rivals().onTime();
        duties.reportHealth(); // the only voter would otherwise lead at once
    }

    private void startJournalReads() {
        chosenDispatcher.readForApply();
        logReads.endIteration(duties.canCatchUp());
        chosenDispatcher.readForReaders();
        chosenDispatcher.readLostSlot();
        chosenDispatcher.readForRecovery();
    }

    private void pollMark() {
        mark.endIteration(disk.mayVote(), log.isWanted());
        if (disk.isCorePaused() && mark.needsWrite()) {
            core.stepAndDrain(new Event.MarkWanted());
        }
    }

    private void startReads() {
        if (leaderMonitor.isSelfLeading() && duties.members().isOnlyVoterOf(feed.knownChosen() + 1)) {
            leaderMonitor.onLeadingAlone(feed.knownChosen());
        }
        long loadedSlot = feed.isExhausted() ? feed.knownChosen() : feed.applied(); // Only a leader lifts a barrier.
        load.update(clock.coreMillis(), loadedSlot, session.isOpen(), duties.canCatchUp());
        reads.setLoading(load.isLoading());
        reads.endIteration(
                clock.iterationMillis(),
                leaderMonitor.isKnown(),
                feed.lastFedSlot(),
                leaderMonitor.freshAsOfMillis(feed.applied()));
        timeline.endIteration(clock.iterationMillis());
    }

    private long dueMillis() {
        boolean hasWork = hasUrgentWork() || backlogBytes() > 0 || feed.applied() < feed.knownChosen();
        long loadedMillis = load.dueMillis(clock);
        return hasWork ? 0 : Math.min(loadedMillis, duties.dueMillis(tickPort.runningVoters()));
    }

    private boolean hasUrgentWork() {
        return standing.reasonToStop() != null
                || failures.hasWork()
                || attendance.hasWork()
                || !reads.isEmpty()
                || feed.firstWaiting() != null
                || !outcomeQueries.isEmpty()
                || mark.isAwaited();
    }

    private long urgentMillis() {
        return hasUrgentWork() || duties.hasUrgentWork()
                ? 0
                : Math.min(session.nextDeadlineMillis(), Math.min(snapshots.dueMillis(), logReads.dueMillis()));
    }

    private void checkDisk() {
        disk.observe();
        duties.reportHealth();
        String stopReason = disk.reasonToStop();
        if (stopReason != null) {
            core.stopForStalledDisk(stopReason);
        }
    }

    // ---- input ----------------------------------------------------------------------------------------------

    public TickPort tickPort() {
        return tickPort;
    }

    /** Processes a received frame. */
    public void receive(MessageFrame frame) {
        brief.onMessage(frame.message());
        boolean wasWithheld = standing.isWithheld();
        messages.receive(frame);
        if (!wasWithheld) {
            refuseCallersIfWithheld(); // The next input may hold their results.
        }
    }

    /** Stops this node, because a peer knows another process with the same member id. */
    public void onRefusedAsCopy(CopyRefusal refusal) {
        core.stopAsCopy(refusal.reason());
    }

    /** See {@link io.paxos.transport.Transport.Receiver#peerEnded}. Ignores a report about an earlier process. */
    public void onPeerEnded(Introduction process) {
        if (process.boot() >= filter.bootOf(process.self())) {
            core.stepAndDrain(new Event.PeerEnded(process.self().node()));
            absences.onPeerChanged();
        }
    }

    /** Counts frames that were dropped before they reached {@link #receive}. */
    public void onFramesDropped(DropReason reason, long frames) {
        filter.countDropped(reason, frames);
    }

    /** Reports that all writes up to this sequence number are durable. */
    public void onForced(long writeSequence) {
        brief.onSlotInput();
        core.onForced(writeSequence);
        MessageFrame page = filter.takeDeferredPage();
        if (page != null) {
            receive(page);
        }
    }

    /**
     * Reports whether the journal has space. Without space, this member transfers leadership and stops promising,
     * voting and catching up. Its earlier writes stay valid. Repeating an unchanged report is harmless.
     *
     * @param hasNextSegment whether a segment is ready for when the current one is full
     * @param detail the path and the missing bytes, for the operator; ignored if there is space
     */
    public void onJournalSpace(boolean hasNextSegment, String detail) {
        disk.onJournalSpace(hasNextSegment, detail);
        duties.reportHealth();
    }

    /**
     * Requests a leadership transfer. A {@link Notice.TransferFinished} reports the outcome.
     *
     * @param target the new leader, or null for the most up-to-date member
     */
    public void transferLeadership(@Nullable NodeId target) {
        core.stepAndDrain(new Event.TransferRequested(target));
    }

    /**
     * Requests a membership change. The caller may repeat the same request through any member.
     *
     * @param completion called once, within a heartbeat interval after the timeout at the latest; must return at once
     */
    public void changeMembership(MembershipEdits request, long timeoutMillis, Consumer<ChangeOutcome> completion) {
        if (self.isWitness()) {
            completion.accept(new ChangeOutcome.Refused(ChangeOutcome.Reason.INVALID, NodeOutcomes.WITNESS.detail()));
        } else {
            duties.changeMembership(request, timeoutMillis, completion);
        }
    }

    /** See {@link MemberDuties#surveyVoters}. The receiver must return at once. */
    public void surveyVoters(Consumer<List<NodeId>> receiver) {
        duties.surveyVoters(receiver);
    }

    /** Sets this node's addresses. They enter the log once the cluster uses membership changes. */
    public void advertise(NodeAddress address) {
        duties.members().advertise(address);
    }

    /** Submits a step of a split. It has no caller, and is resent until it is applied. */
    public void submitRange(GroupRange range) {
        session.submitRange(range);
    }

    /** On the leader of a lone log, submits a delivery of its messages, unless one is pending. */
    public void submitDelivery(byte[] payload, int requiredRelease, LogRules rules) {
        if (isLeading() && !standing.isWithheld() && agreement().admitsMessages(requiredRelease)) {
            var _ = session.submitExchange(rules.inNewestFormat(payload));
        }
    }

    /** See {@link MemberDuties#avoidLeading}. */
    public void avoidLeading() {
        duties.avoidLeading();
    }

    /** Gives up the lease of a local reader permanently. */
    public void onClosing() {
        core.stepAndDrain(new Event.Closing());
    }

    /** Use the result only within an iteration. */
    public OwnAttendance attendance() {
        return attendance;
    }

    /** Reports that the log has postponed a command for a lock. */
    public void onCommandPostponed() {
        core.step(new Event.CommandPostponed());
    }

    /** Reports applied slots. */
    public void onApplied(AppliedReport report) {
        progress.onApplied(report);
    }

    /** Completes commands before the report of their slot. */
    public void onEarlyResults(EarlyResults early) {
        progress.onEarlyResults(early);
    }

    /**
     * Reports that the state machine has thrown, and that all slots from the failed one on were dropped.
     *
     * @param commitMicros the commit time before that slot
     */
    public void onApplyFailed(OpenFailure open, Throwable thrown, long commitMicros) {
        feed.onFailed(open.failure().slot());
        chosenDispatcher.onStateReplaced();
        timeline.onRestored(commitMicros);
        failures.onFailed(open);
        ports.onApplyFailed(thrown);
    }

    /** Returns the receiver of the applying thread's steps after a failure, and of an operator's skip. */
    public FailureRecovery failures() {
        return failures;
    }

    /**
     * Delivers the result of a journal read.
     *
     * @param chosen the first requested slots, as far as they were available and fit the bound; may be empty
     */
    public void onChosenRead(JournalRead read, List<Proposal> chosen) {
        this.chosenDispatcher.onPageRead(read, chosen);
    }

    /**
     * Reports that a journal read failed because its first values are lost.
     *
     * @param unknown the lost slots, which the core then fetches from another member
     * @param isCertain false if the read may succeed next time
     */
    public void onChosenLost(JournalRead read, SlotRange unknown, boolean isCertain) {
        chosenDispatcher.onLost(read, isCertain);
        onValuesLost(unknown);
    }

    /** Reports damaged slots in the journal. The core fetches their chosen values from another member. */
    public void onValuesLost(SlotRange unknown) {
        core.stepAndDrain(new Event.ValuesUnknown(unknown));
    }

    /** Returns the receiver of requests for a save, and of their results. Use it only within an iteration. */
    public SnapshotSaver snapshots() {
        return snapshots.saver();
    }

    /** Returns the receiver of the pieces that were read for other members. Use it only within an iteration. */
    public SnapshotProvider snapshotProvider() {
        return snapshots.provider();
    }

    /** Returns the receiver of the steps of an incoming snapshot. Use it only within an iteration. */
    public SnapshotReceiver snapshotReceiver() {
        return snapshots.receiver();
    }

    /** See {@link SnapshotCoordinator#restoreCoveredSlot}. */
    public void restoreCoveredSlot(long slot, SnapshotInterval interval) {
        snapshots.restoreCoveredSlot(slot, interval);
    }

    /** Use the result only within an iteration, or before the first. */
    public FoundingGate foundingGate() {
        return duties.foundingGate();
    }

    public AutoJoin autoJoin() {
        return duties.autoJoin();
    }

    public MemberSettings settings() {
        return duties.settings();
    }

    public FormatSwitch formats() {
        return duties.formats();
    }

    /** Returns the receiver of confirmations. Use it only within an iteration, or before the first. */
    public ReleaseAgreement agreement() {
        return duties.agreement();
    }

    /** Returns the receiver of this node's hashes. Use it only within an iteration, or before the first. */
    public StateComparison comparison() {
        return comparison;
    }

    /** Returns the receiver of holds. Use it only within an iteration. */
    public RetainedLog log() {
        return log;
    }

    /** Schedules a read of the log. */
    public void readLog(LogRead read) {
        if (standing.isWithheld()) { // Its events come from the state.
            read.completion().accept(new LogAnswer.Failed(NodeOutcomes.WITHHELD_READ));
        } else {
            logReads.add(read);
        }
    }

    /** Submits a command through this node's session. */
    public void submit(SubmittedCommand submission) {
        tickPort.onRequest();
        if (duties.rivals().isAnyKnown() || self.isWitness()) {
            limiter.release(submission.payload().length);
            submission.completion().complete(self.isWitness() ? NodeOutcomes.WITNESS : RivalClusters.REFUSED);
        } else if (standing.isWithheld()) {
            limiter.release(submission.payload().length);
            submission.completion().complete(NodeOutcomes.WITHHELD);
        } else {
            brief.onSlotInput();
            session.submit(submission, clock.iterationMillis());
        }
    }

    /**
     * Looks up a command whose outcome was unknown. The command may have been submitted through any node or client.
     *
     * @param completion receives one outcome, by the timeout at the latest
     */
    public void lookUpOutcome(
            SessionId submitter,
            long submitterBoot,
            long sequence,
            long timeoutMillis,
            SubmittedCommand.Completion completion) {
        long deadlineMillis = clock.iterationMillis() + timeoutMillis;
        boolean submittedHere = submitter.equals(session.id()) && submitterBoot == boot;
        if (standing.isWithheld()) {
            completion.complete(NodeOutcomes.withheldInFlight(submitter, submitterBoot, sequence));
        } else if (!submittedHere || !session.ask(sequence, deadlineMillis, completion)) {
            CommandOutcome unknown = NodeOutcomes.timedOut(submitter, submitterBoot, sequence);
            long lookupId = outcomeQueries.begin(deadlineMillis, completion, unknown);
            workers.lookUp(new ApplyTask.StatusLookup(lookupId, submitter, submitterBoot, sequence));
        }
    }

    /** Delivers the result of {@link WorkerPorts#lookUp}. */
    public void completeLookup(long lookupId, CommandStatus status) {
        outcomeQueries.onLookedUp(lookupId, status);
    }

    /**
     * Submits commands of attached client sessions. They reach the core at the end of the iteration and are not
     * retried. The applying thread reports outcomes, and {@link DriverPorts#onNotice} reports refusals.
     */
    public void submitForClients(List<Command> commands) {
        tickPort.onRequest();
        brief.onSlotInput();
        commandFeeder.addClientCommands(commands);
    }

    /** Schedules a read. */
    public void read(ReadTask read) {
        tickPort.onRequest();
        if (self.isWitness()) {
            read.reader().failed(ReadFailure.of(ReadFailure.Kind.CLOSED, NodeOutcomes.WITNESS.detail()));
        } else if (failures.isActive()) {
            read.reader().failed(FailureRecovery.READ_REFUSAL);
        } else if (standing.isWithheld()) {
            read.reader().failed(NodeOutcomes.WITHHELD_READ);
        } else if (timeline.tryAdmit(read)) {
            reads.add(read, clock.iterationMillis());
        }
    }

    /** Reports that the applying thread has run a group of reads. */
    public void onReadsDone(ReadBatchResult report) {
        reads.done(report);
    }

    /** Stops the core and completes all pending commands, reads and membership changes. */
    public void close() {
        core.close();
        session.close();
        reads.close();
        duties.changes().close();
        failures.close();
    }

    // ---- callbacks ------------------------------------------------------------------------------------------

    private void onSnapshotInstalled(InstallResult report) {
        chosenDispatcher.onStateReplaced();
        timeline.onRestored(report.restored().commitMicros());
        progress.onSnapshotInstalled(report);
        comparison.onRestored(report.restored().slot());
        attendance.onSnapshotInstalled(report.restored());
        failures.onSnapshotInstalled(report.restored().slot());
    }

    // ---- status ---------------------------------------------------------------------------------------------

    public ServiceState serviceState() {
        return duties.service().state();
    }

    /** See {@link ServiceState#isReady}. */
    public boolean isReady() {
        return serviceState().isReady();
    }

    /** Returns the bytes that wait for the journal and for the state machine. */
    public long backlogBytes() {
        return disk.unforcedBytes() + feed.backlogBytes();
    }

    /** Whether this node leads, and takes commands. */
    public boolean isLeading() {
        return leaderMonitor.isSelfLeading();
    }

    /** Whether a caller may wait for the next applied slots. Without a leader, the next one may be this node. */
    public boolean awaitsResults() {
        return isLeading() || !leaderMonitor.isKnown() || !session.isEmpty() || !reads.isEmpty();
    }

    /** Returns a number that rises with each leader. It is 0 unless this node leads, and has applied earlier slots. */
    public long fencingToken() {
        long slot = replica.leadershipSlot();
        return feed.applied() >= slot ? slot : 0;
    }

    /** Returns the protocol's part of {@link #status()}, which is cheaper than the whole. */
    public ReplicaStatus replicaStatus() {
        return replica.status();
    }

    public DriverStatus status() {
        return new DriverStatus(
                replica.status(),
                self,
                boot,
                feed.applied(),
                serviceState(),
                disk.oldestMillis(),
                disk.report(),
                limiter.commands(),
                limiter.bytes(),
                duties.refusedBy(),
                snapshots.saver().floor(),
                snapshots.status(),
                divergenceDetector.divergence(),
                comparison.status(),
                replica.isAsleep() ? 0 : leaderMonitor.longestGapMillis(),
                leaderMonitor.lateHeartbeats(),
                filter.dropped(),
                duties.clusterView(messages.backlogs.slowPeers()),
                load.isLoading(),
                divergenceDetector.divergences(),
                fencingToken(),
                log.status());
    }
}

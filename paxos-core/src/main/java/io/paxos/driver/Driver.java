// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.apply.AppliedReport;
import io.paxos.apply.ApplyTask;
import io.paxos.apply.CommandStatus;
import io.paxos.apply.InstallResult;
import io.paxos.apply.LogIndex;
import io.paxos.apply.NodeAddress;
import io.paxos.apply.ReadBatchResult;
import io.paxos.apply.ReadTask;
import io.paxos.apply.RestorePoint;
import io.paxos.apply.StateDigest;
import io.paxos.message.Frame;
import io.paxos.message.FrameCodec;
import io.paxos.message.Message;
import io.paxos.message.Message.AppliedDigest;
import io.paxos.message.Message.Heartbeat;
import io.paxos.message.Message.SnapshotPiece;
import io.paxos.message.Message.SnapshotRequest;
import io.paxos.message.Message.StateHashes;
import io.paxos.model.Command;
import io.paxos.model.DurableState;
import io.paxos.model.Founding;
import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import io.paxos.model.SessionId;
import io.paxos.model.SlotRange;
import io.paxos.protocol.Event;
import io.paxos.protocol.Notice;
import io.paxos.protocol.Replica;
import io.paxos.protocol.ReplicaStatus;
import io.paxos.session.client.CommandOutcome;
import io.paxos.session.client.RetryBackoff;
import io.paxos.transport.CopyRefusal;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives one {@link Replica}, called the <em>core</em>: delivers events to it and executes its effects in a safe order.
 * One thread at a time runs the driver, in iterations:
 * <pre>{@code
 * driver.beginIteration(now);
 * driver.receive(…); driver.onForced(…); driver.onApplied(…); driver.onChosenRead(…); driver.submit(…);   // the input
 * driver.endIteration();
 * }</pre>
 *
 * <p>Commands submitted during an iteration reach the core together, so they share few slots. The replica's messages to
 * itself return as events, after the writes that they wait for.
 *
 * <p>If any method throws, the node must stop. Only {@link #status()} and {@link #close()} may be called afterwards.
 */
public final class Driver {

    private final Replica replica;
    private final MemberId self;
    private final long boot;
    private final DriverPorts ports;
    private final WorkerPorts workers;
    private final SubmissionLimiter limiter;

    private final PauseAwareClock clock;
    private final FrameFilter filter;
    private final DiskMonitor disk;
    private final FrameSender outbox;
    private final EffectExecutor core;
    private final LeaderMonitor leaderMonitor;
    private final ApplyFeed feed;
    private final NodeSession session;
    private final CommandFeeder commandFeeder;
    private final ReadScheduler reads;
    private final LoadTracker load;
    private final OutcomeQueries outcomeQueries = new OutcomeQueries();
    private final DivergenceDetector divergenceDetector;
    private final ForcedMark mark;
    private final RetainedLog log;
    private final LogReads logReads;
    private final SnapshotCoordinator snapshots;
    private final ChosenValueDispatcher chosenDispatcher;
    private final KnownMembers members;
    private final PendingChanges changes;
    private final BacklogMonitor backlogs;
    private final UncertainVoters uncertainVoters;
    private final RivalClusters rivals;
    private final MemberStates memberStates;
    private final FetchingMembers fetchingMembers;
    private final LeaderPreference preference;
    private final FutureVoters futureVoters;
    private final ApplyLag applyLag;
    private final int release;
    private final long heartbeatMillis;

    /**
     * The reason to stop because this node's state has diverged, or null. The stop waits for the next iteration, so
     * that this node's hashes are still sent. The other members need them to report the difference too.
     */
    private @Nullable String divergedReason;

    private boolean started;
    private boolean removed;
    private @Nullable MemberId refusedBy;
    private @Nullable Membership refusingMembership;

    /** Log timestamp (agreed time) at which the next session expires, as last reported to the core. */
    private long nextExpiryMillis = Long.MAX_VALUE;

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
        this.replica = replica;
        this.self = recovered.self();
        this.boot = recovered.boot();
        this.ports = ports;
        this.workers = workers;
        this.limiter = limiter;
        this.heartbeatMillis = options.timing().heartbeatMillis();
        this.clock = new PauseAwareClock(options.timing().electionTimeoutMinMillis(), heartbeatMillis);
        this.filter = new FrameFilter(self.node(), peer -> ports.frameVersion(peer) >= FrameCodec.MEMBERSHIP_VERSION);
        this.disk = new DiskMonitor(options, clock);
        this.outbox = new FrameSender(recovered, ports);
        this.mark = new ForcedMark(recovered, clock);
        this.core = new EffectExecutor(replica, self, outbox, disk, mark, ports, workers, new Host());
        this.leaderMonitor = new LeaderMonitor(self, clock, heartbeatMillis);
        this.feed = new ApplyFeed(
                restored.slot(),
                recovered.knownChosen(),
                options.applyBacklogBytesMax(),
                options.limits().pageBytesMax(),
                options.limits().pageSlotsMax());
        // Commands travel in chunks. A leader accepts a chunk only as a whole, so it must fit into the leader's queue.
        int chunkBytesMax =
                (int) Math.min(options.limits().pageBytesMax(), options.limits().pendingBytesMax());
        this.session = new NodeSession(
                SessionId.ofNode(self),
                boot,
                new SplittableRandom(seed + 3).nextLong(1, Long.MAX_VALUE),
                chunkBytesMax,
                limiter,
                new RetryBackoff(options.retryMillis(), options.retryMillisMax(), seed));
        this.commandFeeder = new CommandFeeder(core, session, clock, chunkBytesMax, options.timing());
        this.reads = new ReadScheduler(
                core::stepAndDrain,
                workers::read,
                options.timing().retransmitMillis(),
                new SplittableRandom(~seed).nextLong(1, 1L << 62));
        this.load = new LoadTracker(recovered, restored, options.timing().electionTimeoutMaxMillis());
        LongSupplier lowestLostSlot = () -> replica.status().unknownSlot();
        this.log = new RetainedLog(recovered, options.retention(), ports, workers, mark, feed, lowestLostSlot);
        this.logReads = new LogReads(self.node(), log, feed, workers, clock, options.limits());
        this.snapshots = new SnapshotCoordinator(
                recovered,
                restored,
                options,
                workers.snapshots(),
                core,
                outbox,
                this::onSnapshotInstalled,
                feed,
                session,
                log,
                mark,
                seed);
        this.divergenceDetector = new DivergenceDetector(
                self,
                options.retryMillis(),
                outbox::send,
                new HashComparison(self, snapshots.divergenceRules(), ports::onDiverged, this::stopAsDiverged));
        divergenceDetector.onRestored(restored.slot());
        var lostSlot = new LostSlotProbe(core::stepAndDrain, lowestLostSlot, clock, heartbeatMillis);
        this.chosenDispatcher =
                new ChosenValueDispatcher(options, workers, clock, feed, snapshots, logReads, lostSlot, outbox);
        var reports = new ProgressReports(self, clock, 2 * options.timing().electionTimeoutMaxMillis());
        var exchange = new AddressExchange(ports, outbox::send, options.timing());
        this.members = new KnownMembers(self, ports, filter, snapshots, divergenceDetector, reports, exchange);
        this.rivals = new RivalClusters(ports, outbox, members, clock, options.timing());
        this.changes = new PendingChanges(members, core, outbox, session, feed, clock, options.timing());
        this.backlogs = new BacklogMonitor(ports, outbox, clock, options.timing(), this::onBacklog);
        this.uncertainVoters = new UncertainVoters(recovered, restored, core, members, feed);
        this.release = release;
        this.memberStates =
                new MemberStates(self.node(), release, this::ownState, ports, outbox::send, options.timing());
        this.fetchingMembers = new FetchingMembers(options.timing().electionTimeoutMaxMillis());
        this.preference = new LeaderPreference(self.node(), options.preferredLeaders(), options.timing());
        this.futureVoters = new FutureVoters(memberStates, feed, clock, options.timing());
        this.applyLag = new ApplyLag(options.timing());
        outbox.setSnapshotStatusSource(snapshots::status);
        members.recover(recovered, restored);
    }

    // ---- input ----------------------------------------------------------------------------------------------

    /**
     * Begins an iteration and advances the core's time.
     *
     * <p>After a pause longer than an election timeout, time advances only at the end of the iteration, and only by one
     * heartbeat. Suppose garbage collection stops A for 5 s, while the heartbeats of leader B wait in A's sockets. If
     * A's timers fired first, A would start an election against a healthy leader.
     *
     * @param nowMillis monotonic time with an arbitrary origin; normally at most one heartbeat after the previous call
     */
    public void beginIteration(long nowMillis) {
        if (divergedReason != null) {
            core.stop(divergedReason);
        }
        snapshots.setTime(nowMillis);
        boolean timeAdvanced = clock.advance(nowMillis);
        boolean isFirst = !started;
        if (isFirst) {
            started = true;
            Founding founding = outbox.founding();
            if (founding != null) {
                workers.onFounded(founding);
            }
            members.publishPeers();
            snapshots.begin(); // needs the clock for its writes, and must precede the first chosen slot
            rivals.onTime();
            reportHealth(); // the only voter would otherwise lead at once
        }
        uncertainVoters.update();
        if (timeAdvanced && !clock.wasPaused()) {
            core.stepAndDrain(new Event.TimeIsNow(clock.coreMillis()));
        }
        if (isFirst && feed.applied() < snapshots.floor()) {
            core.stepAndDrain(new Event.SnapshotLost());
        }
    }

    /** Reports that no input waited at this time, although no iteration ran. Call this method between iterations. */
    public void onTickSkipped(long tickMillis) {
        leaderMonitor.onTickSkipped(tickMillis);
    }

    /** Processes a received frame. */
    public void receive(Frame frame) {
        if (disk.isBlocked()) { // replies would pile up behind the write that waits for space
            filter.countDropped(DropReason.JOURNAL_FULL, 1);
            return;
        }
        rivals.onFrame(frame);
        long knownBoot = filter.bootOf(frame.sender());
        if (filter.admits(frame, outbox.founding(), disk.isBehind(), !disk.mayVote())) {
            if (frame.boot() > knownBoot) {
                divergenceDetector.onPeerStarted(frame.sender());
                memberStates.forget(frame.sender().node());
                if (knownBoot > 0) {
                    core.step(new Event.PeerStarted(frame.sender()));
                }
            }
            route(frame.sender(), frame.message());
        } else if (filter.revealsSecondFounding(frame, outbox.founding())) {
            core.stop(FrameFilter.secondFoundingReason(frame.sender().node()));
        }
    }

    /** Passes a message to its handler. Some bypass the core, and {@link AppliedDigest} is ignored. */
    private void route(MemberId from, Message message) {
        if (message instanceof SnapshotRequest request) {
            if (!snapshots.onRequest(from.node(), request)) {
                filter.countDropped(DropReason.READS_BUSY, 1);
            }
        } else if (message instanceof Message.SnapshotOrder order) {
            snapshots.onOrder(from.node(), order);
        } else if (message instanceof Message.SnapshotPending pending) {
            snapshots.onPending(from.node(), pending);
        } else if (message instanceof SnapshotPiece piece) {
            snapshots.onPiece(from.node(), piece);
        } else if (message instanceof StateHashes hashes) {
            divergenceDetector.onHashes(from, hashes);
        } else if (message instanceof Message.Receiving) {
            backlogs.report(from.node());
            commandFeeder.onOutboundBacklog(from.node());
        } else if (message instanceof Message.Addresses addresses) {
            members.onAddresses(from.node(), addresses);
        } else if (message instanceof Message.MemberState state) {
            var report = new MemberStates.Report(from, filter.bootOf(from), state, clock.iterationMillis());
            memberStates.onReport(report, members.others());
        } else if (message instanceof Message.DurableProgress progress) {
            members.reports().add(from, progress, feed.knownChosen());
            Message counted =
                    leaderMonitor.isSelfElected() ? futureVoters.discount(from, progress, members.history()) : progress;
            core.stepAndDrain(new Event.MessageArrived(from, counted));
        } else if (!(message instanceof AppliedDigest)) {
            if (message instanceof Heartbeat heartbeat) {
                leaderMonitor.onHeartbeatReceived(heartbeat);
            } else if (message instanceof Message.CatchUpPage page) {
                snapshots.onPage(from.node(), page);
            } else if (message instanceof Message.ForwardRefused || message instanceof Message.ClientRefused) {
                commandFeeder.onForwardRefused();
            } else if (message instanceof Message.ChangeRequest request
                    && changes.deferIfUpgradeRequired(from.node(), request)) {
                return;
            }
            core.stepAndDrain(new Event.MessageArrived(from, message));
        }
    }

    /** Stops this node, because a peer knows another process with the same member id. */
    public void onRefusedAsCopy(CopyRefusal refusal) {
        core.stopAsCopy(refusal.reason());
    }

    /** Counts frames that were dropped before they reached {@link #receive}. */
    public void onFramesDropped(DropReason reason, long frames) {
        filter.countDropped(reason, frames);
    }

    /** Reports that all writes up to this sequence number are durable. */
    public void onForced(long writeSequence) {
        core.onForced(writeSequence);
        Frame page = filter.takeDeferredPage();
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
        reportHealth();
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
        changes.add(request, timeoutMillis, completion);
    }

    /** Sets this node's addresses. They enter the log once the cluster uses membership changes. */
    public void advertise(NodeAddress address) {
        members.advertise(address);
    }

    /** Reports applied slots. */
    public void onApplied(AppliedReport report) {
        if (core.isStopped()) {
            return;
        }
        if (session.showsAnotherProcess(report)) {
            core.stopAsCopy(session.reasonToStopAsCopy());
            return;
        }
        snapshots.onApplied(report);
        load.onStateChanged(report.hasOwnSession());
        feed.applied(report.slot(), report.bytes());
        log.setIndex(report.logIndex());
        session.onApplied(report, clock.iterationMillis());
        if (report.agreedTimeMillis() > replica.agreedTimeMillis()) {
            core.step(new Event.TimeApplied(report.agreedTimeMillis()));
        }
        reportNextExpiry(report.nothingExpiresBeforeMillis());
        members.onApplied(report.members());
        uncertainVoters.update();
        for (StateDigest digest : report.digests()) {
            divergenceDetector.onApplied(digest);
        }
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

    /** Returns the receiver of snapshot requests and {@link SnapshotPorts} results. Use it only within an iteration. */
    public SnapshotCoordinator snapshots() {
        return snapshots;
    }

    /** Returns the receiver of holds. Use it only within an iteration. */
    public RetainedLog log() {
        return log;
    }

    /** Schedules a read of the log. */
    public void readLog(LogRead read) {
        logReads.add(read);
    }

    /** Submits a command through this node's session. */
    public void submit(SubmittedCommand submission) {
        if (rivals.isAnyKnown()) {
            limiter.release(submission.payload().length);
            submission.completion().complete(RivalClusters.REFUSED);
        } else {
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
        if (!submittedHere || !session.ask(sequence, deadlineMillis, completion)) {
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
        this.commandFeeder.addClientCommands(commands);
    }

    /** Schedules a read. */
    public void read(ReadTask read) {
        reads.add(read, clock.iterationMillis());
    }

    /** Reports that the applying thread has run a group of reads. */
    public void onReadsDone(ReadBatchResult report) {
        reads.done(report);
    }

    /** Ends an iteration. Handles timers after a pause, deadlines, commands, snapshots, reads and disk health. */
    public void endIteration() {
        if (!core.isStopped()) {
            backlogs.pollIfDue();
            rivals.onTime();
        }
        if (!rivals.permitLeading()) {
            reportHealth(); // before the commands of this iteration reach the core
        }
        if (clock.wasPaused()) {
            core.step(new Event.PauseDetected());
            core.stepAndDrain(new Event.TimeIsNow(clock.coreMillis()));
        }
        session.expire(clock.iterationMillis());
        outcomeQueries.expire(clock.iterationMillis());
        if (!core.isStopped()) {
            advanceMembership();
        }
        commandFeeder.endIteration();
        if (!core.isStopped()) {
            snapshots.endIteration();
        }
        if (!core.isStopped()) {
            chosenDispatcher.readForApply();
            logReads.endIteration(leaderMonitor.isKnown() && disk.mayVote() && !removed);
            chosenDispatcher.readForReaders();
            chosenDispatcher.readLostSlot();
            mark.endIteration(disk.mayVote());
        }
        if (!core.isStopped() && divergedReason == null) {
            startReads();
        }
        if (!core.isStopped()) {
            divergenceDetector.onFloor(snapshots.floor());
            divergenceDetector.onTime(clock.iterationMillis(), feed.applied());
        }
        disk.observe();
        reportHealth();
        String stopReason = disk.reasonToStop();
        if (stopReason != null) {
            core.stopForStalledDisk(stopReason);
        }
    }

    private void advanceMembership() {
        // Wait until all chosen slots are applied, so that callers get the results that precede the removal.
        removed = members.isOutsideMembership()
                && feed.applied() == feed.knownChosen()
                && replica.status().role() == ReplicaStatus.Role.REMOVED;
        if (removed) {
            session.onRemoved();
            reads.onRemoved();
        }
        members.publishPeers();
        members.pollConnections(clock.iterationMillis(), heartbeatMillis);
        members.announceAddress(session);
        changes.endIteration(removed);
        // Before the first leader, a member may not have stored the founding, and would count the frame as foreign.
        if (leaderMonitor.isKnown() && !removed && memberStates.isPollDue(clock.iterationMillis())) {
            pollMemberStates(clock.iterationMillis());
        }
    }

    private void pollMemberStates(long nowMillis) {
        boolean leads = leaderMonitor.isSelfLeading();
        boolean isFull = !disk.report().mayVote();
        memberStates.poll(members.others(), node -> isFull || (leads && preference.ranksAboveSelf(node)), nowMillis);
        if (leads && snapshots.floor() > 0) {
            pollFetchingMembers(nowMillis);
        }
        NodeId successor = leads
                ? preference.poll(memberStates::reportOf, members.history(), feed.knownChosen(), nowMillis)
                : null;
        if (successor != null) {
            ports.onPreferredLeaderReady(successor);
            transferLeadership(successor);
        }
    }

    private void pollFetchingMembers(long nowMillis) {
        List<NodeId> learners = members.history().current().learners().stream()
                .filter(ports::isReachable)
                .toList();
        for (NodeId member : fetchingMembers.poll(replica.memberProgress(), learners, snapshots.floor(), nowMillis)) {
            outbox.send(member, new Message.ProgressRequest(feed.knownChosen()));
        }
    }

    private Message.MemberState ownState(boolean wantsReply) {
        boolean canLead = isReady() && disk.report().fitToLead();
        return new Message.MemberState(release, feed.applied(), canLead, wantsReply);
    }

    private void startReads() {
        if (leaderMonitor.isSelfLeading() && members.isOnlyVoterOf(feed.knownChosen() + 1)) {
            leaderMonitor.onLeadingAlone(feed.knownChosen());
        }
        boolean canCatchUp = leaderMonitor.isKnown() && disk.mayVote() && !removed;
        load.update(clock.coreMillis(), feed.applied(), session.isOpen(), canCatchUp);
        reads.setLoading(load.isLoading());
        reads.endIteration(
                clock.iterationMillis(),
                leaderMonitor.isKnown(),
                feed.lastFedSlot(),
                leaderMonitor.freshAsOfMillis(feed.applied()));
    }

    private void reportHealth() {
        Event.HealthChanged change = disk.takeChange(!rivals.permitLeading());
        if (change != null) {
            core.stepAndDrain(change);
        }
        Event.ApplyPaceChanged pace = applyLag.takeChange(feed.applied(), feed.knownChosen(), clock.coreMillis());
        if (pace != null) {
            core.stepAndDrain(pace);
        }
    }

    /** Stops the core and completes all pending commands, reads and membership changes. */
    public void close() {
        core.close();
        session.close();
        reads.close();
        changes.close();
    }

    // ---- callbacks ------------------------------------------------------------------------------------------

    private void onNotice(Notice notice) {
        if (notice instanceof Notice.LeaderChanged changed) {
            leaderMonitor.onLeaderChanged(changed);
            preference.onLeaderChanged(changed, clock.iterationMillis());
            snapshots.leader(changed.leader().owner().node());
            commandFeeder.onLeaderChanged(changed.leader().owner().node());
            reads.leaderChanged(clock.iterationMillis());
            session.onLeaderChanged(leaderMonitor.takesCommands());
        } else if (notice instanceof Notice.CommandsRefused refused) {
            if (refused.session().equals(session.id())) {
                session.onRejectedRemotely(refused.firstSequence(), refused.reason(), clock.iterationMillis());
                return;
            }
            commandFeeder.onClientRefused(refused.session());
        } else if (notice instanceof Notice.ReadPointReady ready) {
            boolean byLease = ready.leaseEndMillis() != 0;
            long leaseEndMillis = byLease ? clock.iterationMillis() + ready.leaseEndMillis() - clock.coreMillis() : 0;
            reads.ready(ready.nonce(), ready.point(), leaseEndMillis);
            return;
        } else if (notice instanceof Notice.CatchUpRead read) {
            if (!chosenDispatcher.readForCatchUp(read)) {
                filter.countDropped(DropReason.READS_BUSY, 1);
            }
            return;
        } else if (notice instanceof Notice.SnapshotNeeded needed) {
            snapshots.onSnapshotNeeded(needed);
            return;
        } else if (notice instanceof Notice.ChangeDeferred deferred) {
            changes.onDeferred(deferred.answer());
            return;
        } else if (notice instanceof Notice.MembershipChanged changed) {
            members.onChosen(changed.history());
        } else if (notice instanceof Notice.Refused refused) {
            refusedBy = refused.by();
            refusingMembership = refused.membership();
        } else if (notice instanceof Notice.MustStop mustStop) {
            if (mustStop.isCopy()) {
                core.stopAsCopy(mustStop.reason());
            } else {
                core.stop(mustStop.reason());
            }
            return;
        }
        ports.onNotice(notice);
    }

    private void stopAsDiverged(String reason) {
        if (divergedReason == null) {
            workers.markAsDiverged();
            divergedReason = reason;
        }
    }

    private void onBacklog(NodeId peer) {
        core.stepAndDrain(new Event.LinkBacklogged(peer));
        commandFeeder.onBacklog(peer);
        snapshots.onBacklog(peer);
    }

    /** Reports a changed session expiry time to the core. */
    private void reportNextExpiry(long agreedMillis) {
        if (agreedMillis != nextExpiryMillis) {
            nextExpiryMillis = agreedMillis;
            core.step(new Event.NextExpiry(agreedMillis));
        }
    }

    private void onSnapshotInstalled(InstallResult report) {
        chosenDispatcher.onStateReplaced();
        log.setIndex(LogIndex.startingAfter(
                report.restored().slot(), report.restored().agreedTimeMillis()));
        load.onStateChanged(report.restored().hasOwnSession());
        members.onApplied(report.restored().members());
        divergenceDetector.onRestored(report.restored().slot());
        reportNextExpiry(report.nothingExpiresBeforeMillis());
    }

    /** Receives the callbacks of the {@link EffectExecutor} and passes them to the driver's other components. */
    private final class Host implements EffectExecutor.Host {
        @Override
        public void onAdopting(Founding founding) {
            snapshots.setFounding(founding);
            members.onFounded(founding.membership());
            workers.onFounded(founding);
        }

        @Override
        public void onHeartbeatSent(Heartbeat heartbeat) {
            leaderMonitor.onHeartbeatSent(heartbeat);
        }

        @Override
        public void onChosen(List<Proposal> values) {
            ports.onChosen(values);
            chosenDispatcher.onChosen(values);
        }

        @Override
        public void onNotice(Notice notice) {
            Driver.this.onNotice(notice);
        }
    }

    // ---- status ---------------------------------------------------------------------------------------------

    /**
     * Whether new commands are likely to succeed. This requires a known leader, an open node session and journal space.
     * All known-chosen slots must also have been fed to the state machine.
     */
    public boolean isReady() {
        return !core.isStopped()
                && !removed
                && leaderMonitor.isKnown()
                && session.isOpen()
                && disk.mayVote()
                && rivals.permitLeading()
                && feed.isCaughtUp();
    }

    /** Returns the bytes that wait for the journal and for the state machine. */
    public long backlogBytes() {
        return disk.unforcedBytes() + feed.backlogBytes();
    }

    /** Whether this node leads, and takes commands. */
    public boolean isLeading() {
        return leaderMonitor.isSelfLeading();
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
                isReady(),
                disk.oldestMillis(),
                disk.report(),
                limiter.commands(),
                limiter.bytes(),
                refusedBy,
                snapshots.floor(),
                snapshots.status(),
                divergenceDetector.divergence(),
                leaderMonitor.longestGapMillis(),
                leaderMonitor.lateHeartbeats(),
                filter.dropped(),
                clusterView(),
                load.isLoading(),
                divergenceDetector.divergences(),
                fencingToken(),
                log.status());
    }

    private ClusterView clusterView() {
        MembersView view = outbox.founding() == null
                ? null
                : members.view(
                        replica.memberProgress(),
                        memberStates.releases(),
                        memberStates.recentSenders(clock.iterationMillis()));
        Membership membership = view == null ? null : view.history().current();
        List<NodeId> replaced =
                membership == null || leaderMonitor.isKnown() ? List.of() : filter.replacedVoters(membership);
        return new ClusterView(membership, refusingMembership, replaced, view, backlogs.slowPeers(), rivals.refusal());
    }
}

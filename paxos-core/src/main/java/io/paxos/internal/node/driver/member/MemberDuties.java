// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DiskMonitor;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.DriverTime;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.FrameFilter;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.LeaderMonitor;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.TickPort;
import io.paxos.internal.node.driver.command.CommandFeeder;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.read.ReadScheduler;
import io.paxos.internal.node.driver.state.DivergenceDetector;
import io.paxos.internal.node.driver.state.SnapshotCoordinator;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The duties of a node as a member, besides the log. It exchanges addresses and member states, runs membership changes,
 * transfers leadership to a preferred member, and watches for rival clusters.
 *
 * <p>Used only by the driver's thread.
 */
public final class MemberDuties {
    /** With many busy groups, each inspects its connections this many times less often. */
    private static final int CROWDED_POLL_FACTOR = 10;

    private final MemberId self;
    private final Replica replica;
    private final DriverTime time;
    private final FrameFilter filter;
    private final FrameSender outbox;
    private final DiskMonitor disk;
    private final NodeSession session;
    private final DriverPorts ports;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final ApplyFeed feed;
    private final LeaderMonitor leaderMonitor;
    private final SnapshotCoordinator snapshots;
    private final ReadScheduler reads;
    private final int release;
    private final long heartbeatMillis;

    private final KnownMembers members;
    private final PendingChanges changes;
    private final AutoJoin autoJoin;
    private final UncertainVoters uncertainVoters;
    private final RivalClusters rivals;
    private final FoundingGate foundingGate;
    private final MemberStates memberStates;
    private final FetchingMembers fetchingMembers;
    private final LeaderPreference preference;
    private final FutureVoters futureVoters;
    private final ApplyLag applyLag;
    private final ServiceJudge service;
    private final VoterSurvey survey;
    private final ReleaseAgreement agreement;
    private final MemberSettings settings;
    private final FormatSwitch formats;

    private final long reportMillisMax;

    /** When the status no longer shows any member's report as recent. */
    private long reportsEndMillis;

    private boolean removed;
    private boolean avoidsLeading;
    private @Nullable MemberId refusedBy;
    private @Nullable Membership refusingMembership;

    public MemberDuties(
            MemberId self,
            Replica replica,
            EffectExecutor core,
            PauseAwareClock clock,
            DriverTime time,
            FrameFilter filter,
            FrameSender outbox,
            DiskMonitor disk,
            LeaderMonitor leaderMonitor,
            ApplyFeed feed,
            NodeSession session,
            CommandFeeder commandFeeder,
            DriverPorts ports,
            DriverOptions options,
            DurableState recovered,
            RestorePoint restored,
            int release,
            SnapshotCoordinator snapshots,
            DivergenceDetector divergenceDetector,
            ReadScheduler reads) {
        this.self = self;
        this.replica = replica;
        this.time = time;
        this.filter = filter;
        this.outbox = outbox;
        this.disk = disk;
        this.session = session;
        this.ports = ports;
        this.core = core;
        this.clock = clock;
        this.feed = feed;
        this.leaderMonitor = leaderMonitor;
        this.snapshots = snapshots;
        this.reads = reads;
        this.release = release;
        Timing timing = options.timing();
        this.reportMillisMax = MemberStates.RECENT_POLLS * timing.electionTimeoutMaxMillis();
        this.heartbeatMillis = timing.heartbeatMillis();
        var reports = new ProgressReports(self, clock, 2 * timing.electionTimeoutMaxMillis());
        var exchange = new KnownAddresses(ports, outbox::send, timing);
        this.memberStates = new MemberStates(
                self.node(), release, this::ownState, ports, this::sendState, session::setReleases, timing);
        this.members =
                new KnownMembers(self, filter, ports, snapshots, divergenceDetector, reports, exchange, memberStates);
        this.settings =
                new MemberSettings(self, core, clock, outbox, session, commandFeeder, ports, options, members::others);
        this.formats = new FormatSwitch(replica, core, leaderMonitor, feed, session, ports, members, settings);
        this.foundingGate = new FoundingGate(replica);
        this.rivals = new RivalClusters(clock, outbox, ports, members, timing);
        this.uncertainVoters = new UncertainVoters(recovered, restored, core, members, feed);
        this.fetchingMembers = new FetchingMembers(timing.electionTimeoutMaxMillis());
        this.preference = new LeaderPreference(self.node(), options.preferredLeaders(), timing);
        this.futureVoters = new FutureVoters(self, memberStates, replica, clock, feed, timing);
        this.changes = new PendingChanges(core, clock, outbox, feed, session, members, futureVoters, timing);
        this.autoJoin = new AutoJoin(
                self, replica, clock, outbox, leaderMonitor, ports, timing, members, changes, futureVoters);
        this.applyLag = new ApplyLag(timing);
        this.service = new ServiceJudge(
                replica,
                core,
                clock,
                disk,
                leaderMonitor,
                feed,
                session,
                timing,
                rivals,
                settings,
                () -> removed,
                snapshots.saver()::floor);
        this.survey = new VoterSurvey(timing);
        this.agreement =
                new ReleaseAgreement(session, ports, members, memberStates, release, options.automaticReleaseMax());
        members.recover(recovered, restored);
    }

    public KnownMembers members() {
        return members;
    }

    public PendingChanges changes() {
        return changes;
    }

    public AutoJoin autoJoin() {
        return autoJoin;
    }

    public ReleaseAgreement agreement() {
        return agreement;
    }

    public FormatSwitch formats() {
        return formats;
    }

    public ServiceJudge service() {
        return service;
    }

    public MemberSettings settings() {
        return settings;
    }

    public FoundingGate foundingGate() {
        return foundingGate;
    }

    public RivalClusters rivals() {
        return rivals;
    }

    // ---- input ----------------------------------------------------------------------------------------------

    /** Starts an operator's membership change. The completion receives one outcome. */
    public void changeMembership(MembershipEdits request, long timeoutMillis, Consumer<ChangeOutcome> completion) {
        ChangeOutcome refusal = autoJoin.refusalOf(request);
        if (refusal == null) {
            changes.add(request, timeoutMillis, completion);
        } else {
            completion.accept(refusal);
        }
    }

    /** Handles a message about members. Returns false if the caller must still pass the message to the core. */
    public boolean take(MemberId from, Message message) {
        switch (message) {
            case Message.Addresses addresses -> members.onAddresses(from.node(), addresses);
            case Message.MemberState state -> onState(from, state, OptionalInt.empty());
            case Message.LimitedState limited ->
                onState(from, limited.state(), OptionalInt.of(limited.automaticReleaseMax()));
            case Message.Settings report -> settings.onSettings(from.node(), report);
            case Message.WitnessState state -> snapshots.saver().witnessLog().onState(from, state);
            case Message.DurableProgress progress -> {
                members.reports.add(from, progress, feed.knownChosen());
                snapshots.saver().witnessLog().onProgress(from, progress);
                Message counted = leaderMonitor.isSelfElected()
                        ? futureVoters.discount(from, progress, members.history())
                        : progress;
                core.stepAndDrain(new Event.MessageArrived(from, counted));
            }
            case Message.ChangeRequest request -> {
                futureVoters.onRequested(request.next());
                return false;
            }
            default -> {
                return false;
            }
        }
        reportsEndMillis = clock.iterationMillis() + reportMillisMax;
        return true;
    }

    private void onState(MemberId from, Message.MemberState state, OptionalInt limit) {
        var report = new MemberStates.Report(from, filter.bootOf(from), state, limit, clock.iterationMillis());
        memberStates.onReport(report, members.others());
        survey.onAnswer(from.node(), state.canLead());
    }

    public void onPeerStarted(NodeId peer) {
        memberStates.forget(peer);
        settings.onPeerStarted(peer);
    }

    /** Records the notices that concern members, and ignores the others. */
    public void onNotice(Notice notice) {
        if (notice instanceof Notice.LeaderChanged changed) {
            preference.onLeaderChanged(changed, clock.iterationMillis());
            settings.onLeaderChanged(
                    changed.leader().isNone()
                            ? NodeId.NONE
                            : changed.leader().owner().node());
        } else if (notice instanceof Notice.MembershipChanged changed) {
            members.onChosen(changed.history());
        } else if (notice instanceof Notice.Refused refused) {
            refusedBy = refused.by();
            refusingMembership = refused.membership();
        } else if (notice instanceof Notice.FoundingBlocked blocked) {
            autoJoin.onFoundingBlocked(blocked.reason());
        }
    }

    // ---- iterations -----------------------------------------------------------------------------------------

    /** Notifies the core of what the applied slots reveal about the voters. */
    public void reportVoters() {
        uncertainVoters.update();
    }

    /** Checks for rivals. Call it before commands reach the core, because a node with a rival must not propose them. */
    public void pollRivals() {
        rivals.onTime();
        if (!rivals.permitLeading()) {
            reportHealth();
        }
    }

    /** From now on, this member leads only if no other can. As leader, it transfers to the first that can. */
    public void avoidLeading() {
        avoidsLeading = true;
        reportHealth();
    }

    private boolean isWillingToLead() {
        return time.permitsLeading() && !avoidsLeading;
    }

    /** Notifies the core if this member's ability to vote or to lead has changed. */
    public void reportHealth() {
        boolean holdsSlots = futureVoters.holdsSlots(leaderMonitor.isSelfLeading());
        boolean isFit = isWillingToLead() && !service.withholdsState();
        Event.HealthChanged change = disk.takeChange(!rivals.permitLeading(), isFit, holdsSlots);
        if (change != null) {
            core.stepAndDrain(change);
        }
        Event.ApplyPaceChanged pace = applyLag.takeChange(feed.applied(), feed.knownChosen(), clock.coreMillis());
        if (pace != null) {
            core.stepAndDrain(pace);
        }
    }

    /** Advances removal, addresses, changes and the exchange of member states. */
    public void endIteration(boolean isCrowded) {
        // Wait until all chosen slots are applied, so that callers get the results that precede the removal.
        // A removed node that waits at a failed command never applies them, so it answers at once.
        boolean isCurrent = feed.isExhausted();
        boolean answersCallers = members.isOutsideMembership()
                && (isCurrent || service.waitsAtCommand())
                && replica.status().role() == ReplicaStatus.Role.REMOVED;
        removed = answersCallers && isCurrent;
        if (answersCallers) {
            session.onRemoved();
            reads.onRemoved();
        }
        service.endIteration();
        survey.endIteration(clock.iterationMillis());
        members.publishPeers();
        members.pollConnections(clock.iterationMillis(), (isCrowded ? CROWDED_POLL_FACTOR : 1) * heartbeatMillis);
        members.announceAddress(session);
        autoJoin.endIteration(followsLog());
        changes.endIteration(removed);
        settings.endIteration(removed);
        if (clock.iterationMillis() >= comparisonMillis()) {
            time.compareClocks(members, self, clock.iterationMillis());
        }
        // Before the first leader, a member may not have stored the founding, and would count the frame as foreign.
        if (leaderMonitor.isKnown() && !removed && memberStates.isPollDue(clock.iterationMillis())) {
            pollMemberStates(clock.iterationMillis());
        }
        agreement.endIteration(followsLog());
        formats.endIteration();
    }

    private long comparisonMillis() {
        return outbox.founding() == null || removed ? Long.MAX_VALUE : time.dueMillis();
    }

    /** See {@link TickPort.Timed}. */
    public long dueMillis(Set<NodeId> runningVoters) {
        long pollMillis = leaderMonitor.isKnown() ? memberStates.dueMillis(runningVoters) : Long.MAX_VALUE;
        if (agreement.isRiseDue() || formats.isPending()) {
            pollMillis = Math.min(pollMillis, clock.iterationMillis() + reportMillisMax);
        }
        long statusMillis = reportsEndMillis > clock.iterationMillis() ? reportsEndMillis : Long.MAX_VALUE;
        return hasUrgentWork() ? 0 : Math.min(Math.min(pollMillis, statusMillis), comparisonMillis());
    }

    public boolean hasUrgentWork() {
        return !changes.isEmpty() || futureVoters.isBraking() || survey.isOpen();
    }

    private void pollMemberStates(long nowMillis) {
        boolean leads = leaderMonitor.isSelfLeading();
        boolean isFull = !disk.report().mayVote();
        memberStates.poll(members.others(), node -> isFull || (leads && preference.ranksAboveSelf(node)), nowMillis);
        if (leads && snapshots.saver().floor() > 0) {
            pollFetchingMembers(nowMillis);
        }
        // A successor would repeat the wait for inherited timestamps, so a chain of transfers could stall the log.
        NodeId successor = leads && replica.isRecoveredLeader()
                ? preference.poll(memberStates::reportOf, members.history(), feed.knownChosen(), nowMillis)
                : null;
        if (successor != null) {
            ports.onPreferredLeaderReady(successor);
            core.stepAndDrain(new Event.TransferRequested(successor));
        }
    }

    private void pollFetchingMembers(long nowMillis) {
        List<NodeId> learners = members.history().current().learners().stream()
                .filter(ports::isReachable)
                .toList();
        for (NodeId member : fetchingMembers.poll(
                replica.memberProgress(), learners, snapshots.saver().floor(), nowMillis)) {
            outbox.send(member, new Message.ProgressRequest(feed.knownChosen()));
        }
    }

    /** Asks all reachable members for their states now. */
    public void askMembers() {
        members.others().stream().filter(ports::isReachable).forEach(memberStates::ask);
    }

    /** See {@link VoterSurvey#begin}. Omits witnesses, and the voters that are unreachable or too old to answer. */
    public void surveyVoters(Consumer<List<NodeId>> receiver) {
        List<NodeId> voters = outbox.founding() == null
                ? List.of()
                : members.history().current().voters().stream()
                        .filter(voter -> !voter.isWitness())
                        .map(MemberId::node)
                        .filter(node -> !node.equals(self.node()))
                        .filter(node -> ports.isReachable(node))
                        .toList();
        survey.begin(voters, receiver, clock.iterationMillis()).forEach(memberStates::ask);
    }

    /** Returns the last applied slot of each directory that has reported it recently. */
    public Map<MemberId, Long> recentlyApplied() {
        Map<MemberId, Long> applied = new TreeMap<>();
        for (NodeId node : memberStates.recentSenders(clock.iterationMillis())) {
            MemberStates.Report report = Objects.requireNonNull(memberStates.reportOf(node));
            applied.put(report.sender(), report.state().applied());
        }
        return applied;
    }

    private void sendState(NodeId to, Message.MemberState state) {
        outbox.send(to, agreement.withLimit(state));
    }

    private Message.MemberState ownState(boolean wantsReply) {
        boolean canLead = !self.isWitness() && isReady() && disk.report().fitToLead() && isWillingToLead();
        return new Message.MemberState(release, feed.applied(), canLead, wantsReply);
    }

    // ---- status ---------------------------------------------------------------------------------------------

    /** Whether a leader is known, and this node can receive values from it. */
    public boolean canCatchUp() {
        return leaderMonitor.isKnown() && disk.mayVote() && !removed;
    }

    private boolean isReady() {
        return ports.complete(service.state()).isReady();
    }

    /**
     * Whether the node takes part in the log, and passes each value that it has to its state machine. The driver's own
     * work needs no more than that. Callers do, so this is no readiness: see {@link ServiceJudge}.
     */
    public boolean followsLog() {
        return !core.isStopped() && canCatchUp() && session.isOpen() && rivals.permitLeading() && feed.isCaughtUp();
    }

    public @Nullable MemberId refusedBy() {
        return refusedBy;
    }

    public ClusterView clusterView(List<NodeId> slowPeers) {
        MembersView view = outbox.founding() == null
                ? null
                : members.view(
                        replica.memberProgress(),
                        memberStates.releases(),
                        memberStates.recentSenders(clock.iterationMillis()));
        Membership membership = view == null ? null : view.history().current();
        List<NodeId> replaced =
                membership == null || leaderMonitor.isKnown() ? List.of() : filter.replacedVoters(membership);
        return new ClusterView(
                membership,
                refusingMembership,
                replaced,
                view,
                slowPeers,
                rivals.known(),
                futureVoters.slowJoin(),
                foundingGate.obstacle());
    }
}

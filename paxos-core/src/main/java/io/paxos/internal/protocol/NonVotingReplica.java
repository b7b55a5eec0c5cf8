// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Admission;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.message.Message.ChangeAnswer;
import io.paxos.internal.message.Message.ChangeRequest;
import io.paxos.internal.message.Message.ChosenNotice;
import io.paxos.internal.message.Message.ChosenValues;
import io.paxos.internal.message.Message.ClientRefused;
import io.paxos.internal.message.Message.FollowAnswer;
import io.paxos.internal.message.Message.FollowRequest;
import io.paxos.internal.message.Message.Forward;
import io.paxos.internal.message.Message.ForwardRefused;
import io.paxos.internal.message.Message.FoundingActivation;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.Learned;
import io.paxos.internal.message.Message.ProgressRequest;
import io.paxos.internal.message.Message.ReadPointAnswer;
import io.paxos.internal.message.Message.ReadPointRequest;
import io.paxos.internal.message.Message.RefusalReason;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Event.ReadPointWanted;
import io.paxos.internal.protocol.learner.CatchUp;
import io.paxos.internal.protocol.learner.Learner;
import io.paxos.internal.protocol.learner.LearnerReplication;
import io.paxos.internal.protocol.learner.LostValueRepair;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A replica without a vote: a learner, a removed member, or a node with a new data directory that waits for a
 * membership change. A directory that replaces a lost one must not take over its vote, because the lost promises and
 * votes are unknown. This replica never promises, proposes, starts an election or counts in a quorum. It polls one
 * voter at a time, fetches the chosen values and emits them.
 *
 * <p>A new replica first needs the cluster's bootstrap record, the {@link Founding}. It <em>adopts</em> the founding by
 * storing it. In the same write, it <em>activates</em> the founding by recording that the bootstrap is complete.
 * <pre>
 *   fresh ── a voter sends its founding ──▶ activated ── the write is durable ──▶ following
 *
 *   following   polls the same voter each heartbeat; polls the next if that one is silent or knows no leader.
 *               A learner that receives the leader's heartbeats polls the voters in rotation, and less often
 * </pre>
 *
 * <p>Voters address nodes, not data directories. So heartbeats, prepares and accepts for the lost directory arrive
 * here, and get no answer. Heartbeats and chosen notices reveal the sender's commit index (its <em>prefix</em>), which
 * triggers a fetch before the next poll. The fetch is needed because a notice carries no value, and this replica
 * stores no values from accepts.
 *
 * <p>The leader also pushes chosen values to a learner ({@link LearnerReplication}). The learner acknowledges them once
 * they are durable, and fetches any that it missed. It reports its prefix to all voters each heartbeat, so they can
 * fetch from it.
 *
 * <p>{@link CatchUp} requests one bounded response at a time, which bounds the load on the voters. Commands go to the
 * leader, or through the voter that last named the leader.
 */
final class NonVotingReplica {

    private final MemberId self;
    private final FoundingPlan plan;
    private final Timing timing;
    private final SharedState shared;
    private final Memberships memberships;
    private final RemovalTracker removal;
    private final boolean joining;
    private final Learner learner;
    private final CatchUp catchUp;
    private final LostValueRepair repair;
    private @Nullable Founding founding;
    private boolean activated;

    /** Whether the activation is durable, so that the journal accepts values. */
    private boolean isActivationDurable;

    /** The voter being polled. */
    private NodeId polledVoter = NodeId.NONE;

    private boolean isPollAnswered;
    private boolean hasPolled;
    private long lastPollMillis;

    private final FollowedLeader followed;
    private long lastReportMillis = -1;
    private long lastKnownChosen;

    /**
     * @param joining whether this node joins a running cluster. The configured membership ({@code plan}) then only
     *     names the nodes to ask first
     */
    NonVotingReplica(
            SharedState shared, FoundingPlan plan, boolean joining, @Nullable Founding founding, boolean activated) {
        this.shared = shared;
        this.plan = plan;
        this.joining = joining;
        this.founding = founding;
        this.activated = activated;
        this.isActivationDurable = activated;
        memberships = shared.memberships;
        timing = shared.timing;
        followed = shared.followed;
        learner = shared.learner;
        catchUp = shared.catchUp;
        self = memberships.self();
        repair = new LostValueRepair(shared);
        removal = new RemovalTracker(shared);
        lastKnownChosen = learner.knownChosen();
    }

    void onTime(EffectsBuilder out) {
        long now = out.nowMillis();
        followed.forgetIfSilent(now);
        boolean leaderIsLive = followed.isLive(now);
        long pollIntervalMillis = isPollAnswered && !leaderIsLive && !removal.isRemoved()
                ? timing.heartbeatMillis()
                : timing.electionTimeoutMinMillis();
        if (!hasPolled || now - lastPollMillis >= pollIntervalMillis) {
            if (!isPollAnswered || leaderIsLive || followed.ballot().isNone()) {
                polledVoter = nextVoter();
            }
            hasPolled = true;
            isPollAnswered = false;
            lastPollMillis = now;
            if (!polledVoter.isNone()) {
                out.sendNow(polledVoter, new FollowRequest(adoptedId()));
            }
        }
        if (isActivationDurable
                && isLearner()
                && (lastReportMillis < 0 || now - lastReportMillis >= timing.heartbeatMillis())) {
            lastReportMillis = now;
            for (NodeId other : memberships.otherVoters()) {
                out.sendAfterWrites(other, new Learned(learner.knownChosen()));
            }
        }
    }

    void onBacklog(NodeId peer, long nowMillis) {
        repair.onBacklog(peer, nowMillis);
    }

    /** The next node after the one asked last, in cyclic order. */
    private NodeId nextVoter() {
        List<NodeId> others = nodesToPoll();
        for (NodeId node : others) {
            if (node.compareTo(polledVoter) > 0) {
                return node;
            }
        }
        return others.isEmpty() ? NodeId.NONE : others.get(0);
    }

    /**
     * Returns the voters known from the log, plus the configured ones. If this replica is far behind, all voters that
     * it knows from the log may have been removed.
     */
    private List<NodeId> nodesToPoll() {
        TreeSet<NodeId> nodes = new TreeSet<>(memberships.otherVoters());
        nodes.addAll(plan.voters());
        nodes.remove(self.node());
        return List.copyOf(nodes);
    }

    void onMessage(MemberId from, Message message, EffectsBuilder out) {
        if (message instanceof FollowAnswer answer) {
            onAnswer(from, answer, out);
        } else if (message instanceof Admission admission) {
            onAdmission(admission.founding(), out);
        } else if (message instanceof FoundingActivation activation && from.equals(self)) {
            if (!isActivationDurable && activation.id().equals(adoptedId())) {
                isActivationDurable = true;
                out.notice(
                        isLearner()
                                ? new Notice.FollowsAsLearner(activation.id())
                                : new Notice.FollowsWithoutVote(activation.id()));
            }
        } else if (isActivationDurable) {
            onMemberMessage(from, message, out);
        }
    }

    /**
     * Accepts data from every node of this cluster, because the sender may be a voter that this replica does not know
     * yet.
     */
    private void onMemberMessage(MemberId from, Message message, EffectsBuilder out) {
        switch (message) {
            case CatchUpRequest request
            when isLearner() || memberships.allowsChanges() -> catchUp.onRequest(from, request, out);
            case CatchUpPage page -> {
                catchUp.onPeerPrefix(from, page.knownChosen());
                catchUp.onPage(from, page, out);
                repair.onPage(from, page, out);
            }
            case ChosenNotice notice -> onPeerPrefix(from, notice.knownChosen());
            case ChosenValues values when isLearner() -> onValues(from, values, out);
            case Heartbeat heartbeat -> {
                if (isLearner() && heartbeat.ballot().owner().equals(from)) {
                    followed.onHeartbeat(heartbeat.ballot(), heartbeat.hasQuorum(), out.nowMillis());
                }
                shared.exchangePrefixes(from, heartbeat.knownChosen(), out);
                catchUp.requestSoon(heartbeat.knownChosen());
            }
            case ReadPointAnswer answer
            when answer.origin().equals(self.node()) ->
                out.notice(new Notice.ReadPointReady(answer.nonce(), answer.point(), 0));
            case ForwardRefused refused
            when refused.origin().equals(self) ->
                out.notice(
                        new Notice.CommandsRefused(SessionId.ofNode(self), refused.firstSequence(), refused.reason()));
            case ClientRefused refused -> CommandForwarder.onRefused(refused, out);
            default -> onMembershipMessage(from, message, out);
        }
    }

    /** Handles the messages that matter only in a cluster whose members change. */
    private void onMembershipMessage(MemberId from, Message message, EffectsBuilder out) {
        if (message instanceof ProgressRequest request) {
            shared.onProgressRequest(from, request, out);
        } else if (message instanceof ChangeAnswer answer && answer.origin().equals(self.node())) {
            out.notice(new Notice.ChangeDeferred(answer));
        } else if (message instanceof Canvass canvass && (memberships.allowsChanges() || !memberships.isVoter(from))) {
            shared.exchangePrefixes(from, canvass.knownChosen(), out);
        } else if (message instanceof Learned learned && !memberships.isLearner(from)) {
            onPeerPrefix(from, learned.knownChosen());
        } else if (message instanceof FollowRequest request && founding != null && memberships.allowsChanges()) {
            // The answer names no leader, because this replica relays no commands.
            out.sendNow(from.node(), shared.answerTo(from, request, founding, Ballot.NONE));
        }
    }

    /** Learns and acknowledges the values that the leader pushed. */
    private void onValues(MemberId from, ChosenValues values, EffectsBuilder out) {
        for (Proposal chosen : values.chosen()) {
            learner.learn(chosen, out);
        }
        out.sendAfterWrites(from.node(), new Learned(learner.knownChosen()));
        onPeerPrefix(from, values.knownChosen());
    }

    /** Whether the membership lists this node as a learner. */
    private boolean isLearner() {
        return memberships.isLearner(self);
    }

    /** Adopts the founding without comparing it to the configured membership. */
    private void onAdmission(Founding theirs, EffectsBuilder out) {
        if (founding != null) {
            return;
        }
        int alpha = theirs.membership().alpha();
        if (alpha > plan.alpha() && shared.limits.openVotesMax() < 2 * alpha) {
            out.notice(new Notice.MustStop("openVotesMax: " + shared.limits.openVotesMax()
                    + " is too low for a cluster with alpha " + alpha + ". Configure at least " + 2 * alpha));
        } else {
            adopt(theirs, out);
        }
    }

    private void onAnswer(MemberId from, FollowAnswer answer, EffectsBuilder out) {
        Founding theirs = answer.founding();
        Founding mine = founding;
        if (!theirs.membership().isVoter(from) && !theirs.id().equals(adoptedId())) {
            return;
        }
        if (mine != null && !mine.id().equals(theirs.id())) {
            if (memberships.allowsChanges()) {
                // A different founding does not prove that this cluster was replaced. The sender may be a former member
                // that is now in another cluster. Or it founded this cluster alone, was wiped, and founded a new one.
                return;
            }
            out.notice(new Notice.MustStop(from + " belongs to founding " + theirs.id() + " but this node follows "
                    + mine.id() + ": the cluster was created again, or that node belongs to another environment."
                    + " Keep this directory, because it may hold the last copy of the data. If the voters have lost"
                    + " theirs, restore the cluster from it."
                    + " To follow the other cluster, start on an empty directory"));
            return;
        }
        if (mine == null && joining) {
            if (answer.knownChosen() > 0) { // a voter reports its prefix only to a member
                onAdmission(theirs, out);
            }
            return;
        }
        if (mine == null && !plan.matches(theirs.membership())) {
            out.notice(new Notice.MustStop(
                    PlanMismatch.ofNewNode(self.node(), from.node(), theirs.membership(), "member")));
            return;
        }
        adopt(theirs, out);
        if (founding == null) {
            return;
        }
        isPollAnswered |= from.node().equals(polledVoter);
        if (!answer.leader().isNone()) {
            followed.onLeaderNamed(from.node(), answer.leader(), out.nowMillis());
        } else if (from.node().equals(followed.nextHop())) {
            followed.forget();
        }
        onPeerPrefix(from, answer.knownChosen());
    }

    /** Records a voter's prefix and schedules an immediate fetch of the missing values. */
    private void onPeerPrefix(MemberId from, long knownChosen) {
        catchUp.onPeerPrefix(from, knownChosen);
        catchUp.requestSoon(knownChosen);
    }

    /** Adopts and activates a voter's founding. Only activated voters answer, so all voters have adopted it. */
    private void adopt(Founding theirs, EffectsBuilder out) {
        if (founding == null && theirs.membership().isVoter(self)) {
            // Every founding voter has stored the founding before any of them could answer.
            out.notice(new Notice.MustStop(
                    "this directory is a copy from before the cluster's first start, and " + self + " has voted since."
                            + " It must not vote again. Move it away, and start with an empty one",
                    true));
            return;
        }
        if (founding == null) {
            founding = theirs;
            memberships.onFounded(theirs.membership());
            out.write(new DurableRecord.FoundingAdopted(theirs));
        }
        if (!activated) { // a crash may have left only the adoption on disk
            activated = true;
            out.write(new DurableRecord.FoundingActivated(theirs.id()));
            out.sendAfterWrites(self.node(), new FoundingActivation(theirs.id()));
        }
    }

    /**
     * Forwards commands of sessions that are attached to this node. A removed node forwards only no-ops, because the
     * skip of an earlier command can wait for its notice.
     */
    void onSubmitted(List<Command> commands, EffectsBuilder out) {
        boolean isAllowed =
                !removal.isRemoved() || commands.stream().allMatch(each -> each.kind() == Command.Kind.NO_OP);
        if (isActivationDurable && !followed.ballot().isNone() && isAllowed) {
            out.sendNow(followed.nextHop(), new Forward(1, commands));
        } else {
            CommandForwarder.refuseHere(commands, RefusalReason.NO_LEADER, out);
        }
    }

    /** Requests a read point (Raft: read index) from the leader, directly or through a relay. */
    void onReadPointWanted(ReadPointWanted request, EffectsBuilder out) {
        if (isActivationDurable && !followed.ballot().isNone() && !request.byLease()) {
            out.sendNow(followed.nextHop(), new ReadPointRequest(1, self.node(), request.nonce()));
        }
    }

    /** Sends a request for a membership change to the leader, directly or through a relay. Returns whether it did. */
    boolean forward(ChangeRequest request, EffectsBuilder out) {
        if (!isActivationDurable || followed.ballot().isNone() || removal.isRemoved()) {
            return false;
        }
        out.sendNow(followed.nextHop(), request);
        return true;
    }

    void finishStep(EffectsBuilder out) {
        learner.advance(out);
        if (isActivationDurable) {
            catchUp.requestIfNeeded(out);
            repair.requestIfNeeded(out);
            learner.writeMarkIfDue(out, timing.retransmitMillis());
            removal.update();
        }
        shared.reportLeader(followed.ballot(), false, out);
        InvariantViolation.require(
                learner.knownChosen() >= lastKnownChosen, "the known-chosen prefix went back", learner.knownChosen());
        lastKnownChosen = learner.knownChosen();
    }

    private FoundingId adoptedId() {
        Founding mine = founding;
        return mine == null ? FoundingId.NONE : mine.id();
    }

    ReplicaStatus status() {
        return new ReplicaStatus(
                role(),
                adoptedId(),
                isActivationDurable ? List.of() : nodesToPoll(),
                shared.acceptor.promised(),
                followed.ballot(),
                learner.knownChosen(),
                learner.knownChosen(),
                0,
                0,
                0,
                repair.lowestLostSlot(),
                Math.max(catchUp.highestReported(), learner.knownChosen()),
                List.of());
    }

    private ReplicaStatus.Role role() {
        if (removal.isRemoved()) {
            return ReplicaStatus.Role.REMOVED;
        }
        boolean hasLearnerRole = founding == null ? plan.isLearner(self.node()) : isLearner();
        return hasLearnerRole ? ReplicaStatus.Role.LEARNER : ReplicaStatus.Role.FOLLOWER_WITHOUT_VOTE;
    }

    @Nullable
    Founding founding() {
        return founding;
    }
}

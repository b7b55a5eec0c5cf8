// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.message.Message.Admission;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CanvassReply;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.message.Message.ChangeAnswer;
import io.paxos.internal.message.Message.ChangeRequest;
import io.paxos.internal.message.Message.ChosenNotice;
import io.paxos.internal.message.Message.ChosenValues;
import io.paxos.internal.message.Message.ClientRefused;
import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.message.Message.FollowAnswer;
import io.paxos.internal.message.Message.FollowRequest;
import io.paxos.internal.message.Message.Forward;
import io.paxos.internal.message.Message.ForwardRefused;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.HeartbeatAck;
import io.paxos.internal.message.Message.LeadershipOffer;
import io.paxos.internal.message.Message.Learned;
import io.paxos.internal.message.Message.LeaseSurrender;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.ProgressRequest;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.message.Message.ReadPointAnswer;
import io.paxos.internal.message.Message.ReadPointRequest;
import io.paxos.internal.message.Message.ReadRound;
import io.paxos.internal.message.Message.ReadRoundAnswer;
import io.paxos.internal.message.Message.ReaderReport;
import io.paxos.internal.message.Message.Rejected;
import io.paxos.internal.message.Message.Remembered;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.internal.protocol.acceptor.Acceptor;
import io.paxos.internal.protocol.acceptor.OpenVotes;
import io.paxos.internal.protocol.learner.CatchUp;
import io.paxos.internal.protocol.learner.Learner;
import io.paxos.internal.protocol.learner.LearnerReplication;
import io.paxos.internal.protocol.learner.LostValueRepair;
import io.paxos.internal.protocol.proposer.PendingCommands;
import io.paxos.internal.protocol.proposer.Proposer;
import io.paxos.internal.protocol.read.LeaseGrants;
import io.paxos.internal.protocol.read.ReadRounds;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A voter of a cluster whose bootstrap is complete. Connects the protocol roles and routes each message to its role.
 *
 * <p>Each step ends with these actions:
 * <ol>
 *   <li>The proposer stops if the local acceptor has promised a higher ballot, or if one has chosen a value.
 *   <li>An elected proposer that has fetched all missing values starts phase 2.
 *   <li>The leader completes a membership change if it can.
 *   <li>The leader announces chosen slots and proposes new ones.
 *   <li>A leader that transfers leadership offers it to the successor once no slot is in flight.
 *   <li>The next round of {@link ReadRounds} begins, which confirms the leadership for waiting reads.
 *   <li>Values that never arrived, or were lost to log damage, are requested from peers.
 *   <li>A record of the commit index is added to the step's writes.
 *   <li>The invariants are checked.
 * </ol>
 */
final class VotingReplica {

    private final Founding founding;
    private final SharedState shared;
    private final Timing timing;
    private final MemberHealth health;
    private final Memberships memberships;
    private final OpenVotes votes;
    private final Learner learner;
    private final FollowedLeader followed;
    private final Acceptor acceptor;
    private final CatchUp catchUp;
    private final LostValueRepair repair;
    private final PendingCommands pending;
    private final Proposer proposer;
    private final Election election;
    private final LeadershipTransfer transfer;
    private final CommandForwarder forwarder;
    private final LeaseGrants grants;
    private final ReadRounds readRounds;
    private final RollbackDetector rollbackDetector;
    private final LearnerReplication replication;
    private final Sleep sleep;
    private final Invariants invariants;
    private final Reconfiguration reconfiguration;

    /** The other voters and the learners, as of the last membership change. */
    private List<NodeId> peers;

    VotingReplica(SharedState shared, Founding founding) {
        this.founding = founding;
        this.shared = shared;
        timing = shared.timing;
        health = shared.health;
        memberships = shared.memberships;
        votes = shared.votes;
        learner = shared.learner;
        followed = shared.followed;
        acceptor = shared.acceptor;
        catchUp = shared.catchUp;
        grants = shared.grants;
        ProtocolLimits limits = shared.limits;
        peers = currentPeers();
        rollbackDetector = new RollbackDetector(shared);
        pending = new PendingCommands(shared.sizes);
        replication = new LearnerReplication(timing, shared.sizes, memberships);
        proposer = new Proposer(shared, pending, replication);
        readRounds = new ReadRounds(shared, proposer);
        sleep = new Sleep(shared, proposer, readRounds);
        election = new Election(shared, proposer);
        transfer = new LeadershipTransfer(shared, proposer, readRounds);
        forwarder = new CommandForwarder(shared, proposer, pending);
        repair = new LostValueRepair(shared);
        reconfiguration = new Reconfiguration(shared, proposer);
        invariants = new Invariants(limits, acceptor, learner, votes, proposer, pending);
    }

    CommandForwarder commandForwarder() {
        return forwarder;
    }

    ReadRounds readRounds() {
        return readRounds;
    }

    boolean isRecoveredLeader() {
        return proposer.isRecovered();
    }

    Sleep sleep() {
        return sleep;
    }

    Election election() {
        return election;
    }

    void onTime(EffectsBuilder out) {
        repair.onTime(out);
        transfer.onTime(out); // before the proposer, so a resigning leader sends no further heartbeat
        proposer.onTime(out);
        election.onTime(out);
        readRounds.onTime(out);
    }

    void onPeerStarted(MemberId peer, EffectsBuilder out) {
        rollbackDetector.onPeerStarted(peer, out);
    }

    /** Lets a leader or candidate react at once to a change of disk health. */
    void onHealthChanged(EffectsBuilder out) {
        transfer.onTime(out);
        proposer.onTime(out);
    }

    void onBacklog(NodeId peer, EffectsBuilder out) {
        repair.onBacklog(peer, out.nowMillis());
        proposer.onBacklog(peer, out);
        election.onBacklog(peer, out.nowMillis());
    }

    void onCommandPostponed() {
        proposer.forgetProposed();
    }

    void onCongestion(Event.LinkCongested link, EffectsBuilder out) {
        proposer.onCongestion(link, out);
        election.onCongestion(link, out.nowMillis());
    }

    void onPause() {
        readRounds.onPause();
        proposer.onPause();
    }

    /** Called after a snapshot has moved the known-chosen prefix. */
    void onSlotsSkipped() {
        proposer.onSlotsSkipped();
    }

    void onTransferRequested(@Nullable NodeId target, EffectsBuilder out) {
        transfer.onRequest(target, out);
    }

    /**
     * Handles the messages that nodes without a vote may send too: data, progress, and requests. These messages cannot
     * affect quorums, election timers or the {@link RollbackDetector}. Returns false for any other message.
     */
    private boolean onMessageOfAnyNode(MemberId from, Message message, EffectsBuilder out) {
        switch (message) {
            case Forward forward -> forwarder.onForward(from, forward, out);
            case ReadPointRequest request -> readRounds.onRequest(from, request, out);
            case ReaderReport report -> shared.readers.onReport(from.node(), report, out);
            case FollowRequest request ->
                out.sendNow(from.node(), shared.answerTo(from, request, founding, forwarder.leader(out)));
            case CatchUpRequest request -> catchUp.onRequest(from, request, out);
            case CatchUpPage page -> onPage(from, page, out);
            case Learned learned -> {
                replication.onProgress(from.node(), learned.knownChosen(), out.nowMillis());
                catchUp.onPeerPrefix(from, learned.knownChosen());
            }
            case ProgressRequest request -> shared.onProgressRequest(from, request, out);
            case DurableProgress progress -> {
                catchUp.onPeerPrefix(from, progress.knownChosen());
                reconfiguration.onProgress(from, progress, out);
            }
            case ChangeRequest request -> reconfiguration.onRequest(from.node(), request, out);
            case ChangeAnswer answer -> reconfiguration.onAnswer(answer, out);
            default -> {
                // These messages are meant for a node without a vote. They can arrive just after this node became a
                // voter.
                return message instanceof FollowAnswer
                        || message instanceof Admission
                        || message instanceof ChosenValues;
            }
        }
        return true;
    }

    private void onPage(MemberId from, CatchUpPage page, EffectsBuilder out) {
        catchUp.onPeerPrefix(from, page.knownChosen());
        catchUp.onPage(from, page, out);
        repair.onPage(from, page, out);
    }

    /** Routes a message to its role. */
    void onMessage(MemberId from, Message message, EffectsBuilder out) {
        sleep.onMessage(message, out.nowMillis());
        if (memberships.isVoter(from)) {
            if (from.equals(memberships.self()) || rollbackDetector.admits(from, message, out)) {
                onVoterMessage(from, message, out);
            }
        } else if (message instanceof Heartbeat heartbeat) {
            shared.exchangePrefixes(from, heartbeat.knownChosen(), out);
        } else if (message instanceof Canvass canvass) {
            shared.exchangePrefixes(from, canvass.knownChosen(), out);
        } else if (memberships.allowsChanges() || memberships.isPeer(from.node()) || isOpenToUnknownNodes(message)) {
            onMessageOfAnyNode(from, message, out);
        }
    }

    /**
     * Whether a non-member may send this message even though membership changes are not enabled. This replica may have
     * missed the log entries that enabled changes and added the sender. So it accepts log data from a non-member, but
     * serves none.
     */
    private static boolean isOpenToUnknownNodes(Message message) {
        return message instanceof CatchUpPage
                || message instanceof Learned
                || message instanceof ProgressRequest
                || (message instanceof FollowRequest request
                        && request.adopted().isNone());
    }

    private void onVoterMessage(MemberId from, Message message, EffectsBuilder out) {
        if (message instanceof Prepare prepare) {
            shared.prefixAges.reportTo(from, out);
            onPrepare(from, prepare, out);
        } else if (message instanceof Accept accept) {
            onAccept(from, accept, out);
        } else if (message instanceof Promise page) {
            catchUp.onPeerPrefix(from, page.knownChosen());
            proposer.onPromise(from, page, out);
        } else if (message instanceof Accepted accepted) {
            catchUp.onPeerPrefix(from, accepted.knownChosen());
            proposer.onAccepted(from, accepted, out);
        } else if (message instanceof Rejected rejected) {
            catchUp.onPeerPrefix(from, rejected.knownChosen());
            proposer.onRejected(from, rejected, out);
        } else if (message instanceof Heartbeat heartbeat) {
            catchUp.onPeerPrefix(from, heartbeat.knownChosen());
            onHeartbeat(from, heartbeat, out);
        } else if (message instanceof HeartbeatAck ack) {
            catchUp.onPeerPrefix(from, ack.knownChosen());
            proposer.onHeartbeatAck(from, ack, out);
        } else if (message instanceof LeadershipOffer offer) {
            catchUp.onPeerPrefix(from, offer.knownChosen());
            transfer.onOffer(from, offer, out);
        } else if (message instanceof Canvass canvass) {
            catchUp.onPeerPrefix(from, canvass.knownChosen());
            shared.prefixAges.reportTo(from, out);
            election.onCanvass(from, canvass, out);
        } else if (message instanceof Message.PrefixAge age) {
            shared.prefixAges.onReport(age);
        } else if (message instanceof CanvassReply reply) {
            catchUp.onPeerPrefix(from, reply.knownChosen());
            election.onCanvassReply(from, reply, out);
        } else if (message instanceof ChosenNotice notice) {
            catchUp.onPeerPrefix(from, notice.knownChosen());
            catchUp.requestSoon(learner.onChosenNotice(notice, out));
        } else if (message instanceof CatchUpRequest request) {
            repair.onRequest(request, out);
            catchUp.onRequest(from, request, out);
        } else if (message instanceof ForwardRefused refused) {
            catchUp.onPeerPrefix(from, refused.knownChosen());
            forwarder.onRefused(from, refused, out);
        } else if (message instanceof ClientRefused refused) {
            catchUp.onPeerPrefix(from, refused.knownChosen());
            CommandForwarder.onRefused(refused, out);
        } else if (message instanceof Remembered remembered) {
            rollbackDetector.onRemembered(from, remembered, out);
        } else if (!onReadMessage(from, message, out) && !onMessageOfAnyNode(from, message, out)) {
            throw new InvariantViolation("no role for " + message);
        }
    }

    /** Handles a message about reads or leases. Returns false for any other message. */
    private boolean onReadMessage(MemberId from, Message message, EffectsBuilder out) {
        switch (message) {
            case ReadRound round -> readRounds.onRound(from, round, out);
            case ReadRoundAnswer answer -> readRounds.onAnswer(from, answer, out);
            case ReadPointAnswer answer -> readRounds.onPoint(from, answer, out);
            case LeaseSurrender surrender -> grants.onSurrender(surrender.ballot());
            default -> {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether a lease that this replica has granted forbids promising the ballot. The ballot's sender then gets no
     * answer and retries.
     */
    private boolean isForbiddenByLease(Ballot ballot, EffectsBuilder out) {
        return ballot.isAbove(acceptor.promised()) && grants.forbids(ballot, out.nowMillis());
    }

    private void onAccept(MemberId from, Accept accept, EffectsBuilder out) {
        if (!isForbiddenByLease(accept.proposal().ballot(), out)) {
            acceptor.onAccept(from, accept, out);
        }
    }

    private void onPrepare(MemberId from, Prepare prepare, EffectsBuilder out) {
        if (isForbiddenByLease(prepare.ballot(), out)) {
            return;
        }
        if (acceptor.onPrepare(from, prepare, out)) {
            if (!followed.ballot().equals(prepare.ballot())) { // equal if the current leader repeats its prepare
                followed.forget();
            }
        }
        if (prepare.ballot().equals(acceptor.promised())) {
            election.onCandidateProgress(prepare, out.nowMillis());
        }
    }

    private void onHeartbeat(MemberId from, Heartbeat heartbeat, EffectsBuilder out) {
        if (!heartbeat.ballot().owner().equals(from)) {
            return;
        }
        election.onCandidacyEnded(from);
        // A leader without a quorum must not postpone elections. If leader C can send but not receive, its heartbeats
        // would otherwise keep A from replacing it.
        if (followed.onHeartbeat(heartbeat.ballot(), heartbeat.hasQuorum(), out.nowMillis()) && heartbeat.hasQuorum()) {
            election.onLeaderContact(out.nowMillis());
        }
        if (!health.mayVote()) {
            return; // do not support a leader whose accepts this member cannot store
        }
        out.sendAfterWrites(
                from.node(),
                new HeartbeatAck(
                        heartbeat.ballot(),
                        heartbeat.sequence(),
                        acceptor.promised(),
                        followed.liveBallot(out.nowMillis()),
                        learner.knownChosen(),
                        health.canTakeOver()));
    }

    void finishStep(EffectsBuilder out) {
        learner.advance(out);
        if (!proposer.isIdle() && acceptor.promised().isAbove(proposer.ballot())) {
            proposer.onPreempted();
        }
        proposer.resignIfOvertaken(out);
        proposer.leadWhenFetched(out);
        reconfiguration.completeIfStored(out);
        proposer.propose(out);
        transfer.finishStep(out);
        readRounds.finishStep(out);
        catchUp.requestIfNeeded(out);
        repair.requestIfNeeded(out);
        learner.writeMarkIfDue(out, timing.retransmitMillis());
        shared.reportLeader(
                proposer.isElected() ? proposer.ballot() : followed.ballot(), proposer.takesCommands(), out);
        sleep.update(out.nowMillis());
        invariants.check();
    }

    /** Adjusts to a new membership history. The leader informs removed nodes, which get no further heartbeats. */
    void onMembershipChanged(EffectsBuilder out) {
        replication.setLearners(memberships.learners());
        rollbackDetector.forgetFormerVoters();
        for (NodeId node : peers) {
            if (proposer.isElected() && !memberships.isPeer(node)) {
                out.sendNow(node, new Learned(learner.knownChosen()));
            }
        }
        peers = currentPeers();
    }

    private List<NodeId> currentPeers() {
        return Stream.concat(memberships.otherVoters().stream(), memberships.learners().stream())
                .toList();
    }

    /** Ends any leadership, because this replica is no longer a voter. */
    void retire(EffectsBuilder out) {
        shared.peers.setAsleep(false, out.nowMillis());
        proposer.stepDown();
        transfer.finishStep(out);
        shared.reportLeader(followed.ballot(), false, out);
    }

    List<MemberProgress> memberProgress(long nowMillis) {
        List<MemberProgress> progress = new ArrayList<>(proposer.voterProgress(nowMillis));
        for (ReplicaStatus.LearnerProgress each : replication.progress(nowMillis)) {
            if (each.silentMillis() >= 0) {
                progress.add(new MemberProgress(each.node(), each.knownChosen(), each.silentMillis()));
            }
        }
        return progress;
    }

    ReplicaStatus status(long nowMillis) {
        return new ReplicaStatus(
                role(),
                founding.id(),
                List.of(),
                acceptor.promised(),
                shared.reportedLeader(),
                learner.knownChosen(),
                Math.max(votes.highest(), learner.knownChosen()),
                votes.bytes(),
                proposer.openSlots(),
                pending.bytes(),
                repair.lowestLostSlot() != 0 ? repair.lowestLostSlot() : proposer.undecidableSlot(),
                Math.max(catchUp.highestReported(), learner.knownChosen()),
                replication.progress(nowMillis));
    }

    SlotPace pace() {
        return proposer.pace();
    }

    long leadershipSlot() {
        return role() == ReplicaStatus.Role.LEADING ? proposer.firstOwnSlot() : 0;
    }

    private ReplicaStatus.Role role() {
        if (proposer.isPreparing()) {
            return ReplicaStatus.Role.PREPARING;
        }
        if (transfer.isActive()) {
            return ReplicaStatus.Role.HANDING_OVER;
        }
        if (proposer.isElected()) {
            return proposer.isRecovered() ? ReplicaStatus.Role.LEADING : ReplicaStatus.Role.RECOVERING;
        }
        return election.isCanvassing() ? ReplicaStatus.Role.CANVASSING : ReplicaStatus.Role.FOLLOWER;
    }
}

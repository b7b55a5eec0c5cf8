// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.message.Message;
import io.paxos.message.Message.Accept;
import io.paxos.message.Message.Accepted;
import io.paxos.message.Message.Canvass;
import io.paxos.message.Message.CanvassReply;
import io.paxos.message.Message.CatchUpPage;
import io.paxos.message.Message.CatchUpRequest;
import io.paxos.message.Message.ChosenNotice;
import io.paxos.message.Message.ChosenValues;
import io.paxos.message.Message.ClientRefused;
import io.paxos.message.Message.FollowAnswer;
import io.paxos.message.Message.FollowRequest;
import io.paxos.message.Message.Forward;
import io.paxos.message.Message.ForwardRefused;
import io.paxos.message.Message.Heartbeat;
import io.paxos.message.Message.HeartbeatAck;
import io.paxos.message.Message.LeadershipOffer;
import io.paxos.message.Message.Learned;
import io.paxos.message.Message.LeaseSurrender;
import io.paxos.message.Message.Prepare;
import io.paxos.message.Message.Promise;
import io.paxos.message.Message.ReadPointAnswer;
import io.paxos.message.Message.ReadPointRequest;
import io.paxos.message.Message.ReadRound;
import io.paxos.message.Message.ReadRoundAnswer;
import io.paxos.message.Message.Rejected;
import io.paxos.message.Message.Remembered;
import io.paxos.model.Ballot;
import io.paxos.model.DurableState;
import io.paxos.model.Founding;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SlotRange;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A voter of an activated founding. Connects the protocol roles and routes each message to its role.
 *
 * <p>Each step ends with these actions:
 * <ol>
 *   <li>The proposer stops if the local acceptor has promised a higher ballot.
 *   <li>An elected proposer that has fetched all missing values starts phase 2.
 *   <li>The leader announces chosen slots and fills its window.
 *   <li>A leader that transfers leadership sends its offer once the window is empty.
 *   <li>The next read round begins.
 *   <li>Missing and lost values are requested.
 *   <li>The known-chosen mark is added to the step's writes.
 *   <li>The invariants are checked.
 * </ol>
 */
final class VotingReplica {

    private final Founding founding;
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
    private final SessionExpiry expiry = new SessionExpiry();
    private final Proposer proposer;
    private final Election election;
    private final LeadershipTransfer transfer;
    private final CommandForwarder forwarder;
    private final LeaseGrants grants;
    private final ReadRounds readRounds;
    private final RollbackDetector rollbackDetector;
    private final LearnerReplication replication;
    private final Invariants invariants;
    private Ballot reportedLeader = Ballot.NONE;
    private boolean reportedLeadsHere;

    VotingReplica(
            DurableState remembered,
            Founding founding,
            Timing timing,
            ProtocolLimits limits,
            LeaseTerms leases,
            MemberHealth health,
            long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        this.founding = founding;
        this.timing = timing;
        this.health = health;
        memberships = new Memberships(remembered.self(), founding.membership());
        votes = new OpenVotes(remembered.votes());
        learner = new Learner(remembered, votes, limits.openVotesMax(), health);
        followed = new FollowedLeader(timing);
        LostValues lostValues = new LostValues();
        acceptor = new Acceptor(remembered, limits, votes, learner, followed, health, lostValues);
        rollbackDetector = new RollbackDetector(timing, acceptor, learner);
        catchUp = new CatchUp(timing, limits, remembered.self(), learner, random.split());
        pending = new PendingCommands(limits);
        replication = new LearnerReplication(timing, limits, memberships);
        proposer = new Proposer(
                timing,
                limits,
                memberships,
                acceptor,
                learner,
                followed,
                catchUp,
                pending,
                replication,
                expiry,
                health,
                random.split());
        grants = new LeaseGrants(leases);
        readRounds = new ReadRounds(timing, leases, memberships, acceptor, learner, followed, proposer, grants);
        election = new Election(
                timing, memberships, learner, acceptor, followed, proposer, health, grants, random.split());
        transfer = new LeadershipTransfer(
                timing, health, lostValues, learner, followed, catchUp, proposer, readRounds, grants, random.split());
        forwarder = new CommandForwarder(memberships, proposer, pending, followed, learner);
        repair = new LostValueRepair(remembered, timing, limits, learner, catchUp, health, lostValues, random.split());
        invariants = new Invariants(limits, acceptor, learner, votes, proposer, pending);
    }

    CommandForwarder forwarding() {
        return forwarder;
    }

    ReadRounds readRounds() {
        return readRounds;
    }

    void onTime(EffectsBuilder out) {
        grants.onTime(out.nowMillis());
        repair.onTime(out);
        transfer.onTime(out); // before the proposer, so a resigning leader sends no further heartbeat
        proposer.onTime(out);
        election.onTime(out);
        readRounds.onTime(out);
    }

    /** Sets the agreed time of the next session expiry. */
    void onNextExpiry(long agreedMillis) {
        expiry.next(agreedMillis);
    }

    void onPeerStarted(MemberId peer, EffectsBuilder out) {
        rollbackDetector.onPeerStarted(peer, out);
    }

    /** Lets a leader or candidate react at once to a change of disk health. */
    void onHealthChanged(EffectsBuilder out) {
        transfer.onTime(out);
        proposer.onTime(out);
    }

    void onTransferRequested(@Nullable NodeId target, EffectsBuilder out) {
        transfer.onRequest(target, out);
    }

    /**
     * Handles a message from a non-voter. Any non-voter may request chosen values and read points, and forward
     * commands. A learner may also report its progress and serve chosen values. Other messages are ignored, so a
     * non-voter cannot affect quorums, election timers or rollback detection.
     */
    private void onNonVoterMessage(MemberId from, Message message, EffectsBuilder out) {
        if (message instanceof FollowRequest) {
            out.sendNow(from.node(), new FollowAnswer(founding, forwarder.leader(out), learner.knownChosen()));
        } else if (message instanceof CatchUpRequest request) {
            catchUp.onRequest(from, request, out);
        } else if (message instanceof Forward forward) {
            forwarder.onForward(from, forward, out);
        } else if (message instanceof ReadPointRequest request) {
            readRounds.onRequest(from, request, out);
        } else if (memberships.isLearner(from)) {
            onLearnerMessage(from, message, out);
        }
    }

    private void onLearnerMessage(MemberId from, Message message, EffectsBuilder out) {
        if (message instanceof Learned learned) {
            replication.onProgress(from.node(), learned.knownChosen(), out.nowMillis());
            catchUp.onPeerPrefix(from, learned.knownChosen());
        } else if (message instanceof CatchUpPage page) {
            onPage(from, page, out);
        }
    }

    private void onPage(MemberId from, CatchUpPage page, EffectsBuilder out) {
        catchUp.onPeerPrefix(from, page.knownChosen());
        catchUp.onPage(from, page, out);
        repair.onPage(from, page, out);
    }

    /** Routes a message to its role. */
    void onMessage(MemberId from, Message message, EffectsBuilder out) {
        if (memberships.mayFollow(from)) {
            onNonVoterMessage(from, message, out);
            return;
        }
        if (message instanceof FollowRequest request && request.adopted().isNone() && !memberships.isVoter(from)) {
            // The sender is not a member. The answer contains the membership, so the sender can report why it cannot
            // join.
            out.sendNow(from.node(), new FollowAnswer(founding, Ballot.NONE, 0));
            return;
        }
        boolean counts = memberships.isVoter(from)
                && (from.equals(memberships.self()) || rollbackDetector.admits(from, message, out));
        if (!counts) {
            return;
        }
        if (message instanceof Prepare prepare) {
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
            election.onCanvass(from, canvass, out);
        } else if (message instanceof CanvassReply reply) {
            catchUp.onPeerPrefix(from, reply.knownChosen());
            election.onCanvassReply(from, reply, out);
        } else if (message instanceof ChosenNotice notice) {
            catchUp.onPeerPrefix(from, notice.knownChosen());
            catchUp.requestSoon(learner.onChosenNotice(notice, out));
        } else if (message instanceof CatchUpRequest request) {
            repair.onRequest(request, out);
            catchUp.onRequest(from, request, out);
        } else if (message instanceof CatchUpPage page) {
            onPage(from, page, out);
        } else if (message instanceof Forward forward) {
            forwarder.onForward(from, forward, out);
        } else if (message instanceof ForwardRefused refused) {
            catchUp.onPeerPrefix(from, refused.knownChosen());
            forwarder.onRefused(from, refused, out);
        } else if (message instanceof ClientRefused refused) {
            catchUp.onPeerPrefix(from, refused.knownChosen());
            CommandForwarder.onRefused(refused, out);
        } else if (message instanceof Remembered seen) {
            rollbackDetector.onRemembered(from, seen, out);
        } else if (!onReadMessage(from, message, out) && !isNonVoterMessage(message)) {
            throw new InvariantViolation("no role for " + message);
        }
    }

    /** Whether the message belongs to the exchange with non-voters. Between two voters it is ignored. */
    private static boolean isNonVoterMessage(Message message) {
        return message instanceof FollowRequest
                || message instanceof FollowAnswer
                || message instanceof ChosenValues
                || message instanceof Learned;
    }

    /** Records chosen values that the journal can no longer read. */
    void onValuesUnknown(SlotRange slots) {
        repair.addLost(slots);
    }

    void onSnapshotTaken(long floor, EffectsBuilder out) {
        learner.trim(floor, out);
        repair.trimmed(floor);
    }

    void onSnapshotInstalled(long slot, long agreedTimeMillis, EffectsBuilder out) {
        learner.install(slot, agreedTimeMillis, out);
        repair.trimmed(slot);
    }

    /** Handles a message about reads or leases. Returns false for any other message. */
    private boolean onReadMessage(MemberId from, Message message, EffectsBuilder out) {
        if (message instanceof ReadRound round) {
            readRounds.onRound(from, round, out);
        } else if (message instanceof ReadRoundAnswer answer) {
            readRounds.onAnswer(from, answer, out);
        } else if (message instanceof ReadPointRequest request) {
            readRounds.onRequest(from, request, out);
        } else if (message instanceof ReadPointAnswer answer) {
            readRounds.onPoint(from, answer, out);
        } else if (message instanceof LeaseSurrender surrender) {
            grants.surrendered(surrender.ballot());
        } else {
            return false;
        }
        return true;
    }

    /** Whether a granted lease forbids raising the promise. The sender then gets no answer and retries. */
    private boolean isForbidden(Ballot ballot, EffectsBuilder out) {
        return ballot.isAbove(acceptor.promised()) && grants.forbids(ballot, out.nowMillis());
    }

    private void onAccept(MemberId from, Accept accept, EffectsBuilder out) {
        if (!isForbidden(accept.proposal().ballot(), out)) {
            acceptor.onAccept(from, accept, out);
        }
    }

    private void onPrepare(MemberId from, Prepare prepare, EffectsBuilder out) {
        if (isForbidden(prepare.ballot(), out)) {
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
                        health.canLead()));
    }

    void finishStep(EffectsBuilder out) {
        learner.advance(out);
        if (!proposer.isIdle() && acceptor.promised().isAbove(proposer.ballot())) {
            proposer.preempted();
        }
        proposer.leadWhenFetched(out);
        proposer.propose(out);
        transfer.finishStep(out);
        readRounds.finishStep(out);
        catchUp.requestIfNeeded(out);
        repair.requestIfNeeded(out);
        learner.mark(out, timing.retransmitMillis());
        reportLeader(out);
        invariants.check();
    }

    private void reportLeader(EffectsBuilder out) {
        Ballot leader = proposer.isElected() ? proposer.ballot() : followed.ballot();
        if (!leader.equals(reportedLeader) || proposer.takesCommands() != reportedLeadsHere) {
            reportedLeader = leader;
            reportedLeadsHere = proposer.takesCommands();
            out.notice(new Notice.LeaderChanged(leader, reportedLeadsHere));
        }
    }

    ReplicaStatus status(long nowMillis) {
        return new ReplicaStatus(
                role(),
                founding.id(),
                List.of(),
                acceptor.promised(),
                reportedLeader,
                learner.knownChosen(),
                Math.max(votes.highest(), learner.knownChosen()),
                proposer.openSlots(),
                pending.bytes(),
                repair.lowest() != 0 ? repair.lowest() : proposer.undecidableSlot(),
                Math.max(catchUp.highestReported(), learner.knownChosen()),
                replication.progress(nowMillis));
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

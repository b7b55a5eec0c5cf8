// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.read;

import io.paxos.internal.message.Message.LeaseSurrender;
import io.paxos.internal.message.Message.ReadPointAnswer;
import io.paxos.internal.message.Message.ReadPointRequest;
import io.paxos.internal.message.Message.ReadRound;
import io.paxos.internal.message.Message.ReadRoundAnswer;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.FollowedLeader;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.Memberships;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.PeerClaims;
import io.paxos.internal.protocol.SharedState;
import io.paxos.internal.protocol.proposer.Proposer;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Determines <em>read points</em> (Raft: read index) for linearizable reads. The leader takes its known-chosen prefix
 * (Raft: commit index) as the point. Then, in one <em>round</em> of messages, the members of a phase-2 quorum must
 * confirm that they have promised no higher ballot.
 * <pre>
 *   requested ──▶ waiting ── the current round ends ──▶ in the next round ── a quorum confirms ──▶ answered
 * </pre>
 *
 * <p><b>Why this is safe.</b> A leads at ballot 7 and takes its prefix, 40. Suppose a command in slot 41 or above has
 * already completed. Then another member knows that slot 41 is chosen, and A does not. No earlier leader chose it,
 * because A has <em>recovered</em>: its prefix includes all slots reported in phase 1, and one new slot. So another
 * leader had a phase-1 quorum for slot 41 above ballot 7 <em>before the round began</em>. That quorum intersects A's,
 * and the common member does not confirm. A confirmation sent before the round began would prove nothing.
 *
 * <p><b>Under load,</b> a round first asks only the members that confirmed the previous one. If they are late, it asks
 * the others too, and the next rounds find the fastest quorum again. A round for a lease always asks every voter.
 *
 * <p><b>Leases.</b> The confirming members may also grant a lease ({@link LeaseGrants}). Until it ends, a leased read
 * needs no round. The leader measures the lease from the start of the round. It drops the lease after a process pause,
 * because its clock may have missed time.
 */
public final class ReadRounds {

    /** Maximum number of waiting nodes. Later requests are dropped, and their senders retry. */
    private static final int ORIGINS_MAX = 256;

    /** A round is fast if the next one begins within this time. A round that asks only a quorum is late after it. */
    private static final long FAST_MILLIS_MAX = 5;

    /** After this many fast rounds in a row, a round asks only a quorum. */
    private static final int FAST_ROUNDS_MIN = 8;

    /** One in this many fast rounds asks all voters. Otherwise a slower member that has won once would stay. */
    private static final int FAST_ROUNDS_PER_COMPARISON = 32;

    private final SharedState shared;
    private final LeaseTerms terms;
    private final Memberships memberships;
    private final FollowedLeader followed;
    private final Proposer proposer;
    private final ReaderLeases readers;
    private final PeerClaims peers;

    /** The latest request of each node, for the next round. */
    private final TreeMap<NodeId, Request> waiting = new TreeMap<>();

    /** The ballot at which this replica leads and has recovered, or none. */
    private Ballot ballot = Ballot.NONE;

    private Ballot surrenderedBallot = Ballot.NONE;
    private @Nullable Round current;
    private long lastRound;
    private long fastRounds;
    private long leaseWantedUntilMillis;
    private long renewalDueMillis;
    private @Nullable Round leaseRound;

    /**
     * A request for a read point.
     *
     * @param via the member that relayed the request, or the origin if the request came directly
     */
    private record Request(NodeId origin, NodeId via, long nonce) {}

    private static final class Round {
        final long number;
        final long point;
        final long beganMillis;
        final List<Request> requests;

        /** The members that answered until the round was confirmed. */
        final TreeSet<MemberId> answered = new TreeSet<>();

        final TreeSet<MemberId> granted = new TreeSet<>();
        List<ReaderLeases.Request> readerRequests = List.of();
        long sentMillis;
        boolean confirmed;

        /** The only members that the round has asked, or null if it has asked all voters. */
        @Nullable
        Set<MemberId> asked;

        /** False after a pause, when the age of the round is unknown. */
        boolean ageKnown = true;

        Round(long number, long point, long beganMillis, List<Request> requests) {
            this.number = number;
            this.point = point;
            this.beganMillis = beganMillis;
            this.requests = requests;
            this.sentMillis = beganMillis;
        }
    }

    public ReadRounds(SharedState shared, Proposer proposer) {
        this.shared = shared;
        this.peers = shared.peers;
        this.terms = shared.leases;
        this.memberships = shared.memberships;
        this.followed = shared.followed;
        this.proposer = proposer;
        this.readers = shared.readers;
    }

    // ---- requests --------------------------------------------------------------------------------------------

    /** Requests a read point for this node. Does nothing if no leader is known, because the driver retries. */
    public void requestPoint(long nonce, boolean byLease, EffectsBuilder out) {
        NodeId self = memberships.self().node();
        if (byLease) {
            leaseWantedUntilMillis = out.nowMillis() + peers.excusedMillis();
            if (holdsLease(out.nowMillis())) {
                out.notice(new Notice.ReadPointReady(nonce, shared.learner.knownChosen(), leaseEndMillis()));
            }
        } else if (proposer.isElected()) {
            enqueue(new Request(self, self, nonce));
        } else if (proposer.isIdle() && !followed.ballot().isNone()) {
            out.sendNow(followed.nextHop(), new ReadPointRequest(1, self, nonce));
        }
    }

    /** Queues another node's request, or relays it to the leader. */
    public void onRequest(MemberId from, ReadPointRequest request, EffectsBuilder out) {
        NodeId leader = followed.ballot().owner().node();
        if (proposer.isElected()) {
            proposer.announcePromptly(out);
            enqueue(new Request(request.origin(), from.node(), request.nonce()));
        } else if (request.relays() > 0
                && proposer.isIdle()
                && followed.hasDirectContact()
                && !leader.equals(from.node())) {
            out.sendNow(leader, new ReadPointRequest(0, request.origin(), request.nonce()));
        }
    }

    private void enqueue(Request request) {
        if (waiting.size() < ORIGINS_MAX || waiting.containsKey(request.origin())) {
            waiting.put(request.origin(), request);
        }
    }

    /** Delivers the leader's answer to the driver, or relays it to the requesting node. */
    public void onPoint(MemberId from, ReadPointAnswer answer, EffectsBuilder out) {
        NodeId origin = answer.origin();
        if (origin.equals(memberships.self().node())) {
            out.notice(new Notice.ReadPointReady(answer.nonce(), answer.point(), 0));
        } else if (!origin.equals(from.node()) && memberships.isPeer(origin)) {
            out.sendNow(origin, answer);
        }
    }

    // ---- the follower's side ---------------------------------------------------------------------------------

    /**
     * Confirms the sender's leadership unless this member has promised a higher ballot. The answer states only that no
     * such promise exists. A crash cannot make that false, so the answer does not wait for an fsync.
     */
    public void onRound(MemberId from, ReadRound round, EffectsBuilder out) {
        if (!round.ballot().owner().equals(from) || shared.acceptor.promised().isAbove(round.ballot())) {
            return;
        }
        // A candidate grants no lease, because it may raise its own promise at any time.
        boolean granted =
                proposer.isIdle() && shared.grants.grant(round.ballot(), round.leaseMillis(), out.nowMillis());
        out.sendNow(from.node(), new ReadRoundAnswer(round.ballot(), round.round(), granted));
    }

    // ---- the leader's rounds ---------------------------------------------------------------------------------

    public void onAnswer(MemberId from, ReadRoundAnswer answer, EffectsBuilder out) {
        Round round = current;
        if (round == null || !answer.ballot().equals(ballot) || answer.round() != round.number) {
            return; // a late answer to an earlier round does not prove that this replica still leads
        }
        if (!round.confirmed) {
            round.answered.add(from);
        }
        if (answer.granted()) {
            round.granted.add(from);
        }
        checkQuorums(round, out);
    }

    private void checkQuorums(Round round, EffectsBuilder out) {
        long slot = round.point + 1;
        if (!round.confirmed && isQuorum(slot, round.answered)) {
            round.confirmed = true;
            for (Request request : round.requests) {
                answer(request, round.point, out);
            }
        }
        if (round.ageKnown && !terms.areOff() && isQuorum(slot, round.granted)) {
            leaseRound = round;
        }
        if (!round.readerRequests.isEmpty() && isQuorum(slot, round.granted)) {
            readers.grant(round.readerRequests, proposer.highestProposed(), out);
            round.readerRequests = List.of();
        }
    }

    /** Counts this replica too, because its promise equals its ballot while it leads. */
    private boolean isQuorum(long slot, Set<MemberId> others) {
        VoterSet set = memberships.addIfVoter(slot, VoterSet.EMPTY, memberships.self());
        for (MemberId member : others) {
            set = memberships.addIfVoter(slot, set, member);
        }
        return memberships.isPhase2Quorum(slot, set);
    }

    private void answer(Request request, long point, EffectsBuilder out) {
        if (request.origin().equals(memberships.self().node())) {
            out.notice(new Notice.ReadPointReady(request.nonce(), point, 0));
        } else {
            out.sendNow(request.via(), new ReadPointAnswer(request.origin(), request.nonce(), ballot, point));
        }
    }

    /** Resets the state if leadership has changed, and starts the next round if one is needed. */
    public void finishStep(EffectsBuilder out) {
        Ballot now = proposer.isRecovered() ? proposer.ballot() : Ballot.NONE;
        if (!now.equals(ballot)) {
            ballot = now;
            current = null;
            leaseRound = null;
            renewalDueMillis = out.nowMillis();
        }
        if (!proposer.isElected()) {
            waiting.clear(); // the senders retry with the new leader
        }
        readers.grantAt(mayLease() && proposer.allowsLocalReaders() ? ballot : Ballot.NONE, out);
        boolean free = current == null || current.confirmed;
        boolean isRenewalDue = mayLease() && out.nowMillis() >= renewalDueMillis && isLeaseWanted(out.nowMillis());
        if (!ballot.isNone() && free && (isRenewalDue || !waiting.isEmpty() || readers.hasRequests())) {
            begin(out);
        }
    }

    private void begin(EffectsBuilder out) {
        Round round = new Round(
                ++lastRound, shared.learner.knownChosen(), out.nowMillis(), new ArrayList<>(waiting.values()));
        waiting.clear();
        round.readerRequests = readers.takeRequests();
        Round previous = current;
        fastRounds = previous != null && isFast(previous, out.nowMillis()) ? fastRounds + 1 : 0;
        // A crowded host ticks too rarely to ask the others in time.
        if (previous != null
                && fastRounds >= FAST_ROUNDS_MIN
                && fastRounds % FAST_ROUNDS_PER_COMPARISON != 0
                && !mayLease()
                && !peers.load().isCrowded()) {
            round.asked = previous.answered;
        }
        current = round;
        renewalDueMillis = out.nowMillis() + shared.timing.heartbeatMillis();
        send(round, out);
        checkQuorums(round, out); // the leader alone may be a quorum
    }

    private static boolean isFast(Round round, long nowMillis) {
        return nowMillis - round.beganMillis <= FAST_MILLIS_MAX;
    }

    private void send(Round round, EffectsBuilder out) {
        round.sentMillis = out.nowMillis();
        ReadRound message = new ReadRound(ballot, round.number, mayLease() ? terms.leaseMillis() : 0);
        for (MemberId voter : memberships.forSlot(round.point + 1).voters()) {
            boolean isAsked = round.asked == null || round.asked.contains(voter);
            if (isAsked && !voter.equals(memberships.self()) && !round.answered.contains(voter)) {
                out.sendNow(voter.node(), message);
            }
        }
    }

    /** Retransmits the current round to the voters that have not answered. */
    public void onTime(EffectsBuilder out) {
        Round round = current;
        if (round == null || round.confirmed) {
            return;
        }
        boolean isQuorumLate = round.asked != null && !isFast(round, out.nowMillis());
        if (isQuorumLate || out.nowMillis() - round.sentMillis >= shared.timing.retransmitMillis()) {
            round.asked = null;
            send(round, out);
        }
    }

    // ---- leases ----------------------------------------------------------------------------------------------

    /** A sleeper and a replica on a crowded host renew a lease only after a leased read. */
    private boolean isLeaseWanted(long nowMillis) {
        return nowMillis < leaseWantedUntilMillis
                || !(peers.isAsleep() || peers.load().isCrowded());
    }

    /** Whether no read waits for a round, and none has asked for the lease recently. */
    public boolean isUnused(long nowMillis) {
        return waiting.isEmpty()
                && !readers.hasHolders()
                && (current == null || current.confirmed || current.requests.isEmpty())
                && (terms.areOff() || nowMillis >= leaseWantedUntilMillis);
    }

    private boolean mayLease() {
        return !terms.areOff() && !surrenderedBallot.equals(proposer.ballot());
    }

    /** Whether a valid lease guarantees that no other leader has chosen a value. */
    private boolean holdsLease(long nowMillis) {
        Round round = leaseRound;
        return round != null
                && mayLease()
                && proposer.isRecovered()
                && proposer.ballot().equals(ballot)
                && nowMillis < leaseEndMillis()
                && isQuorum(shared.learner.knownChosen() + 1, round.granted);
    }

    private long leaseEndMillis() {
        Round round = leaseRound;
        return round == null ? 0 : round.beganMillis + terms.leaderMillis();
    }

    /** Drops the lease after a pause of unknown length. The round in progress cannot establish a new one. */
    public void onPause() {
        leaseRound = null;
        if (current != null) {
            current.ageKnown = false;
        }
    }

    /** Gives up the lease and notifies the voters. Must follow the readers' leases, and precede a leadership offer. */
    public void surrender(EffectsBuilder out) {
        surrenderedBallot = proposer.ballot();
        leaseRound = null;
        shared.grants.onSurrender(surrenderedBallot);
        announceSurrender(surrenderedBallot, out);
    }

    /**
     * Ends the lease that this member granted to the old leader, and asks the other voters to do the same. A voter that
     * is still bound by that lease would ignore this member's prepare.
     */
    public void relaySurrender(Ballot leader, EffectsBuilder out) {
        shared.grants.onSurrender(leader);
        announceSurrender(leader, out);
    }

    private void announceSurrender(Ballot leaseBallot, EffectsBuilder out) {
        if (!terms.areOff()) {
            for (NodeId other : memberships.otherVoters()) {
                out.sendNow(other, new LeaseSurrender(leaseBallot));
            }
        }
    }
}

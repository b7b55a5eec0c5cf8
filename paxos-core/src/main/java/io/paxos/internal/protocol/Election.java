// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CanvassReply;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.ProgressRequest;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.protocol.acceptor.Acceptor;
import io.paxos.internal.protocol.learner.Learner;
import io.paxos.internal.protocol.proposer.Proposer;
import io.paxos.internal.protocol.read.LeaseGrants;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Decides when to start an election. After a randomized timeout without a leader that has a quorum, the replica
 * <em>canvasses</em> (Raft: pre-vote): it asks whether the others would promise its ballot (Raft: vote for it). A
 * canvass changes no durable state and resets no other member's timer. So a replica that cannot win does not disrupt
 * the cluster.
 * <pre>
 *   waiting ── timeout without a live leader ──▶ canvassing ── phase-1 and phase-2 quorums agree ──▶ Proposer.begin
 *      ▲                                             │
 *      └── a live leader, or a new promise ──────────┴── timeout: canvass again with a new nonce
 * </pre>
 *
 * <p>If the leader's process has ended, an {@link EarlyElection} replaces the first timeout.
 *
 * <p>A replica with a slow disk leaves the first timeouts to the others. It canvasses only if none of them has become
 * the leader. Otherwise one stall of a storage system that all members share would leave them without a leader.
 *
 * <p>Unlike in Raft, a candidate needs no up-to-date log. It learns the missing values in phase 1.
 */
final class Election {

    private final Timing timing;
    private final Memberships memberships;
    private final Learner learner;
    private final Acceptor acceptor;
    private final FollowedLeader followed;
    private final Proposer proposer;
    private final MemberHealth health;
    private final LeaseGrants grants;
    private final PeerClaims peers;
    private final SplittableRandom random;
    private final ElectionBackoff backoff;
    private final EarlyElection early;
    private boolean started;
    private long dueMillis;
    private long failuresSeen;

    private long postponedMillis;

    /** When a leader or a candidate last reset the timer. */
    private long contactMillis;
    /** Since when this replica, unable to lead, has waited for another leader. Otherwise the maximum. */
    private long waitingSinceMillis = Long.MAX_VALUE;

    /** When this witness last polled the voters. */
    private long polledMillis;

    /** Whether the timeout has passed, and only the claim of a leader or candidate prevents a canvass. */
    private boolean isHeldByClaim;

    private boolean awaitsPermit;
    private boolean wasRefused;

    /** Whether this replica has canvassed since it last had a leader. */
    private boolean hasCanvassed;

    /** The nonce of the canvass in progress, or 0. */
    private long nonce;

    /**
     * The members that support the current canvass. This is not a {@link VoterSet}, because the voters can change
     * during a canvass.
     */
    private final TreeSet<MemberId> supporters = new TreeSet<>();

    private Ballot lastPrepareBallot = Ballot.NONE;
    private long lastPrepareSlot;
    private long lastPrepareMillis;

    /** Whether the owner of {@link #lastPrepareBallot} may still be in phase 1. */
    private boolean candidateIsPreparing;

    /** Until this time, a candidate counts as still collecting the pages of this member's promise. */
    private long pagingUntilMillis = Long.MIN_VALUE;

    Election(SharedState shared, Proposer proposer) {
        this.peers = shared.peers;
        this.timing = shared.timing;
        this.memberships = shared.memberships;
        this.learner = shared.learner;
        this.acceptor = shared.acceptor;
        this.followed = shared.followed;
        this.health = shared.health;
        this.grants = shared.grants;
        this.proposer = proposer;
        this.random = shared.random.split();
        this.backoff = new ElectionBackoff(random);
        this.early = new EarlyElection(timing);
    }

    void onTime(EffectsBuilder out) {
        long now = out.nowMillis();
        followed.forgetIfSilent(now);
        awaitsPermit = false;
        if (!started) {
            started = true;
            postpone(now);
        }
        if (proposer.failures() != failuresSeen) {
            failuresSeen = proposer.failures();
            backoff.recordFailure();
            postpone(now);
        }
        pollAsWitness(out);
        early.onTime(grants.isBound(now), now);
        boolean waitsForOthers =
                !health.canLead() && proposer.isIdle() && followed.ballot().isNone();
        waitingSinceMillis = waitsForOthers ? Math.min(waitingSinceMillis, now) : Long.MAX_VALUE;
        if (!proposer.isIdle() || !(health.mayCanvass() || mayLead(now))) {
            postpone(now); // only an idle replica that is able to lead starts an election
            return;
        }
        if (needsFirstLeader() && followed.ballot().isNone() && peers.view().needsPermit() && isFirstToCanvass()) {
            dueMillis = now; // A new or dormant group has no leader to wait for.
        }
        if (isCanvassing() && early.isRepetitionDue(now) && memberships.votesIn(learner.knownChosen() + 1)) {
            askForSupport(out);
        }
        boolean isDue = now >= dueMillis || (early.isOn() && early.isTurn(earlyRank(), now));
        if (isDue && !grants.isBound(now) && !leavesElectionToOthers(now)) {
            awaitsPermit = peers.view().needsPermit();
            if (!awaitsPermit) {
                canvass(out);
            } else if (peers.isCandidateQueued()) {
                postponedMillis = now;
            }
        }
    }

    private boolean mayLead(long nowMillis) {
        boolean haveOthersFailed = waitingSinceMillis <= nowMillis - timing.electionTimeoutMinMillis();
        return health.canLead() || (health.canLeadSlowly() && haveOthersFailed);
    }

    /**
     * If this peer is the leader, forgets it and begins an early election. The leader's next heartbeat undoes both.
     *
     * <p>If no leader is known, the owner of the promised ballot counts as the leader. A sleeping replica has already
     * forgotten its leader, because the host withdraws the peer's claim before it passes on the report.
     */
    void onPeerEnded(NodeId peer, EffectsBuilder out) {
        Ballot leader = followed.ballot().isNone() ? acceptor.promised() : followed.ballot();
        if (!leader.isNone() && leader.owner().node().equals(peer) && proposer.isIdle()) {
            followed.forget();
            early.begin(leader, out.nowMillis());
        }
        onTime(out);
    }

    /** A group on a host may wait long for its permit, so only its first candidate is early. */
    private int earlyRank() {
        if (peers.view().needsPermit()) {
            return peers.isFirstCandidate(false) ? 0 : EarlyElection.NO_RANK;
        }
        return (int) memberships.forSlot(learner.knownChosen() + 1).voters().stream()
                .filter(voter ->
                        precedes(voter) && !voter.equals(early.endedLeader().owner()))
                .count();
    }

    private boolean precedes(MemberId voter) {
        return !voter.isWitness() && voter.node().compareTo(memberships.self().node()) < 0;
    }

    /**
     * Asks the voters for their commit indexes while no leader is live. A removed node gets no heartbeats. If it has
     * missed the change, its canvass reveals the longer log, but a witness never canvasses.
     */
    private void pollAsWitness(EffectsBuilder out) {
        long now = out.nowMillis();
        if (memberships.self().isWitness()
                && !followed.isLive(now)
                && now - Math.max(contactMillis, polledMillis) >= timing.electionTimeoutMaxMillis()) {
            polledMillis = now;
            pollVoters(out);
        }
    }

    private void pollVoters(EffectsBuilder out) {
        memberships.otherVoters().forEach(other -> out.sendNow(other, new ProgressRequest(learner.knownChosen())));
    }

    /** A lost host ends the timeouts of all its followers at once, so they canvass in an agreed order. */
    private boolean leavesElectionToOthers(long nowMillis) {
        boolean wasHeld = isHeldByClaim;
        isHeldByClaim = peers.excusesAnyLeader(acceptor.promised(), contactMillis, nowMillis);
        if (wasHeld && !isHeldByClaim) {
            postpone(nowMillis);
            if (peers.isFirstCandidate(false)) {
                dueMillis = nowMillis + timing.heartbeatMillis(); // The other hosts must notice the loss too.
            }
        }
        return wasHeld || isHeldByClaim;
    }

    /** Canvasses, unless the need has ended since the replica asked its host. */
    void onPermit(EffectsBuilder out) {
        onTime(out);
        if (awaitsPermit) {
            canvass(out);
            dueMillis = out.nowMillis() + peers.load().stretch(dueMillis - out.nowMillis());
        }
    }

    /** @param isRequested whether a caller waits for a leader */
    ElectionNeed need(boolean isRequested, long nowMillis) {
        if (!proposer.isIdle()) {
            return proposer.isRecovered() ? ElectionNeed.NONE : ElectionNeed.RUNNING;
        }
        if (!awaitsPermit) {
            boolean mayWin = !wasRefused || early.isOn(); // An early canvass is repeated, so it keeps its permit.
            return isCanvassing() && mayWin && !isHeldByClaim ? ElectionNeed.RUNNING : ElectionNeed.NONE;
        }
        if (!isRequested && yieldMillis(nowMillis) > 0) {
            return ElectionNeed.NONE;
        }
        return peers.view().lacksBeats() || peers.haveQuorum(learner.knownChosen() + 1)
                ? ElectionNeed.WAITING
                : ElectionNeed.WAITING_WITHOUT_QUORUM;
    }

    /** Whether the group is new, or was dormant. A woken replica needs a receiver for its canvass, or is alone. */
    private boolean needsFirstLeader() {
        return peers.dormantMillisAt(learner.knownChosen()).isPresent()
                ? peers.hasActiveVoter() || memberships.otherVoters().isEmpty()
                : acceptor.promised().isNone();
    }

    private boolean isFirstToCanvass() {
        return !hasCanvassed
                && peers.isFirstCandidate(acceptor.promised().isNone())
                && peers.haveQuorum(learner.knownChosen() + 1);
    }

    /** Whether the others should wait for this replica's turn. After one failed canvass, they try too. */
    boolean isQueuedFirst() {
        return awaitsPermit && isFirstToCanvass();
    }

    /** Returns how much longer the first candidate may need, because it waits for a permit on a crowded host. */
    private long yieldMillis(long nowMillis) {
        boolean yields = peers.load().isCrowded()
                && !peers.isFirstCandidate(acceptor.promised().isNone());
        return yields ? postponedMillis + peers.load().stretch(peers.excusedMillis()) - nowMillis : 0;
    }

    /** Returns for how long a replica without a leader needs no tick. */
    long millisUntilDue(long nowMillis) {
        if (awaitsPermit) {
            return yieldMillis(nowMillis) > 0 ? yieldMillis(nowMillis) : Long.MAX_VALUE;
        }
        if (early.isOn() && earlyRank() != EarlyElection.NO_RANK && !isHeldByClaim) {
            return 0;
        }
        return isHeldByClaim ? timing.electionTimeoutMaxMillis() : Math.max(0, dueMillis - nowMillis);
    }

    private void canvass(EffectsBuilder out) {
        hasCanvassed = true;
        long usualMillis = dueMillis;
        postpone(out.nowMillis());
        if (usualMillis > out.nowMillis()) {
            dueMillis = usualMillis; // An early canvass that fails must not delay the usual one.
        }
        if (!memberships.votesIn(learner.knownChosen() + 1)) {
            // Other voters govern the next slot. Compare commit indexes with them, because either side may have to
            // catch up.
            pollVoters(out);
            early.end();
            return;
        }
        nonce = random.nextLong(1, Long.MAX_VALUE);
        supporters.clear();
        supporters.add(memberships.self());
        askForSupport(out);
        campaignIfGranted(out);
    }

    /** A repetition keeps the nonce, so that the answers of distant voters still count. */
    private void askForSupport(EffectsBuilder out) {
        early.onAsked(out.nowMillis());
        for (NodeId other : memberships.otherVoters()) {
            out.sendNow(other, new Canvass(nonce, learner.knownChosen()));
        }
    }

    /**
     * Answers a canvass. Refuses if the disk is full, if a {@linkplain LeaseGrants read lease} forbids a new promise,
     * or if this member follows a {@linkplain FollowedLeader#isLive live} leader.
     *
     * <p>Also refuses while a candidate collects this member's promise. Suppose that this takes longer than an election
     * timeout. A member with a short promise would time out and restart phase 1, and no candidate would ever finish.
     */
    void onCanvass(MemberId from, Canvass canvass, EffectsBuilder out) {
        followed.onCanvass(from);
        onCandidacyEnded(from);
        boolean wouldPromise = health.mayVote()
                && !followed.isLive(out.nowMillis())
                && !grants.isBound(out.nowMillis())
                && out.nowMillis() >= pagingUntilMillis;
        if (wouldPromise && early.isOn() && precedes(from) && !peers.view().needsPermit()) {
            early.end(); // Two candidates would preempt each other.
            nonce = 0;
        }
        out.sendAfterWrites(
                from.node(),
                new CanvassReply(
                        canvass.nonce(),
                        wouldPromise,
                        acceptor.promised(),
                        followed.liveBallot(out.nowMillis()),
                        learner.knownChosen()));
    }

    void onCanvassReply(MemberId from, CanvassReply reply, EffectsBuilder out) {
        proposer.noteBallot(reply.promised());
        if (reply.nonce() != nonce || !proposer.isIdle() || !mayLead(out.nowMillis())) {
            return;
        }
        wasRefused |= !reply.granted();
        if (reply.granted()) {
            supporters.add(from);
            campaignIfGranted(out);
        } else if (!reply.leader().owner().equals(memberships.self()) // the sender may still follow this replica
                && !reply.leader().equals(early.endedLeader())) {
            followed.onLeaderNamed(from.node(), reply.leader(), out.nowMillis());
        }
    }

    private void campaignIfGranted(EffectsBuilder out) {
        long slot = learner.knownChosen() + 1;
        VoterSet support = memberships.forSlot(slot).votersAmong(supporters);
        boolean hasQuorums = memberships.isPhase1Quorum(slot, support) && memberships.isPhase2Quorum(slot, support);
        if (hasQuorums && mayLead(out.nowMillis()) && memberships.votesIn(slot) && !grants.isBound(out.nowMillis())) {
            nonce = 0;
            early.end();
            proposer.begin(out);
        }
    }

    /** Resets the election timer after a heartbeat from a leader with a quorum. */
    void onLeaderContact(long nowMillis) {
        backoff.reset();
        early.end();
        hasCanvassed = false;
        contactMillis = nowMillis;
        postpone(nowMillis);
    }

    /**
     * Resets the election timer when a candidate requests the next part (page) of this member's promise. Transferring
     * many pages can take longer than one timeout. A repeated request is no progress and does not reset the timer.
     */
    void onCandidateProgress(Prepare prepare, long nowMillis) {
        if (prepare.ballot().isAbove(lastPrepareBallot) || prepare.from() > lastPrepareSlot) {
            if (prepare.ballot().equals(lastPrepareBallot)) {
                pagingUntilMillis = nowMillis + timing.electionTimeoutMinMillis();
            }
            lastPrepareBallot = prepare.ballot();
            lastPrepareSlot = prepare.from();
            lastPrepareMillis = nowMillis;
            contactMillis = nowMillis;
            candidateIsPreparing = true;
            early.end();
            postpone(nowMillis);
        }
    }

    /** Records that the member is not in phase 1, because it canvasses or leads. */
    void onCandidacyEnded(MemberId member) {
        candidateIsPreparing &= !member.equals(lastPrepareBallot.owner());
    }

    /** Resets the election timer while a slow link delays the leader's heartbeats, or a page for a candidate. */
    void onBacklog(NodeId peer, long nowMillis) {
        waitForDelayed(peer, Backlog.DELAY_MILLIS_MAX, nowMillis);
    }

    /** Like {@link #onBacklog}. Also prolongs a canvass, because a new one would discard its late answers. */
    void onCongestion(Event.LinkCongested link, long nowMillis) {
        if (isCanvassing()) {
            dueMillis = Math.max(dueMillis, postponedMillis + link.delayMillisMax());
        }
        waitForDelayed(link.peer(), link.delayMillisMax(), nowMillis);
    }

    private void waitForDelayed(NodeId peer, int delayMillisMax, long nowMillis) {
        boolean delaysPage = candidateIsPreparing
                && peer.equals(lastPrepareBallot.owner().node())
                && nowMillis - lastPrepareMillis < delayMillisMax;
        if (delaysPage) { // the candidate waits one timeout for the backlog to end, and may then ask again
            pagingUntilMillis = nowMillis + 2 * timing.electionTimeoutMinMillis();
        }
        if (delaysPage || (peer.equals(followed.nextHop()) && followed.isDelayed(nowMillis))) {
            postpone(nowMillis);
        }
    }

    private void postpone(long nowMillis) {
        postponedMillis = nowMillis;
        isHeldByClaim = false;
        awaitsPermit = false;
        wasRefused = false;
        nonce = 0;
        dueMillis = nowMillis
                + backoff.drawMillis(
                        timing.electionTimeoutMinMillis(),
                        timing.electionTimeoutMaxMillis() - timing.electionTimeoutMinMillis());
    }

    boolean isCanvassing() {
        return nonce != 0;
    }
}

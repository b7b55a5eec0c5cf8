// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Claim;
import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.proposer.Proposer;
import io.paxos.internal.protocol.read.ReadRounds;
import io.paxos.model.MemberId;

/**
 * Decides when claims replace the heartbeats of a voter on a host.
 * <pre>
 *   active ── no work for a short time ──▶ idle ── the others claim the same ballot and prefix ──▶ asleep
 *      ▲                                   │  ▲                                                      │
 *      └────────────── work ───────────────┘  └──────────────── a claim changes or ends ─────────────┘
 * </pre>
 *
 * <p>A follower needs the claim of its leader. A leader needs those of a quorum, and of every voter that runs. Each
 * step decides again, so no message begins or ends a sleep. A sleeper keeps its ballot, and handles all events.
 *
 * <p>Each change of a claim costs every voter an iteration. On a crowded host, that exceeds the cost of the ticks that
 * a short sleep saves. So a replica whose work returns soon waits longer before it is idle again.
 */
final class Sleep {
    private static final int QUIET_HEARTBEATS_MIN = 2;
    private static final int QUIET_HEARTBEATS_MAX = 12;

    private final SharedState shared;
    private final PeerClaims peers;
    private final Proposer proposer;
    private final ReadRounds readRounds;
    private final long heartbeatMillis;
    private long activeMillis;

    /** The last work before the replica became idle. */
    private long quietSinceMillis;

    private int quietHeartbeats = QUIET_HEARTBEATS_MIN;
    private boolean isIdle;

    Sleep(SharedState shared, Proposer proposer, ReadRounds readRounds) {
        this.shared = shared;
        this.peers = shared.peers;
        this.proposer = proposer;
        this.readRounds = readRounds;
        this.heartbeatMillis = shared.timing.heartbeatMillis();
    }

    /** Heartbeats and the renewals of a lease are no work. */
    void onMessage(Message message, long nowMillis) {
        if (!(message instanceof Message.Heartbeat
                || message instanceof Message.HeartbeatAck
                || message instanceof Message.ReadRound
                || message instanceof Message.ReadRoundAnswer)) {
            activeMillis = nowMillis;
        }
    }

    void update(long nowMillis) {
        boolean wasIdle = isIdle;
        isIdle = !peers.view().lacksBeats()
                && nowMillis - activeMillis >= quietHeartbeats * heartbeatMillis
                && isLogSettled()
                && isRoleSettled(nowMillis);
        if (isIdle) {
            quietSinceMillis = activeMillis;
        } else if (wasIdle) {
            boolean isSoon = nowMillis - quietSinceMillis < QUIET_HEARTBEATS_MAX * heartbeatMillis;
            quietHeartbeats = isSoon && peers.load().isCrowded() ? QUIET_HEARTBEATS_MAX : QUIET_HEARTBEATS_MIN;
        }
        boolean sleeps =
                isIdle && (proposer.isIdle() ? agrees(shared.followed.ballot().owner()) : allVotersAgree());
        if (sleeps && !proposer.isIdle()) {
            proposer.onAsleep();
            readRounds.onPause(); // A sleeper cannot detect a pause of its process, so it must hold no lease.
        }
        peers.setAsleep(sleeps, nowMillis);
    }

    private boolean isLogSettled() {
        return shared.learner.knownChosen() >= shared.catchUp.highestReported()
                && shared.learner.isMarkWritten()
                && shared.lostValues.isEmpty()
                && shared.health.isUntroubled()
                && shared.memberships.learners().isEmpty()
                && shared.memberships.history().isComplete();
    }

    private boolean isRoleSettled(long nowMillis) {
        return hasPromisedLeader(nowMillis)
                && !shared.localReader.isActive()
                && (proposer.isIdle() || (proposer.hasNoWork() && readRounds.isUnused(nowMillis)));
    }

    private boolean hasPromisedLeader(long nowMillis) {
        return shared.followed.isLive(nowMillis) && shared.followed.ballot().equals(shared.acceptor.promised());
    }

    /** See {@link Replica#toleratesRareTicks}. */
    boolean toleratesRareTicks(long nowMillis) {
        return peers.thinHeartbeats(shared.learner.knownChosen() + 1)
                && hasPromisedLeader(nowMillis)
                && !shared.grants.isBound(nowMillis)
                && !shared.localReader.isActive()
                && shared.lostValues.isEmpty()
                && shared.memberships.history().isComplete()
                && (proposer.isIdle()
                        ? peers.of(shared.followed.ballot().owner()).votes()
                        : proposer.onlyAwaitsVotes() && readRounds.isUnused(nowMillis));
    }

    private boolean allVotersAgree() {
        long slot = shared.learner.knownChosen() + 1;
        for (MemberId voter : shared.memberships.forSlot(slot).voters()) {
            Claim claim = peers.of(voter);
            boolean isDormantHere = claim.isDormant() && claim.knownChosen() == slot - 1;
            if (claim.state() != Claim.State.ABSENT && !isDormantHere && !agrees(voter)) {
                return false;
            }
        }
        return peers.haveQuorum(slot);
    }

    private boolean agrees(MemberId voter) {
        Claim claim = peers.of(voter);
        return claim.state() == Claim.State.IDLE
                && claim.ballot().equals(shared.acceptor.promised())
                && claim.knownChosen() == shared.learner.knownChosen();
    }

    Claim claim(Election election) {
        MemberId self = shared.memberships.self();
        Ballot promised = shared.acceptor.promised();
        if (isIdle) {
            return new Claim(Claim.State.IDLE, self.incarnation(), promised, shared.learner.knownChosen());
        }
        boolean usesBallot = proposer.isPreparing() || (proposer.isElected() && !shared.followed.hasLostQuorum());
        Claim.State ofVoter = election.isQueuedFirst() ? Claim.State.QUEUED : Claim.State.ACTIVE;
        return new Claim(
                shared.health.mayVote() ? ofVoter : Claim.State.SUSPENDED,
                self.incarnation(),
                usesBallot || !promised.owner().equals(self) ? promised : Ballot.NONE,
                0);
    }

    /** See {@link Replica#millisUntilDue}. */
    long millisUntilDue(Election election, long nowMillis) {
        if (!peers.hasView()) {
            return 0;
        }
        if (shared.grants.isBound(nowMillis)) {
            return 0; // A grant is measured on the clock that detects pauses.
        }
        if (peers.isAsleep()) {
            return proposer.isIdle() ? Long.MAX_VALUE : proposer.millisUntilExpiry();
        }
        boolean onlyAwaitsElection =
                proposer.isIdle() && shared.followed.ballot().isNone() && isLogSettled();
        return onlyAwaitsElection ? election.millisUntilDue(nowMillis) : 0;
    }
}

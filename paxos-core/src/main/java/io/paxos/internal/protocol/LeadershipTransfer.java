// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Message.LeadershipOffer;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.Notice.TransferFinished.Result;
import io.paxos.internal.protocol.proposer.Proposer;
import io.paxos.internal.protocol.read.ReadRounds;
import io.paxos.internal.protocol.read.ReaderLeases;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership in about two round trips and one fsync, without waiting for an election timeout. A transfer
 * starts when the leader's disk is slow or full, or when its state machine is far behind. It also starts on the
 * application's request, when the node closes, and when a membership change removes the leader from the voters. The
 * <em>window</em> holds the slots that are proposed but not yet chosen.
 * <pre>
 *         unable to lead, or on request               window empty, or half a timeout elapsed
 *   NONE ───────────────────────────────────▶ DRAINING ─────────────────────────────────────▶ OFFERED
 *    ▲      records its time, takes no command   │      repeats the offer each heartbeat, to      │
 *    │                                           │      another member if the target is silent    │
 *    │                                           │                                                │
 *    ├── no successor: continues to lead ────────┘                                                │
 *    ├── any member promises a higher ballot: transferred ────────────────────────────────────────┤
 *    └── an election timeout since the start: resigns ────────────────────────────────────────────┘
 * </pre>
 *
 * <p>An offer (Raft: TimeoutNow) is only a hint. Its receiver prepares a ballot of its own, which acceptors treat like
 * any higher ballot. A late, duplicated or forged offer costs an election at worst. Passing on the leader's
 * ballot instead would let two proposers use it.
 *
 * <p>The offer waits for the end of all {@link ReaderLeases}, because the successor would not wait for those readers.
 *
 * <p>An offer cannot be withdrawn: B may have accepted it and received C's promise before leader A notices. So A does
 * not answer a rejection with a higher ballot, as a leader normally does. Its successor probably caused the rejection.
 *
 * <p>A slow leader transfers only to a member that reported good health, and continues to lead while there is none. All
 * disks may be slow at once, and a slow leader is better than none. A leader whose disk is full always resigns.
 */
final class LeadershipTransfer {

    private enum State {
        NONE,
        DRAINING,
        OFFERED
    }

    private final SharedState shared;
    private final Timing timing;
    private final MemberHealth health;
    private final PeerClaims peers;
    private final Proposer proposer;
    private final ReadRounds readRounds;
    private final SplittableRandom random;

    private State state = State.NONE;
    private Ballot ballot = Ballot.NONE;
    private long nonce;
    private long beganMillis;
    private long nextOfferMillis;
    private long excusedUntilMillis;
    private long healthyAtMillis;
    private @Nullable NodeId requestedTarget;
    private NodeId target = NodeId.NONE;

    /** Nonce of the last accepted offer. Repetitions of that offer are ignored. */
    private long acceptedOfferNonce;

    LeadershipTransfer(SharedState shared, Proposer proposer, ReadRounds readRounds) {
        this.shared = shared;
        this.timing = shared.timing;
        this.health = shared.health;
        this.peers = shared.peers;
        this.proposer = proposer;
        this.readRounds = readRounds;
        this.random = shared.random.split();
    }

    // ---- the leader's side -----------------------------------------------------------------------------------

    /**
     * Starts a transfer that the application requested.
     *
     * @param to the new leader, or null for the best successor
     */
    void onRequest(@Nullable NodeId to, EffectsBuilder out) {
        if (state != State.NONE) {
            return; // the transfer in progress reports its outcome
        }
        if (!proposer.isElected()) {
            out.notice(new Notice.TransferFinished(NodeId.NONE, Result.NOT_LEADING));
        } else if (successor(to, out) == null) {
            out.notice(new Notice.TransferFinished(to == null ? NodeId.NONE : to, Result.NO_SUCCESSOR));
        } else {
            begin(to, out);
        }
    }

    /** Starts a transfer if the leader is unhealthy. Also repeats the offer and enforces the timeout. */
    void onTime(EffectsBuilder out) {
        if (!health.needsSuccessor()) {
            healthyAtMillis = out.nowMillis();
        }
        if (state == State.NONE) {
            boolean cannotLead = proposer.isElected() && health.needsSuccessor() && !excusesSlowness(out.nowMillis());
            if (cannotLead && (!health.mayVote() || successor(null, out) != null)) {
                begin(null, out);
            }
        } else if (!stillLeads()) {
            return; // finishStep ends the transfer
        } else if (out.nowMillis() - beganMillis >= peers.load().stretch(timing.electionTimeoutMaxMillis())) {
            end(Result.NOT_TAKEN, out);
            proposer.stepDown();
        } else if (state == State.OFFERED && out.nowMillis() >= nextOfferMillis) {
            if (responsiveSuccessor(target, out) == null) {
                MemberId replacement = responsiveSuccessor(requestedTarget, out);
                target = replacement == null ? target : replacement.node();
            }
            offer(out);
        }
    }

    /**
     * Selects the successor, preferring members that answered the latest heartbeats. The others may have just closed,
     * for example because the application shuts down all its nodes.
     */
    private @Nullable MemberId successor(@Nullable NodeId requiredNode, EffectsBuilder out) {
        MemberId best = responsiveSuccessor(requiredNode, out);
        return best != null
                ? best
                : proposer.successor(requiredNode, timing.electionTimeoutMinMillis(), out.nowMillis());
    }

    private @Nullable MemberId responsiveSuccessor(@Nullable NodeId requiredNode, EffectsBuilder out) {
        return proposer.successor(requiredNode, 2 * timing.heartbeatMillis(), out.nowMillis());
    }

    private void begin(@Nullable NodeId to, EffectsBuilder out) {
        state = State.DRAINING;
        ballot = proposer.ballot();
        nonce = random.nextLong(1, Long.MAX_VALUE);
        beganMillis = out.nowMillis();
        requestedTarget = to;
        target = NodeId.NONE;
        proposer.setDraining(true);
        out.notice(new Notice.TransferStarted(ballot));
    }

    /** Ends the transfer if leadership is lost, or sends the offer once all proposed slots are chosen. */
    void finishStep(EffectsBuilder out) {
        if (state == State.NONE && proposer.hasLeftScope()) {
            begin(null, out);
        }
        if (state == State.NONE) {
            return;
        }
        if (!stillLeads()) {
            end(proposer.highestSeen().isAbove(ballot) ? Result.TAKEN : Result.NOT_TAKEN, out);
        } else if (state == State.DRAINING) {
            boolean drainTimedOut = 2 * (out.nowMillis() - beganMillis) >= timing.electionTimeoutMaxMillis();
            if ((proposer.openSlots() == 0 || drainTimedOut) && !shared.readers.hasHolders()) {
                chooseTarget(drainTimedOut, out);
            }
        }
    }

    private void chooseTarget(boolean drainTimedOut, EffectsBuilder out) {
        MemberId best = successor(requestedTarget, out);
        if (best != null) {
            state = State.OFFERED;
            target = best.node();
            offer(out);
        } else if (drainTimedOut) {
            end(Result.NO_SUCCESSOR, out);
            if (health.mayVote() && (!proposer.hasLeftScope() || proposer.mayRenewBallot(out.nowMillis()))) {
                proposer.setDraining(false);
            } else {
                proposer.stepDown();
            }
        }
    }

    /** Surrenders the read lease before sending the offer, because the successor may then choose values at any time. */
    private void offer(EffectsBuilder out) {
        readRounds.surrender(out);
        long requiredPrefix =
                shared.lostValues.servablePrefix(1, shared.learner.knownChosen()); // excludes damaged values
        out.sendNow(target, new LeadershipOffer(ballot, nonce, requiredPrefix));
        nextOfferMillis = out.nowMillis() + timing.heartbeatMillis();
    }

    /**
     * On overloaded hosts, every disk and state machine seems slow at times. A transfer would only add load. Such a
     * rating outlasts the overload, so the excuse does too. It has a limit, because a real hang can coincide with load.
     */
    private boolean excusesSlowness(long nowMillis) {
        if (peers.load().isCrowded() && peers.load().isLagging()) {
            excusedUntilMillis = nowMillis + peers.excusedMillis();
        }
        return nowMillis < Math.min(excusedUntilMillis, healthyAtMillis + 2 * peers.excusedMillis())
                && health.canLeadSlowly();
    }

    private boolean stillLeads() {
        return proposer.isElected() && proposer.ballot().equals(ballot);
    }

    private void end(Result result, EffectsBuilder out) {
        state = State.NONE;
        out.notice(new Notice.TransferFinished(target, result));
    }

    boolean isActive() {
        return state != State.NONE;
    }

    // ---- the successor's side --------------------------------------------------------------------------------

    /**
     * Starts phase 1 if the offer comes from the directly followed leader at its current ballot. A lagging replica
     * first fetches the missing values. If it were elected first, no command could be chosen until it had them.
     */
    void onOffer(MemberId from, LeadershipOffer offer, EffectsBuilder out) {
        boolean ofOwnLeader = offer.ballot().equals(shared.followed.ballot())
                && offer.ballot().owner().equals(from)
                && shared.followed.hasDirectContact();
        if (!ofOwnLeader || !proposer.isIdle() || !health.canLead() || offer.nonce() == acceptedOfferNonce) {
            return;
        }
        if (shared.learner.knownChosen() < offer.knownChosen()) {
            shared.catchUp.requestSoon(offer.knownChosen());
            return; // the offer is repeated
        }
        if (!shared.memberships.votesIn(shared.learner.knownChosen() + 1)) {
            return;
        }
        readRounds.relaySurrender(offer.ballot(), out);
        if (shared.grants.isBound(out.nowMillis())) {
            return; // this member may have granted a lease before its restart, and must wait until that one ends
        }
        acceptedOfferNonce = offer.nonce();
        proposer.begin(out);
    }
}

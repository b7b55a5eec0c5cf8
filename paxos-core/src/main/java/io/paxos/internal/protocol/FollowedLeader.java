// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.model.Ballot;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;

/**
 * Tracks the leader that this replica follows, and the route to it.
 * <pre>
 *            heartbeat at a ballot ≥ the followed one, or the followed leader is not live
 *   no leader ──────────────────────────────────────────────────────────────▶ direct contact
 *      │  a refusal names a leader                                                 ▲
 *      └───────────────────────────────▶ known through a relay ── heartbeat ───────┘
 *   either ── silent for two election timeouts, or this replica becomes a candidate ──▶ no leader
 * </pre>
 *
 * <p>Only <em>direct</em> heartbeats that report a quorum make this replica postpone elections and refuse canvasses
 * (Raft: pre-votes). A <em>relay</em> is another member that can reach the leader. A leader known through a relay is
 * only used for forwarding. Example: B leads, and A reaches B and C, but C cannot reach B. C forwards its commands
 * through A.
 *
 * <p>Heartbeats can wait behind large values. While the link has a {@link Backlog}, the last heartbeat stays valid.
 */
public final class FollowedLeader {

    private final Timing timing;
    private final PeerClaims peers;
    private Ballot ballot = Ballot.NONE;
    private NodeId nextHop = NodeId.NONE;
    private long lastContactMillis;
    private long quorumReportedMillis;
    private boolean quorumReported;
    private final Backlog backlog;

    /** Whether the leader's last message has shown that it no longer leads with a quorum. */
    private boolean hasLostQuorum;

    public FollowedLeader(Timing timing, PeerClaims peers) {
        this.peers = peers;
        this.timing = timing;
        this.backlog = new Backlog(timing.electionTimeoutMinMillis());
    }

    /** Records a heartbeat. Returns whether this replica follows its sender. */
    public boolean onHeartbeat(Ballot senderBallot, boolean hasQuorum, long nowMillis) {
        if (ballot.isAbove(senderBallot) && isLive(nowMillis)) {
            return false;
        }
        if (!senderBallot.equals(ballot)) {
            quorumReported = false;
            backlog.clear();
        }
        hasLostQuorum = !hasQuorum;
        ballot = senderBallot;
        nextHop = senderBallot.owner().node();
        lastContactMillis = nowMillis;
        if (hasQuorum) {
            quorumReported = true;
            quorumReportedMillis = nowMillis;
        }
        return true;
    }

    /** Records a leader that another member named, with that member as the relay. */
    public void onLeaderNamed(NodeId relay, Ballot leader, long nowMillis) {
        boolean replacesCurrent = leader.compareTo(ballot) >= 0 || !isKnown(nowMillis);
        if (leader.isNone() || !replacesCurrent || isLive(nowMillis)) {
            return;
        }
        ballot = leader;
        nextHop = relay;
        hasLostQuorum = false;
        lastContactMillis = nowMillis;
        quorumReported = false;
    }

    void onBacklog(NodeId peer, long nowMillis) {
        if (peer.equals(nextHop)) {
            backlog.report(nowMillis);
        }
    }

    void onCongestion(Event.LinkCongested link, long nowMillis) {
        if (link.peer().equals(nextHop)) {
            backlog.reportCongestion(link.delayMillisMax(), nowMillis);
        }
    }

    /** A member that canvasses does not lead, so a backlog on its link excuses no missing heartbeat. */
    void onCanvass(MemberId from) {
        hasLostQuorum |= from.equals(ballot.owner());
    }

    /** Whether the heartbeats of a leader with a quorum may be waiting on a slow link. */
    boolean isDelayed(long nowMillis) {
        return quorumReported && !hasLostQuorum && backlog.excuses(quorumReportedMillis, nowMillis);
    }

    /** Forgets the leader, for example after a new promise or when this replica becomes a candidate. */
    public void forget() {
        ballot = Ballot.NONE;
        nextHop = NodeId.NONE;
        quorumReported = false;
        backlog.clear();
    }

    void forgetIfSilent(long nowMillis) {
        if (!ballot.isNone() && !isKnown(nowMillis)) {
            forget();
        }
    }

    /** Whether a heartbeat that reported a quorum arrived within the minimum election timeout, or is delayed. */
    public boolean isLive(long nowMillis) {
        return (quorumReported && nowMillis - quorumReportedMillis < timing.electionTimeoutMinMillis())
                || isDelayed(nowMillis)
                || isClaimed(nowMillis);
    }

    /** Whether the leader's host reports that it still leads. */
    private boolean isClaimed(long nowMillis) {
        return quorumReported && !hasLostQuorum && peers.excusesLeader(ballot, quorumReportedMillis, nowMillis);
    }

    boolean hasLostQuorum() {
        return hasLostQuorum;
    }

    private boolean isKnown(long nowMillis) {
        boolean isRecent =
                nowMillis - lastContactMillis < 2 * timing.electionTimeoutMaxMillis() || isClaimed(nowMillis);
        return !ballot.isNone() && (isRecent || (!hasLostQuorum && backlog.excuses(lastContactMillis, nowMillis)));
    }

    /**
     * Returns the {@linkplain #isLive live} leader's ballot, or {@link Ballot#NONE}. Refusals use it to name the
     * leader.
     */
    public Ballot liveBallot(long nowMillis) {
        return isLive(nowMillis) ? ballot : Ballot.NONE;
    }

    public Ballot ballot() {
        return ballot;
    }

    /** Returns the node to send commands to: the leader or the relay. */
    public NodeId nextHop() {
        return nextHop;
    }

    public boolean hasDirectContact() {
        return !ballot.isNone() && nextHop.equals(ballot.owner().node());
    }
}

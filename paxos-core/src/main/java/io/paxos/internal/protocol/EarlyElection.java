// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.model.Ballot;

/**
 * Times the canvass of a follower whose leader's process has ended. Such a follower need not wait for a timeout.
 * <pre>
 *   off ── the leader has ended ──▶ waiting ── its turn ──▶ canvassing: asks again, after growing pauses
 *    ▲                                 │                        │
 *    └── a leader or a candidate appears, an earlier voter canvasses, or an election timeout passes
 * </pre>
 *
 * <p>The voters take turns, one heartbeat interval apart, so that they do not compete. Suppose that B canvasses before
 * C has noticed the end. C refuses, so B must ask again.
 *
 * <p>The report of an end only shortens a wait. A voter that still receives the leader's heartbeats refuses the
 * canvass, as does one that a lease binds.
 */
final class EarlyElection {
    /** The rank of a replica that leaves the early election to others. */
    static final int NO_RANK = Integer.MAX_VALUE;

    private final Timing timing;

    /** The ballot of the ended leader; none while this is off. */
    private Ballot ended = Ballot.NONE;

    private long beganMillis;

    /** The pause before the next repetition; 0 until the canvass has begun. */
    private long pauseMillis;

    private long askedMillis;

    EarlyElection(Timing timing) {
        this.timing = timing;
    }

    void begin(Ballot endedLeader, long nowMillis) {
        ended = endedLeader;
        beganMillis = nowMillis;
        pauseMillis = 0;
    }

    void end() {
        ended = Ballot.NONE;
    }

    boolean isOn() {
        return !ended.isNone();
    }

    /** Returns the ballot of the ended leader, or {@link Ballot#NONE}. */
    Ballot endedLeader() {
        return ended;
    }

    /** @param isBound whether a lease still forbids an election. The turns count from its end */
    void onTime(boolean isBound, long nowMillis) {
        if (isBound) {
            beganMillis = nowMillis;
        } else if (nowMillis - beganMillis >= timing.electionTimeoutMaxMillis()) {
            end();
        }
    }

    /** @param rank the number of voters whose turn comes earlier, or {@link #NO_RANK} */
    boolean isTurn(int rank, long nowMillis) {
        return isOn() && pauseMillis == 0 && nowMillis - beganMillis >= rank * timing.heartbeatMillis();
    }

    boolean isRepetitionDue(long nowMillis) {
        return isOn() && pauseMillis > 0 && nowMillis - askedMillis >= pauseMillis;
    }

    /** Records a canvass, or its repetition. */
    void onAsked(long nowMillis) {
        askedMillis = nowMillis;
        long firstMillis = timing.tickMillis() / 2 + 1; // The next tick is in time.
        pauseMillis = Math.min(timing.heartbeatMillis(), Math.max(firstMillis, 2 * pauseMillis));
    }
}

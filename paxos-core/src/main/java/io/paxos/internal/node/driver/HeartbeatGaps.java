// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.Ballot;

/**
 * Measures the gaps between the leader's heartbeats, as the follower's core sees them. A stalled leader, a congested
 * network and a stalled follower look the same, and each can cause an election.
 *
 * <p>Used only by the driver's thread.
 */
final class HeartbeatGaps {

    private static final int WINDOW_SECONDS = 10;

    private final long lateAfterMillis;
    private Ballot leaderBallot = Ballot.NONE;
    private long lastContactMillis;
    private long lateCount;

    /** Ring buffer with the longest gap that ended in each of the last ten seconds. */
    private final long[] longestGapBySecond = new long[WINDOW_SECONDS];

    private long newestSecond;

    /** @param heartbeatMillis the leader's heartbeat interval */
    HeartbeatGaps(long heartbeatMillis) {
        this.lateAfterMillis = 2 * heartbeatMillis;
    }

    /** Records a heartbeat. Ignores lower ballots, which belong to former leaders. */
    void onHeartbeat(Ballot ballot, long nowMillis) {
        if (ballot.equals(leaderBallot)) {
            recordGap(nowMillis - lastContactMillis, nowMillis);
        } else if (!ballot.isAbove(leaderBallot)) {
            return;
        }
        leaderBallot = ballot;
        lastContactMillis = nowMillis;
    }

    /** When the leader changes, records the time since the old leader's last heartbeat as its final gap. */
    void onLeaderChanged(Ballot newLeader, long nowMillis) {
        if (!leaderBallot.isNone() && !newLeader.equals(leaderBallot)) {
            recordGap(nowMillis - lastContactMillis, nowMillis);
            leaderBallot = Ballot.NONE;
        }
    }

    void skipTo(long nowMillis) {
        lastContactMillis = nowMillis;
    }

    private void recordGap(long gapMillis, long nowMillis) {
        forgetOld(nowMillis);
        int index = (int) (newestSecond % WINDOW_SECONDS);
        longestGapBySecond[index] = Math.max(longestGapBySecond[index], gapMillis);
        if (gapMillis > lateAfterMillis) {
            lateCount++;
        }
    }

    private void forgetOld(long nowMillis) {
        long currentSecond = nowMillis / 1_000;
        for (long each = Math.max(newestSecond + 1, currentSecond - WINDOW_SECONDS + 1);
                each <= currentSecond;
                each++) {
            longestGapBySecond[(int) (each % WINDOW_SECONDS)] = 0;
        }
        newestSecond = Math.max(newestSecond, currentSecond);
    }

    /** Returns the longest gap of the last ten seconds, including the time since the last heartbeat. */
    long longestMillis(long nowMillis) {
        forgetOld(nowMillis);
        long longest = leaderBallot.isNone() ? 0 : nowMillis - lastContactMillis;
        for (long gapMillis : longestGapBySecond) {
            longest = Math.max(longest, gapMillis);
        }
        return longest;
    }

    /** Returns the number of heartbeats since startup that were more than one interval late. */
    long lateCount() {
        return lateCount;
    }
}

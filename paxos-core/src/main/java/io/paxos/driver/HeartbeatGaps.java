// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.model.Ballot;
import java.util.Arrays;

/**
 * Measures the gaps between the leader's heartbeats, as the follower's core sees them. A stalled leader, a congested
 * network and a stalled follower look the same, and each can cause an election.
 *
 * <p>Used only by the driver's thread.
 */
final class HeartbeatGaps {

    private static final int SECONDS = 10;

    private final long lateAfterMillis;
    private Ballot leaderBallot = Ballot.NONE;
    private long lastContactMillis;
    private long late;

    /** Ring buffer with the longest gap that ended in each of the last ten seconds. */
    private final long[] longest = new long[SECONDS];

    private long second;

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
    void leader(Ballot newLeader, long nowMillis) {
        if (!leaderBallot.isNone() && !newLeader.equals(leaderBallot)) {
            recordGap(nowMillis - lastContactMillis, nowMillis);
            leaderBallot = Ballot.NONE;
        }
    }

    private void recordGap(long gapMillis, long nowMillis) {
        forgetOld(nowMillis);
        int index = (int) (second % SECONDS);
        longest[index] = Math.max(longest[index], gapMillis);
        if (gapMillis > lateAfterMillis) {
            late++;
        }
    }

    private void forgetOld(long nowMillis) {
        long currentSecond = nowMillis / 1_000;
        for (long each = Math.max(second + 1, currentSecond - SECONDS + 1); each <= currentSecond; each++) {
            longest[(int) (each % SECONDS)] = 0;
        }
        second = Math.max(second, currentSecond);
    }

    /** Returns the longest gap of the last ten seconds, including the time since the last heartbeat. */
    long longestMillis(long nowMillis) {
        forgetOld(nowMillis);
        long currentGapMillis = leaderBallot.isNone() ? 0 : nowMillis - lastContactMillis;
        return Math.max(currentGapMillis, Arrays.stream(longest).max().orElse(0));
    }

    /** Returns the number of heartbeats since startup that were more than one interval late. */
    long late() {
        return late;
    }
}

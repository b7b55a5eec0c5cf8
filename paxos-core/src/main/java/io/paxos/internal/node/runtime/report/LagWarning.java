// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.node.driver.member.LagTrend;
import io.paxos.internal.node.driver.member.LagTrend.LagSample;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.model.NodeId;
import org.jspecify.annotations.Nullable;

/** Decides when a member without a vote warns that it applies slots more slowly than the log grows. */
final class LagWarning {

    /** A healthy member under load is always a few slots behind. */
    static final long LAG_SLOTS_MIN = 256;

    private final LagTrend trend = new LagTrend();
    private String lastVerdict = "";

    /**
     * Returns the warning if the {@link LagTrend} has a new verdict, and otherwise null.
     *
     * @param isFetching whether the member receives a snapshot. Even a fast member falls behind meanwhile
     */
    @Nullable
    String poll(ReplicaStatus replica, long applied, boolean isFetching, long nowMillis) {
        long lag = replica.highestReported() - applied;
        boolean hasNoVote = replica.role() == Role.LEARNER || replica.role() == Role.FOLLOWER_WITHOUT_VOTE;
        // Without a leader, the end of the log is unknown. The missed slots would later count as new ones.
        if (!hasNoVote || replica.leader().isNone() || isFetching || lag < LAG_SLOTS_MIN) {
            trend.reset();
            return null;
        }
        String verdict = trend.describe(new LagSample(NodeId.NONE, lag, replica.highestReported(), nowMillis));
        boolean isNew = !verdict.isEmpty() && !verdict.equals(lastVerdict);
        lastVerdict = verdict;
        return isNew ? "is " + lag + " slots behind" + verdict : null;
    }
}

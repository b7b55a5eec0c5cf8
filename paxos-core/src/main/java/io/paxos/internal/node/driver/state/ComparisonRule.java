// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.model.Membership;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Defines when a majority contradicts a member. {@link HashComparison} and {@link StateComparison} share this rule.
 * <pre>
 *   finding                                           this member
 *   a majority has another log or digest              stops
 *   a majority has other results                      stops if the release is above 0, otherwise reports
 *   a majority has other bytes, in any order          withholds its state, unless a member doubts the bytes
 *   digests differ, and no majority exists            withholds its state, unless it equals that of the keeper
 *   results differ, and no majority exists            likewise if the release is above 0
 *   anything else differs                             reports, and serves once all voters have answered
 * </pre>
 *
 * <p>A member that <em>withholds</em> its state votes and applies the log, but answers nothing from that state. Bytes
 * stop no member, because equal states can have different bytes. The <em>keeper</em> is the serving voter with the
 * lowest id. So each member yields only to one that serves, and no comparison removes the last serving member.
 *
 * <p>A member <em>doubts</em> the bytes if its restored state writes other bytes than its snapshot had. The other
 * members adopt the doubt, until all have equal bytes. Otherwise A could restart again from its own next snapshot, or
 * pass it to a new member. That restore changes nothing, but the bytes still differ from those of B and C.
 */
final class ComparisonRule {

    private ComparisonRule() {}

    /** Returns how many voters are a majority. A witness has no hashes. */
    static int majorityOf(Membership membership) {
        return membership.fullVoters().size() / 2 + 1;
    }

    /**
     * Returns the voters that agree on another hash, if they are a majority. Otherwise the list is empty.
     *
     * @param hashes the comparable hashes of full voters
     */
    static List<NodeId> majorityAgainst(long ownHash, Map<NodeId, Long> hashes, Membership membership) {
        for (long hash : hashes.values()) {
            if (hash != ownHash) {
                List<NodeId> voters = hashes.entrySet().stream()
                        .filter(voter -> voter.getValue() == hash)
                        .map(Map.Entry::getKey)
                        .toList();
                if (voters.size() >= majorityOf(membership)) {
                    return voters;
                }
            }
        }
        return List.of();
    }

    /** Whether this majority takes a member's service over. If all of them withhold their states, they resume first. */
    static boolean prevails(List<NodeId> majority, Predicate<NodeId> serves) {
        return majority.stream().anyMatch(serves);
    }

    /**
     * Whether other results count against a member. At release 0, the application may have been upgraded without
     * declaring it. A rolling upgrade would then wait indefinitely for its first node, which differs from all others.
     */
    static boolean judgesResults(int release) {
        return release > 0;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.node.driver.member.MembershipEdits;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Requests one membership change at a time for each log that this host leads. If a change ends without effect, the next
 * alternative gets its turn. So a replica that hangs blocks only the change that needs it.
 */
final class ChangeRequests {
    /** The timeout of a change, in election timeouts. */
    private static final int TIMEOUTS_MAX = 2;

    /** @param earlierAttempts the number of earlier requests on the same base version */
    private record Request(HostedNode node, long baseVersion, int earlierAttempts, CompletableFuture<?> outcome) {}

    private final long timeoutMillis;
    private final Map<Integer, Request> lastRequests = new TreeMap<>();

    ChangeRequests(long electionTimeoutMillis) {
        this.timeoutMillis = TIMEOUTS_MAX * electionTimeoutMillis;
    }

    /** Returns whether the last request through this node has not ended yet. */
    boolean isOpen(int group, HostedNode node) {
        Request last = lastRequests.get(group);
        return last != null && last.node.equals(node) && !last.outcome.isDone();
    }

    /** Requests one of the alternatives, which have the same base version. Returns false if there is none. */
    boolean requestOneOf(List<MembershipEdits> alternatives, int group, HostedNode node) {
        Request last = lastRequests.remove(group);
        if (alternatives.isEmpty()) {
            return false;
        }
        long baseVersion = alternatives.get(0).baseVersion();
        int attempts = last != null && last.baseVersion == baseVersion ? last.earlierAttempts + 1 : 0;
        MembershipEdits change = alternatives.get(Math.floorMod(attempts, alternatives.size()));
        lastRequests.put(group, new Request(node, baseVersion, attempts, node.changeMembership(change, timeoutMillis)));
        return true;
    }

    /** Forgets the requests that have ended without a successor. Call this method at the end of each step. */
    void forgetEnded() {
        lastRequests.values().removeIf(last -> last.outcome.isDone());
    }
}

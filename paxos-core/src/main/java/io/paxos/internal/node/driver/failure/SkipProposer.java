// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.node.driver.failure.SkipRequest.Result;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.model.MembershipHistory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether this node proposes a skip: for an operator, or automatically. Used only by the driver's thread. */
final class SkipProposer {

    /** Each skip rebuilds the state, and a flood of them suggests a fault that is not in the commands. */
    static final int AUTOMATIC_PER_MINUTE_MAX = 10;

    private static final long MINUTE_MILLIS = 60_000;

    private final boolean isAutomatic;
    private final long settleMillis;

    /** When this node has recovered from its latest failures, oldest first. */
    private final ArrayDeque<Long> recentMillis = new ArrayDeque<>(0);

    private @Nullable SkipRequest request;
    private long requestedMillis;

    /** The slot that the last proposed skip names. */
    private long proposedSlot;

    /** @param settleMillis the time in which a running member answers */
    SkipProposer(boolean isAutomatic, long settleMillis) {
        this.isAutomatic = isAutomatic;
        this.settleMillis = settleMillis;
    }

    void add(SkipRequest next, ApplyFailure failure, long nowMillis) {
        if (!next.position().equals(failure.position()) || !next.checksum().equalsIgnoreCase(failure.checksumText())) {
            next.complete(
                    Result.REFUSED,
                    "the failed command has the position " + failure.position() + " and the checksum "
                            + failure.checksumText());
        } else if (request != null) {
            next.complete(Result.UNKNOWN, "another request to skip the command is in progress");
        } else {
            request = next;
            requestedMillis = nowMillis;
        }
    }

    /** Returns whether a skip is wanted and allowed. Refuses a request whose time has ended. */
    boolean isDue(Incident incident, MembershipHistory members, long nowMillis) {
        List<String> obstacles = incident.obstacles(members);
        List<String> risks = incident.risks(members);
        SkipRequest open = request;
        if (open == null) {
            return obstacles.isEmpty() && risks.isEmpty() && isAutomatic && !isRateLimited(nowMillis);
        }
        long ageMillis = nowMillis - requestedMillis;
        boolean isSettled = ageMillis >= settleMillis; // Force must not override a member that is about to answer.
        boolean isAllowed = obstacles.isEmpty() && (risks.isEmpty() || (open.force() && isSettled));
        boolean isInFlight = proposedSlot > incident.lastSlot();
        if (ageMillis >= open.timeoutMillis()
                || (isSettled && !isAllowed && !isInFlight && incident.hasReadToPassed())) {
            List<String> reasons = new ArrayList<>(obstacles);
            reasons.addAll(open.force() ? List.of() : risks);
            end(
                    isInFlight ? Result.UNKNOWN : Result.REFUSED,
                    reasons.isEmpty()
                            ? "no majority has decided the skip within the timeout"
                            : String.join("; ", reasons) + (obstacles.isEmpty() ? ". Force accepts that" : ""));
            return false;
        }
        return isAllowed;
    }

    boolean isRateLimited(long nowMillis) {
        return isAutomatic
                && recentMillis.size() == AUTOMATIC_PER_MINUTE_MAX
                && nowMillis - recentMillis.getFirst() < MINUTE_MILLIS;
    }

    void onProposed(long slot) {
        proposedSlot = slot;
    }

    void onSkipped(long nowMillis) {
        recentMillis.add(nowMillis);
        if (recentMillis.size() > AUTOMATIC_PER_MINUTE_MAX) {
            recentMillis.removeFirst();
        }
        end(Result.SKIPPED, "");
    }

    void end(Result result, String detail) {
        SkipRequest open = request;
        request = null;
        if (open != null) {
            open.complete(result, detail);
        }
    }
}

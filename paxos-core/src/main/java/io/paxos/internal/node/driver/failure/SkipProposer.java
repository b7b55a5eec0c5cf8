// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.failure.SkipRequest.Result;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether this node proposes a skip: for an operator, or automatically. Used only by the driver's thread. */
final class SkipProposer {

    /** A series ends if the replica applies the log for this long without a failure. */
    static final long SERIES_GAP_MILLIS = 60_000;

    private final long settleMillis;

    /** The class of the exception whose commands an operator has asked to skip, or null. */
    private @Nullable String seriesException;

    private long recoveredMillis;

    private @Nullable SkipRequest request;
    private long requestedMillis;

    /** The members whose statement the last forced request has given up. */
    private List<NodeId> givenUp = List.of();

    /** That request has skipped its command in this slot, and also covers the calls before it. */
    private long forcedSlot;

    /** The slot that the last proposed skip names. */
    private long proposedSlot;

    /** @param settleMillis the time in which a running member answers */
    SkipProposer(long settleMillis) {
        this.settleMillis = settleMillis;
    }

    /** Begins an incident. Ends the series, unless the failure continues it. */
    void onFailed(ApplyFailure failure, long nowMillis) {
        proposedSlot = 0;
        if (nowMillis - recoveredMillis > SERIES_GAP_MILLIS
                || !failure.call().exceptionType().equals(seriesException)) {
            seriesException = null;
        }
    }

    /** Records that the replica applies the log again. */
    void onRecovered(long nowMillis) {
        recoveredMillis = nowMillis;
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

    boolean hasRequest() {
        return request != null;
    }

    /** Returns whether a skip is wanted and allowed. Refuses a request whose time has ended. */
    boolean isDue(Incident incident, MembershipHistory members, long nowMillis) {
        List<String> obstacles = incident.obstacles(members);
        // A failure in a replay may be that of a new build at old commands, of which one force must not remove many.
        boolean isCovered = incident.failure.slot() < forcedSlot && incident.failure.isNew();
        List<String> risks = incident.risksWithout(isCovered ? givenUp : List.of(), members);
        SkipRequest open = request;
        if (open == null) {
            return obstacles.isEmpty() && risks.isEmpty() && (incident.open.isAutomatic() || seriesException != null);
        }
        long ageMillis = nowMillis - requestedMillis;
        boolean isSettled = ageMillis >= settleMillis; // Force must not override a member that is about to answer.
        boolean isAllowed = obstacles.isEmpty() && (risks.isEmpty() || (open.isForced() && isSettled));
        boolean isInFlight = isInFlight(incident);
        if (ageMillis >= open.timeoutMillis()
                || (isSettled && !isAllowed && !isInFlight && incident.hasReadToPassed())) {
            List<String> reasons = new ArrayList<>(obstacles);
            reasons.addAll(open.isForced() ? List.of() : risks);
            end(
                    isInFlight ? Result.UNKNOWN : Result.REFUSED,
                    reasons.isEmpty()
                            ? "no majority has decided the skip within the timeout"
                            : String.join("; ", reasons)
                                    + (obstacles.isEmpty()
                                            ? ". Only --force or forceSkipCommand takes that risk"
                                            : ""));
            return false;
        }
        if (isAllowed && open.isForced()) {
            givenUp = incident.uncertainMembers(members);
            forcedSlot = 0;
        }
        return isAllowed;
    }

    /** Returns whether the slot that the last proposed skip names is still unknown. */
    boolean isInFlight(Incident incident) {
        return proposedSlot > incident.log.lastSlot();
    }

    void onProposed(long slot) {
        proposedSlot = slot;
    }

    void onSkipped(ApplyFailure failure) {
        if (request != null
                && request.scope() == SkipRequest.Scope.SERIES
                && failure.call().hasThrown()) {
            seriesException = failure.call().exceptionType();
        }
        if (request != null && request.isForced()) {
            forcedSlot = proposedSlot;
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

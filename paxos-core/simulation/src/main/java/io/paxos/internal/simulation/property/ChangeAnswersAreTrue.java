// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the answers to requests for a membership change. If the answer is "done", the requested membership must exist,
 * and the transition to it must be complete. A refused change must never take effect. Two conflicting requests for the
 * same membership version are therefore never both done.
 */
public final class ChangeAnswersAreTrue implements Property {

    private final ObservedMemberships memberships = new ObservedMemberships();
    private final Map<Long, TraceEvent.ChangeRequested> requests = new TreeMap<>();
    private final List<TraceEvent.ChangeRequested> refusedRequests = new ArrayList<>();

    /** Creates the property for one run. */
    public ChangeAnswersAreTrue() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return ObservedMemberships.requiredKindsPlus(TraceEvent.Kind.CHANGE_REQUESTED, TraceEvent.Kind.CHANGE_ANSWERED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        memberships.observe(event);

        if (event instanceof TraceEvent.ChangeRequested request) {
            requests.put(request.change(), request);
        } else if (event instanceof TraceEvent.MembershipChanged) {
            return checkRefusals();
        } else if (event instanceof TraceEvent.ChangeAnswered answered) {
            TraceEvent.ChangeRequested request = Objects.requireNonNull(requests.get(answered.change()));
            if (answered.answer() == TraceEvent.Answer.DONE) {
                return checkDone(request);
            } else if (answered.answer() == TraceEvent.Answer.REFUSED) {
                refusedRequests.add(request);
                return checkRefusals();
            }
        }
        return null;
    }

    private boolean tookEffect(TraceEvent.ChangeRequested request) {
        Membership result = memberships.forVersion(request.wanted().version());
        return result != null && request.isMetBy(result);
    }

    private @Nullable String checkDone(TraceEvent.ChangeRequested request) {
        long version = request.wanted().version();
        String claim = "change " + request.change() + " is reported as done, but version " + version;
        if (!tookEffect(request)) {
            return claim + " is not its result";
        }
        MembershipHistory latest = memberships.latest();
        return latest.current().version() == version && latest.previous() != null ? claim + " is not complete" : null;
    }

    private @Nullable String checkRefusals() {
        for (TraceEvent.ChangeRequested request : refusedRequests) {
            if (tookEffect(request) && !hasOtherCause(request)) {
                return "change " + request.change() + " was refused, but created version "
                        + request.wanted().version();
            }
        }
        return null;
    }

    /** Returns whether another request, which started from a different version, has created the same membership. */
    private boolean hasOtherCause(TraceEvent.ChangeRequested request) {
        return requests.values().stream()
                .anyMatch(other -> other.base().version() != request.base().version()
                        && other.wanted().version() == request.wanted().version()
                        && tookEffect(other));
    }
}

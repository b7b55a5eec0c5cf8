// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.MemberId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that membership changes do not overlap. Each new membership that a node stores must raise the membership
 * version by one, and the previous change must be complete.
 */
public final class OneChangeAtATime implements Property {

    private final ObservedMemberships memberships = new ObservedMemberships();

    /** Creates the property for one run. */
    public OneChangeAtATime() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return ObservedMemberships.requiredKindsPlus(TraceEvent.Kind.FORCED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        memberships.observe(event);
        if (event instanceof TraceEvent.Forced forced) {
            return ObservedMemberships.firstViolation(forced, this::checkRecord);
        }
        return null;
    }

    private @Nullable String checkRecord(MemberId member, DurableRecord record) {
        if (!(record instanceof DurableRecord.MembershipUpdated updated)) {
            return null;
        }
        long slot = updated.history().lastChangeSlot();
        Membership next = updated.history().current();
        MembershipHistory before = memberships.asOf(Math.max(0, slot - 1));
        long version = before.current().version();
        if (next.equals(before.current()) || (before.previous() == null && next.version() == version + 1)) {
            return null;
        }
        return member + " changes to version " + next.version() + " in slot " + slot + ", where version " + version
                + (before.previous() == null ? " is current" : " is not complete");
    }
}

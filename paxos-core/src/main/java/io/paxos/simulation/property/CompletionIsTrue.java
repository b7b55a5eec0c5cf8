// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.property;

import io.paxos.message.Message;
import io.paxos.model.Membership;
import io.paxos.model.MembershipHistory;
import io.paxos.model.VoterSet;
import io.paxos.simulation.trace.TraceEvent;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a change completes only after a phase-2 quorum of the new voters has stored all slots of the previous
 * voters. It also checks each report of progress, because a leader decides by these reports.
 */
public final class CompletionIsTrue implements Property {

    private final ObservedMemberships memberships = new ObservedMemberships();
    private final StoredPrefixes prefixes = new StoredPrefixes();

    /** Creates the property for one run. */
    public CompletionIsTrue() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return ObservedMemberships.kindsAnd(
                TraceEvent.Kind.FORCED, TraceEvent.Kind.STARTED, TraceEvent.Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        memberships.observe(event);
        prefixes.observe(event);
        if (event instanceof TraceEvent.MessageSent sent && sent.message() instanceof Message.DurableProgress report) {
            long stored = prefixes.current(prefixes.directoryOf(sent.from()));
            return report.knownChosen() <= stored
                    ? null
                    : sent.from() + " reports all slots up to " + report.knownChosen()
                            + " as stored, but its disk has them only up to " + stored;
        }
        if (event instanceof TraceEvent.MembershipChanged changed
                && changed.history().previous() == null
                && memberships.asOf(changed.history().lastChangeSlot() - 1).previous() != null) {
            return checkCompletion(changed.history());
        }
        return null;
    }

    private @Nullable String checkCompletion(MembershipHistory history) {
        Membership next = history.current();
        long lastOldSlot = history.effectiveFrom() - 1;
        VoterSet storing = ObservedMemberships.votersWhere(next, voter -> prefixes.highest(voter) >= lastOldSlot);
        return next.isPhase2Quorum(storing)
                ? null
                : "version " + next.version() + " is complete, but only " + storing.size()
                        + " of its voters stored all slots up to " + lastOldSlot;
    }
}

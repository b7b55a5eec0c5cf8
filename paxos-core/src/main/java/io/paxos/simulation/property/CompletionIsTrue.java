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
 * Checks that a change of voters is not declared complete too early. A phase-2 (commit) quorum of the new voters must
 * first store all log slots that the previous voters decided.
 *
 * <p>The leader relies on {@link Message.DurableProgress} reports for that decision, so each report is also checked
 * against its sender's disk.
 */
public final class CompletionIsTrue implements Property {

    private final ObservedMemberships memberships = new ObservedMemberships();
    private final StoredPrefixes prefixes = new StoredPrefixes();

    /** Creates the property for one run. */
    public CompletionIsTrue() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return ObservedMemberships.requiredKindsPlus(
                TraceEvent.Kind.FORCED, TraceEvent.Kind.STARTED, TraceEvent.Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        memberships.observe(event);
        prefixes.observe(event);
        if (event instanceof TraceEvent.MessageSent sent && sent.message() instanceof Message.DurableProgress report) {
            long storedUpTo = prefixes.current(prefixes.directoryOf(sent.from()));
            return report.knownChosen() <= storedUpTo
                    ? null
                    : sent.from() + " reports all slots up to " + report.knownChosen()
                            + " as stored, but its disk has them only up to " + storedUpTo;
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
        VoterSet caughtUpVoters =
                ObservedMemberships.votersWhere(next, voter -> prefixes.highest(voter) >= lastOldSlot);
        return next.isPhase2Quorum(caughtUpVoters)
                ? null
                : "version " + next.version() + " is complete, but only " + caughtUpVoters.size()
                        + " of its voters stored all slots up to " + lastOldSlot;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a change of voters is not declared complete too early. A phase-2 (commit) quorum of the new voters must
 * first store all log slots that the previous voters decided. This must already hold when a leader proposes the
 * completion, because the votes for the completion would often supply the missing slots.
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
        if (event instanceof TraceEvent.MessageSent sent && sent.message() instanceof Message.Accept accept) {
            return memberships.allowsChanges() ? checkProposal(accept.proposal()) : null;
        }
        if (event instanceof TraceEvent.MembershipChanged changed
                && changed.history().previous() == null
                && memberships.asOf(changed.history().lastChangeSlot() - 1).previous() != null) {
            return checkCompletion(changed.history());
        }
        return null;
    }

    private @Nullable String checkProposal(Proposal proposal) {
        MembershipHistory history = memberships.latest();
        Membership previous = history.previous();
        Membership next = history.current();
        // A sole voter that stays does not wait for a report. Its own vote follows the old slots to the disk.
        if (previous == null || (next.voters().size() == 1 && next.voters().equals(previous.voters()))) {
            return null;
        }
        Command command = MembershipCommands.find(proposal.value());
        boolean completes = command != null
                && command.kind() == Command.Kind.MEMBERSHIP_COMPLETE
                && MembershipCommands.versionOf(command) == next.version();
        return completes ? checkCompletion(history) : null;
    }

    private @Nullable String checkCompletion(MembershipHistory history) {
        Membership next = history.current();
        long lastOldSlot = history.effectiveFrom() - 1;
        VoterSet caughtUpVoters =
                ObservedMemberships.votersWhere(next, voter -> prefixes.highest(voter) >= lastOldSlot);
        return next.isPhase2Quorum(caughtUpVoters)
                ? null
                : "version " + next.version() + " is declared complete, but only " + caughtUpVoters.size()
                        + " of its voters stored all slots up to " + lastOldSlot;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.MemberId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a former voter disturbs no election. A node may start a canvass (pre-vote) only if it is a voter for some
 * log slot after its stored commit index.
 *
 * <p>Once a node has stored that a membership change is complete, it may promise and vote only if it is still a voter.
 * The candidate or leader that it supports must be a voter too.
 */
public final class RemovedMembersAreSilent implements Property {

    private final ObservedMemberships memberships = new ObservedMemberships();
    private final StoredPrefixes prefixes = new StoredPrefixes();
    private final Map<MemberId, MembershipHistory> histories = new TreeMap<>();

    /** Creates the property for one run. */
    public RemovedMembersAreSilent() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return ObservedMemberships.requiredKindsPlus(
                TraceEvent.Kind.FORCED, TraceEvent.Kind.STARTED, TraceEvent.Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        memberships.observe(event);
        prefixes.observe(event);
        if (!memberships.allowsChanges()) {
            return null;
        }
        if (event instanceof TraceEvent.MessageSent sent && sent.message() instanceof Message.Canvass) {
            MemberId member = prefixes.directoryOf(sent.from());
            long prefix = prefixes.current(member);
            return memberships.isVoterAfter(prefix, member)
                    ? null
                    : member + " canvasses without a vote above slot " + prefix;
        } else if (event instanceof TraceEvent.Started started) {
            histories.compute(
                    started.member(), (member, before) -> started.remembered().history());
        } else if (event instanceof TraceEvent.Forced forced) {
            return ObservedMemberships.firstViolation(forced, this::checkRecord);
        }
        return null;
    }

    private @Nullable String checkRecord(MemberId member, DurableRecord record) {
        if (record instanceof DurableRecord.MembershipUpdated updated) {
            histories.put(member, updated.history());
        } else if (record instanceof DurableRecord.Promised promised) {
            return checkSupport(member, promised.ballot());
        } else if (record instanceof DurableRecord.Accepted accepted) {
            return checkSupport(member, accepted.proposal().ballot());
        }
        return null;
    }

    private @Nullable String checkSupport(MemberId member, Ballot ballot) {
        MembershipHistory history = histories.get(member);
        if (history == null) {
            return null;
        }
        // The previous voters take part until the change is complete. A later change may also make a removed node a
        // voter again.
        long slot = history.previous() == null ? history.effectiveFrom() - 1 : history.lastChangeSlot() - 1;
        for (MemberId participant : List.of(member, ballot.owner())) {
            if (!memberships.isVoterAfter(slot, participant)) {
                return member + " supports ballot " + ballot + ", although it knows that " + participant
                        + " has no vote in version " + history.current().version();
            }
        }
        return null;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.MemberId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a leader proposes a membership change only if no old release can hold a higher ballot. A voter ignores
 * old releases once it has stored the feature level, but its earlier promises stay valid. So a phase-2 quorum of the
 * initial voters must have stored the level before they promised any higher ballot.
 */
final class OldReleasesAreExcluded implements Property {

    private final ObservedMemberships memberships = new ObservedMemberships();
    private final Map<MemberId, Ballot> promises = new TreeMap<>();

    /** For each member that has stored the feature level, its promise at that time. */
    private final Map<MemberId, Ballot> promisesAtLevel = new TreeMap<>();

    @Override
    public Set<TraceEvent.Kind> watches() {
        return ObservedMemberships.requiredKindsPlus(
                TraceEvent.Kind.MESSAGE_SENT, TraceEvent.Kind.FORCED, TraceEvent.Kind.STARTED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.MessageSent sent) {
            return memberships.allowsChanges() && sent.message() instanceof Message.Accept accept
                    ? check(accept.proposal())
                    : null;
        } else if (event instanceof TraceEvent.Forced forced) {
            forced.records().forEach(record -> onRecord(forced.member(), record));
        } else if (event instanceof TraceEvent.Started started) {
            promises.put(started.member(), started.remembered().promised());
            if (started.remembered().history() != null) {
                onLevelStored(started.member());
            }
        } else {
            memberships.observe(event);
        }
        return null;
    }

    private void onRecord(MemberId member, DurableRecord record) {
        if (record instanceof DurableRecord.Promised promise) {
            promises.merge(member, promise.ballot(), Ballot::max);
        } else if (record instanceof DurableRecord.MembershipUpdated) {
            onLevelStored(member);
        }
    }

    private void onLevelStored(MemberId member) {
        promisesAtLevel.putIfAbsent(member, promises.getOrDefault(member, Ballot.NONE));
    }

    private @Nullable String check(Proposal proposal) {
        Membership founding = memberships.forSlot(1);
        boolean isUnchanged = memberships.latest().current().version() == founding.version();
        Command command = isUnchanged ? MembershipCommands.find(proposal.value()) : null;
        if (command == null || command.kind() != Command.Kind.MEMBERSHIP) {
            return null;
        }
        VoterSet excluding = ObservedMemberships.votersWhere(founding, voter -> {
            Ballot promised = promisesAtLevel.get(voter);
            return promised != null && !promised.isAbove(proposal.ballot());
        });
        return founding.isPhase2Quorum(excluding)
                ? null
                : "ballot " + proposal.ballot() + " proposes the first change, but only " + excluding.size()
                        + " voters stored the feature level before any higher promise";
    }
}

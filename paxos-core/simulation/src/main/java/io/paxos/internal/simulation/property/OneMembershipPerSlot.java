// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Kind;
import io.paxos.model.MemberId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all nodes use the same membership for each log slot (Reconfiguring a State Machine, section 2.1). The
 * {@link QuorumObserver} derives the correct membership from the committed log.
 *
 * <p>A leader may propose in a slot only if the slot's membership is already decided, and has the leader as a voter.
 *
 * <p>A node's stored {@link MembershipHistory} must equal the observer's, and include all changes up to the node's
 * stored commit index.
 *
 * <p>A command in the log enables membership changes by raising the <em>feature level</em>. Voters that have not stored
 * that level may run an older release, which always forms its quorums from the initial voters. The first change must
 * therefore wait until the voters without that level are too few to elect a leader.
 */
public final class OneMembershipPerSlot implements Property {

    private final ObservedMemberships memberships = new ObservedMemberships();
    private final DenseLongMap<Boolean> chosen = new DenseLongMap<>();
    private long chosenUpTo;

    /** For each member that has stored a membership history, the slot of that history's last change. */
    private final Map<MemberId, Long> stored = new TreeMap<>();

    private boolean changeRequested;

    /** Creates the property for one run. */
    public OneMembershipPerSlot() {}

    @Override
    public Set<Kind> watches() {
        return ObservedMemberships.requiredKindsPlus(
                Kind.CHANGE_REQUESTED, Kind.CHOSEN, Kind.FORCED, Kind.STARTED, Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        memberships.observe(event);

        if (event instanceof TraceEvent.MessageSent sent) {
            return changeRequested && sent.message() instanceof Message.Accept accept
                    ? checkProposal(accept.proposal())
                    : null;
        } else if (event instanceof TraceEvent.Chosen seen) {
            chosen.put(seen.proposal().slot(), true);
            while (chosen.get(chosenUpTo + 1) != null) {
                chosenUpTo++;
            }
        } else if (event instanceof TraceEvent.ChangeRequested) {
            changeRequested = true;
        } else if (event instanceof TraceEvent.MembershipChanged changed) {
            changeRequested = true; // An automatic join needs no operator.
            return checkFeatureLevel(changed.history());
        } else if (event instanceof TraceEvent.Forced forced && changeRequested) {
            return ObservedMemberships.firstViolation(forced, this::checkRecord);
        } else if (event instanceof TraceEvent.Started started) {
            chosenUpTo = StoredPrefixes.chosenAfter(started, chosenUpTo);
            return changeRequested ? checkRecovery(started.remembered()) : null;
        }
        return null;
    }

    private @Nullable String checkRecord(MemberId member, DurableRecord record) {
        return switch (record) {
            case DurableRecord.Accepted accepted -> checkProposal(accepted.proposal());
            case DurableRecord.MembershipUpdated updated -> checkHistory(member, updated.history());
            case DurableRecord.KnownChosen mark -> checkHistoryUpTo(member, mark.slot());
            default ->
                record instanceof DurableRecord.Trimmed trimmed ? checkHistoryUpTo(member, trimmed.floor()) : null;
        };
    }

    private @Nullable String checkRecovery(DurableState recovered) {
        MembershipHistory history = recovered.history();
        stored.replace(recovered.self(), 0L);
        String violation = history == null ? null : checkHistory(recovered.self(), history);
        return violation != null ? violation : checkHistoryUpTo(recovered.self(), recovered.knownChosen());
    }

    private @Nullable String checkProposal(Proposal proposal) {
        MemberId leader = proposal.ballot().owner();
        Membership membership = memberships.forSlot(proposal.slot());
        long firstOpen = chosenUpTo + 1;
        if (proposal.slot() >= firstOpen + membership.alpha()) {
            return leader + " proposes slot " + proposal.slot() + ", whose membership depends on open slot "
                    + firstOpen;
        }
        return membership.isVoter(leader)
                ? null
                : leader + " proposes slot " + proposal.slot() + ", whose voters are " + membership.voters();
    }

    private @Nullable String checkHistory(MemberId member, MembershipHistory history) {
        stored.put(member, history.lastChangeSlot());
        MembershipHistory expected = memberships.asOf(history.lastChangeSlot());
        return history.equals(expected) ? null : member + " stores " + history + ", but the log results in " + expected;
    }

    /** Checks that the member has stored every membership change up to the slot {@code prefix}. */
    private @Nullable String checkHistoryUpTo(MemberId member, long prefix) {
        long changeSlot = memberships.asOf(prefix).lastChangeSlot();
        return stored.getOrDefault(member, 0L) >= changeSlot
                ? null
                : member + " stores all slots up to " + prefix + ", but not the history of slot " + changeSlot;
    }

    private @Nullable String checkFeatureLevel(MembershipHistory history) {
        Membership founding = memberships.forSlot(1);
        VoterSet withoutLevel = ObservedMemberships.votersWhere(founding, voter -> !stored.containsKey(voter));
        return history.current().version() > founding.version() && founding.isPhase1Quorum(withoutLevel)
                ? "slot " + history.lastChangeSlot()
                        + " changes the members, but a phase-1 quorum lacks the feature level"
                : null;
    }
}

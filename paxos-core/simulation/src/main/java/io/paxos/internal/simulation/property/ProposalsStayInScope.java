// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Slots;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a ballot proposes only in open slots of the voters that its phase 1 asked. The ballot ends at the first
 * slot with other voters or quorums, even if the same ones return later.
 *
 * <p>Suppose that A, B and C promise B's ballot, and D, E and F then decide some slots with a lower ballot. A vote for
 * B's proposal in such a slot would outrank the chosen value. The check therefore rejects the proposal itself.
 *
 * <p>A ballot's first prepare names its first slot. A sole voter sends no prepare, so its first proposal names it. A
 * prepare from {@link Slots#MAX} names no slot, because it asks for no votes.
 *
 * <p>A crash can leave a node with a completed change beyond its commit index. It then asks the new voters from an
 * earlier slot. That is safe, because their quorum reports all earlier slots as chosen. Such a ballot belongs to the
 * new voters, and must not propose in a slot of the old ones.
 */
final class ProposalsStayInScope implements Property {

    private final ObservedMemberships memberships = new ObservedMemberships();
    private final Map<Ballot, Long> firstSlots = new TreeMap<>();

    /** For each running node, the highest commit index that it has stored, applied or announced. */
    private final Map<NodeId, Long> knownChosen = new TreeMap<>();

    /** For each running node, the first slot of the completed membership with which it started, or 0. */
    private final Map<NodeId, Long> completedFrom = new TreeMap<>();

    @Override
    public Set<TraceEvent.Kind> watches() {
        return ObservedMemberships.requiredKindsPlus(
                TraceEvent.Kind.MESSAGE_SENT, TraceEvent.Kind.FORCED, TraceEvent.Kind.APPLIED, TraceEvent.Kind.STARTED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        switch (event) {
            case TraceEvent.MessageSent sent -> {
                return onSent(sent.from(), sent.message());
            }
            case TraceEvent.Forced forced -> {
                return ObservedMemberships.firstViolation(forced, this::checkRecord);
            }
            case TraceEvent.Applied applied ->
                raiseKnownChosen(applied.node(), applied.proposal().slot());
            case TraceEvent.Started started -> {
                NodeId node = started.member().node();
                MembershipHistory history = started.remembered().history();
                knownChosen.put(node, started.remembered().knownChosen());
                completedFrom.put(node, history != null && history.isComplete() ? history.effectiveFrom() : 0);
            }
            default -> memberships.observe(event);
        }
        return null;
    }

    private @Nullable String onSent(NodeId from, Message message) {
        if (message instanceof Message.Accept accept) {
            String violation = checkVoters(accept.proposal());
            return violation != null ? violation : checkIsOpen(from, accept.proposal());
        } else if (message instanceof Message.Prepare prepare && prepare.from() < Slots.MAX) {
            firstSlots.putIfAbsent(prepare.ballot(), Math.max(prepare.from(), completedFrom.getOrDefault(from, 0L)));
        } else if (message instanceof Message.Heartbeat heartbeat) {
            raiseKnownChosen(from, heartbeat.knownChosen());
        }
        return null;
    }

    private @Nullable String checkRecord(MemberId member, DurableRecord record) {
        if (record instanceof DurableRecord.Accepted vote) {
            return checkVoters(vote.proposal());
        } else if (record instanceof DurableRecord.KnownChosen mark) {
            raiseKnownChosen(member.node(), mark.slot());
        } else if (record instanceof DurableRecord.Trimmed trimmed) {
            raiseKnownChosen(member.node(), trimmed.floor());
        }
        return null;
    }

    private void raiseKnownChosen(NodeId node, long slot) {
        knownChosen.merge(node, slot, Math::max);
    }

    private @Nullable String checkVoters(Proposal proposal) {
        if (!memberships.allowsChanges()) {
            firstSlots.putIfAbsent(proposal.ballot(), proposal.slot());
            return null;
        }
        long firstSlot = firstSlots.computeIfAbsent(proposal.ballot(), ballot -> proposal.slot());
        long changeSlot = memberships.firstSlotOfOtherVoters(Math.min(firstSlot, proposal.slot()));
        return Math.max(firstSlot, proposal.slot()) < changeSlot
                ? null
                : "ballot " + proposal.ballot() + " proposes slot " + proposal.slot()
                        + ", but it asked the voters of slot " + firstSlot + ", and others took over in slot "
                        + changeSlot;
    }

    private @Nullable String checkIsOpen(NodeId leader, Proposal proposal) {
        long prefix = knownChosen.getOrDefault(leader, 0L);
        return proposal.slot() > prefix
                ? null
                : leader + " proposes slot " + proposal.slot() + ", but knows all slots up to " + prefix + " as chosen";
    }
}

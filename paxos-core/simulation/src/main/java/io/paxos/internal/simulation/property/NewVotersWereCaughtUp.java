// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a leader proposes a new voter only if that voter has caught up, unless the operator forces the change.
 * The voters that have caught up must also form a phase-2 quorum of the new membership. A lagging voter may cast no
 * votes, so the change could otherwise stop a working cluster.
 *
 * <p>A voter has caught up if it stores the log up to the leader's commit index of one election timeout ago. The trace
 * does not show when the leader tested this, so the check uses an earlier time: the proposal of the previous slot. From
 * there it counts back two timeouts instead of one, because the leader's clock may be slow. The check skips a leader
 * that was paused since then, because a leader does not count a pause as elapsed time.
 *
 * <p>The state machine of a new voter must also have applied the previous membership change.
 */
public final class NewVotersWereCaughtUp implements Property {

    private final ObservedMemberships memberships = new ObservedMemberships();
    private final StoredPrefixes prefixes = new StoredPrefixes();
    private final List<TraceEvent.ChangeRequested> forcedChanges = new ArrayList<>();
    private final Set<Membership> proposedMemberships = new HashSet<>();
    private final DenseLongMap<Long> firstProposalMicros = new DenseLongMap<>();
    private final Map<NodeId, Long> pausedUntilMicros = new TreeMap<>();
    private final Map<MemberId, TreeMap<Long, Long>> prefixesByTime = new TreeMap<>();
    private final Map<NodeId, Long> highestApplied = new TreeMap<>();
    private final Map<Long, Long> lowestSlotByVersion = new TreeMap<>();
    private long allowedLagMicros;

    /** Creates the property for one run. */
    public NewVotersWereCaughtUp() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return ObservedMemberships.requiredKindsPlus(
                TraceEvent.Kind.CHANGE_REQUESTED,
                TraceEvent.Kind.APPLIED,
                TraceEvent.Kind.RESTORED,
                TraceEvent.Kind.FORCED,
                TraceEvent.Kind.STARTED,
                TraceEvent.Kind.PAUSED,
                TraceEvent.Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        memberships.observe(event);
        prefixes.observe(event);
        if (event instanceof TraceEvent.MessageSent sent) {
            if (memberships.allowsChanges() && sent.message() instanceof Message.Accept accept) {
                firstProposalMicros.putIfAbsent(accept.proposal().slot(), sent.atMicros());
                return check(accept.proposal());
            }
        } else if (event instanceof TraceEvent.Forced forced && memberships.allowsChanges()) {
            prefixesOf(forced.member()).put(forced.atMicros(), prefixes.current(forced.member()));
        } else if (event instanceof TraceEvent.Applied applied) {
            highestApplied.merge(applied.node(), applied.proposal().slot(), Math::max);
        } else if (event instanceof TraceEvent.Restored restored) {
            highestApplied.merge(restored.node(), restored.slot(), Math::max);
        } else if (event instanceof TraceEvent.Paused paused) {
            pausedUntilMicros.merge(paused.node(), paused.untilMicros(), Math::max);
        } else if (event instanceof TraceEvent.ChangeRequested request && request.forced()) {
            forcedChanges.add(request);
        } else if (event instanceof TraceEvent.RunBegan began) {
            allowedLagMicros = 2_000 * began.electionTimeoutMaxMillis();
        }
        return null;
    }

    private NavigableMap<Long, Long> prefixesOf(MemberId member) {
        return prefixesByTime.computeIfAbsent(member, each -> new TreeMap<>());
    }

    private @Nullable String check(Proposal proposal) {
        Command command = MembershipCommands.find(proposal.value());
        if (command == null || command.kind() != Command.Kind.MEMBERSHIP) {
            return null;
        }
        Membership next = MembershipCommands.membershipOf(command);
        lowestSlotByVersion.merge(next.version(), proposal.slot(), Math::min);
        Membership before = memberships.forVersion(next.version() - 1);
        // Check only the first proposal of a membership. A later leader has no choice: it must propose again any value
        // that it finds during its election (phase 1).
        if (!proposedMemberships.add(next)
                || before == null
                || forcedChanges.stream().anyMatch(change -> change.isMetBy(next))) {
            return null;
        }
        long prefixMin = requiredPrefix(proposal);
        for (MemberId voter : next.voters()) {
            if (!before.isVoter(voter) && prefixes.highest(voter) < prefixMin) {
                return "version " + next.version() + " gives a vote to " + voter + ", which stored the slots up to "
                        + prefixes.highest(voter) + " and needs those up to " + prefixMin;
            }
            long applied = highestApplied.getOrDefault(voter.node(), 0L);
            if (!before.isVoter(voter) && applied < lowestSlotByVersion.getOrDefault(before.version(), 0L)) {
                return "version " + next.version() + " gives a vote to " + voter + ", which applied the slots up to "
                        + applied + " and has not reached version " + before.version();
            }
        }
        VoterSet caughtUp = ObservedMemberships.votersWhere(next, voter -> prefixes.highest(voter) >= prefixMin);
        return ObservedMemberships.haveSameVoters(before, next) || next.isPhase2Quorum(caughtUp)
                ? null
                : "version " + next.version() + " needs a lagging voter: only " + caughtUp.size() + " of "
                        + next.voters() + " stored the slots up to " + prefixMin + ", with " + next.quorums();
    }

    private long requiredPrefix(Proposal proposal) {
        MemberId leader = proposal.ballot().owner();
        long sinceMicros =
                Objects.requireNonNullElse(firstProposalMicros.get(proposal.slot() - 1), 0L) - allowedLagMicros;
        Map.Entry<Long, Long> leaderPrefix = prefixesOf(leader).floorEntry(sinceMicros);
        return leaderPrefix == null || pausedUntilMicros.getOrDefault(leader.node(), 0L) > sinceMicros
                ? 0
                : leaderPrefix.getValue();
    }
}

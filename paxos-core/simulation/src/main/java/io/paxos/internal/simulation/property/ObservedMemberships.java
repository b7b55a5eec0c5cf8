// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.MemberId;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Remembers the memberships that the {@link QuorumObserver} has reported, for a property that needs them by slot. */
final class ObservedMemberships {

    /** Each {@link MembershipHistory} so far, by the log slot of the command that created it. */
    private final TreeMap<Long, MembershipHistory> histories = new TreeMap<>();

    private final TreeMap<Long, Membership> byFirstSlot = new TreeMap<>();

    /** Returns the given event kinds, plus those that {@link #observe} needs. */
    static Set<TraceEvent.Kind> requiredKindsPlus(TraceEvent.Kind... others) {
        Set<TraceEvent.Kind> kinds = EnumSet.of(TraceEvent.Kind.RUN_BEGAN, others);
        kinds.add(TraceEvent.Kind.MEMBERSHIP_CHANGED);
        return kinds;
    }

    void observe(TraceEvent event) {
        if (event instanceof TraceEvent.RunBegan began) {
            add(MembershipHistory.founded(began.membership()));
        } else if (event instanceof TraceEvent.MembershipChanged changed) {
            add(changed.history());
        }
    }

    private void add(MembershipHistory history) {
        histories.put(history.lastChangeSlot(), history);
        byFirstSlot.put(history.effectiveFrom(), history.current());
    }

    boolean hasBegun() {
        return !histories.isEmpty();
    }

    /** Returns whether a command in the log has enabled membership changes. Until then the members are fixed. */
    boolean allowsChanges() {
        return histories.size() > 1;
    }

    MembershipHistory latest() {
        return asOf(Long.MAX_VALUE);
    }

    /** Returns the membership history that results from the log up to and including {@code slot}. */
    MembershipHistory asOf(long slot) {
        return Objects.requireNonNull(histories.floorEntry(slot)).getValue();
    }

    Membership forSlot(long slot) {
        return Objects.requireNonNull(byFirstSlot.floorEntry(slot)).getValue();
    }

    /** Returns the first slot after {@code slot} with other voters or quorums, or {@code Long.MAX_VALUE}. */
    long firstSlotOfOtherVoters(long slot) {
        Membership start = forSlot(slot);
        for (Map.Entry<Long, Membership> later :
                byFirstSlot.tailMap(slot, false).entrySet()) {
            if (!haveSameVoters(start, later.getValue())) {
                return later.getKey();
            }
        }
        return Long.MAX_VALUE;
    }

    /** Compares voters and quorums without {@link Membership#votesLike}, so that the checks do not share its bugs. */
    static boolean haveSameVoters(Membership one, Membership other) {
        return one.voters().equals(other.voters()) && one.quorums().equals(other.quorums());
    }

    @Nullable
    Membership forVersion(long version) {
        return byFirstSlot.values().stream()
                .filter(membership -> membership.version() == version)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether the member is a voter for any slot after {@code slot}. */
    boolean isVoterAfter(long slot, MemberId member) {
        return forSlot(slot + 1).isVoter(member)
                || byFirstSlot.tailMap(slot + 1).values().stream().anyMatch(membership -> membership.isVoter(member));
    }

    static VoterSet votersWhere(Membership membership, Predicate<MemberId> condition) {
        return membership.votersAmong(
                membership.voters().stream().filter(condition).toList());
    }

    /** Checks the records in order, and returns the first violation, or null. */
    static @Nullable String firstViolation(
            TraceEvent.Forced forced, BiFunction<MemberId, DurableRecord, @Nullable String> check) {
        for (DurableRecord record : forced.records()) {
            String violation = check.apply(forced.member(), record);
            if (violation != null) {
                return violation;
            }
        }
        return null;
    }
}

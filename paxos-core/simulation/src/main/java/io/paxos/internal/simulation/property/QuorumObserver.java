// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.MemberId;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Derives chosen (committed) values from durable votes, independently of the nodes' own conclusions. A value is chosen
 * when a phase-2 quorum has voted for it at one ballot (Paxos Made Simple, section 2.2). The observer reports each pair
 * of slot and ballot once.
 *
 * <p>A vote counts when its force (fsync) completes, or when recovery finds it on the disk. The vote must come from a
 * voter of the membership that applies to the slot. {@link OneMembershipPerSlot} checks that no vote is cast before
 * that membership is known.
 */
public final class QuorumObserver {

    private final Consumer<TraceEvent> sink;
    private final DenseLongMap<TreeMap<Ballot, VoterSet>> votes = new DenseLongMap<>();
    private final DenseLongMap<Value> chosen = new DenseLongMap<>();
    private final ObservedMemberships memberships = new ObservedMemberships();

    /** Every slot up to here is chosen. */
    private long prefix;

    /** Creates an observer that passes {@link TraceEvent.Chosen} and {@link TraceEvent.MembershipChanged} to a sink. */
    public QuorumObserver(Consumer<TraceEvent> sink) {
        this.sink = sink;
    }

    /** Counts the votes in an event. */
    public void observe(TraceEvent event) {
        if (event instanceof TraceEvent.Forced forced) {
            for (DurableRecord record : forced.records()) {
                if (record instanceof DurableRecord.Accepted accepted) {
                    vote(forced.atMicros(), forced.member(), accepted.proposal());
                }
            }
        } else if (event instanceof TraceEvent.Started started) {
            prefix = StoredPrefixes.chosenAfter(started, prefix);
            for (Proposal found : started.remembered().votes()) {
                vote(started.atMicros(), started.member(), found);
            }
        } else if (event instanceof TraceEvent.RunBegan) {
            memberships.observe(event);
        }
    }

    /** Returns the membership history after the chosen slots up to {@code slot}. The run must have begun. */
    public MembershipHistory historyAsOf(long slot) {
        return memberships.asOf(slot);
    }

    private void vote(long atMicros, MemberId member, Proposal vote) {
        Membership voters = memberships.hasBegun() ? memberships.forSlot(vote.slot()) : null;
        if (voters == null || !voters.isVoter(member)) {
            return;
        }
        TreeMap<Ballot, VoterSet> byBallot = votes.getOrCreate(vote.slot(), TreeMap::new);
        VoterSet before = byBallot.getOrDefault(vote.ballot(), VoterSet.EMPTY);
        VoterSet after = voters.add(before, member);
        byBallot.put(vote.ballot(), after);
        if (voters.isPhase2Quorum(after) && !voters.isPhase2Quorum(before)) {
            sink.accept(new TraceEvent.Chosen(atMicros, vote));
            chosen.putIfAbsent(vote.slot(), vote.value());
            advancePrefix(atMicros);
        }
    }

    private void advancePrefix(long atMicros) {
        for (Value value = chosen.get(prefix + 1); value != null; value = chosen.get(prefix + 1)) {
            prefix++;
            Command command = MembershipCommands.find(value);
            MembershipHistory next = command == null ? null : effectOf(command, prefix, memberships.latest());
            if (next != null) {
                TraceEvent changed = new TraceEvent.MembershipChanged(atMicros, next);
                memberships.observe(changed);
                sink.accept(changed);
            }
        }
    }

    /**
     * Returns the membership history after the command, or null if the command has no effect. This repeats the rules of
     * {@link MembershipHistory#after} on purpose: an observer that called that method would share its bugs.
     */
    private static @Nullable MembershipHistory effectOf(Command command, long slot, MembershipHistory before) {
        int level = before.featureLevel();
        Membership current = before.current();
        boolean inProgress = before.previous() != null;
        if (command.kind() == Command.Kind.FEATURE_LEVEL) {
            return MembershipCommands.levelOf(command) == level + 1
                    ? new MembershipHistory(level + 1, slot, current, before.effectiveFrom(), before.previous())
                    : null;
        }
        if (command.kind() == Command.Kind.MEMBERSHIP_COMPLETE) {
            return inProgress
                            && MembershipCommands.versionOf(command) == current.version()
                            && slot >= before.effectiveFrom()
                    ? new MembershipHistory(level, slot, current, before.effectiveFrom(), null)
                    : null;
        }
        Membership next = MembershipCommands.membershipOf(command);
        if (level == 0 || inProgress || next.version() != current.version() + 1 || next.alpha() != current.alpha()) {
            return null;
        }
        return next.voters().equals(current.voters()) && next.quorums().equals(current.quorums())
                ? new MembershipHistory(level, slot, next, slot + 1, null)
                : new MembershipHistory(level, slot, next, slot + current.alpha(), current);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node's durable state never moves backwards, even across a crash (Paxos Made Simple, section 2.5). This
 * covers its promise, its votes, its known chosen slot (commit index) and its floor (last trimmed slot).
 *
 * <p>A node may have reported any durable record to others. It must therefore recover that record, or mark its slot as
 * unknown if disk damage destroyed it. A directory that was restored from a backup is exempt.
 */
public final class NothingGoesBack implements Property {

    private static final class ExpectedState {
        private Ballot promised = Ballot.NONE;
        private long knownChosen;
        private long floor;
        private long boot;
        private final TreeMap<Long, Ballot> votes = new TreeMap<>();
    }

    /** Nodes whose forced data was corrupted. */
    private final TreeSet<NodeId> damagedNodes = new TreeSet<>();

    private final TreeMap<MemberId, ExpectedState> expectedStates = new TreeMap<>();

    /** Creates the property for one run. */
    public NothingGoesBack() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.FORCED, TraceEvent.Kind.STARTED, TraceEvent.Kind.DISK_FAULT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.Forced forced) {
            ExpectedState expected = expectedStates.computeIfAbsent(forced.member(), member -> new ExpectedState());
            String violation =
                    ObservedMemberships.firstViolation(forced, (member, each) -> checkRecord(expected, each));
            return violation == null ? null : forced.member() + " " + violation;
        } else if (event instanceof TraceEvent.DiskFault fault) {
            if (fault.harm() == TraceEvent.Harm.BIT_FLIPPED || fault.harm() == TraceEvent.Harm.SECTOR_LOST) {
                damagedNodes.add(fault.node());
            } else if (fault.harm() == TraceEvent.Harm.ROLLED_BACK) {
                expectedStates.keySet().removeIf(member -> member.node().equals(fault.node()));
            }
        } else if (event instanceof TraceEvent.Started started) {
            ExpectedState expected = expectedStates.computeIfAbsent(started.member(), member -> new ExpectedState());
            String violation = checkRecovery(
                    expected, started, damagedNodes.contains(started.member().node()));
            return violation == null ? null : started.member() + " " + violation;
        }
        return null;
    }

    private static @Nullable String checkRecord(ExpectedState expected, DurableRecord record) {
        if (record instanceof DurableRecord.Promised promise) {
            if (expected.promised.isAbove(promise.ballot())) {
                return "promises " + promise.ballot() + " after " + expected.promised;
            }
            expected.promised = promise.ballot();
        } else if (record instanceof DurableRecord.Accepted accepted) {
            Proposal vote = accepted.proposal();
            if (expected.promised.isAbove(vote.ballot())) {
                return "votes at " + vote.ballot() + " in slot " + vote.slot() + " after it promised "
                        + expected.promised;
            }
            expected.promised = vote.ballot();
            expected.votes.put(vote.slot(), vote.ballot());
        } else if (record instanceof DurableRecord.KnownChosen mark) {
            if (mark.slot() < expected.knownChosen) {
                return "knows slots up to " + mark.slot() + " chosen after " + expected.knownChosen;
            }
            expected.knownChosen = mark.slot();
        } else if (record instanceof DurableRecord.Trimmed trim) {
            if (trim.floor() < expected.floor) {
                return "lowers its floor from " + expected.floor + " to " + trim.floor();
            }
            expected.floor = trim.floor();
        }
        return null;
    }

    private static @Nullable String checkRecovery(ExpectedState expected, TraceEvent.Started started, boolean damaged) {
        DurableState recovered = started.remembered();
        if (expected.promised.isAbove(recovered.promised())) {
            return "starts with promise " + recovered.promised() + " and had promised " + expected.promised;
        }
        if (!accountsForSlotsUpTo(Math.max(expected.knownChosen, expected.floor), recovered, damaged)
                || (recovered.floor() < expected.floor && !damaged)
                || recovered.boot() <= expected.boot) {
            return "starts boot " + recovered.boot() + " with slots up to " + recovered.knownChosen()
                    + " known chosen and floor " + recovered.floor() + "; it had boot " + expected.boot + ", "
                    + expected.knownChosen + " and " + expected.floor;
        }
        TreeMap<Long, Ballot> votes = new TreeMap<>();
        for (Proposal vote : recovered.votes()) {
            votes.put(vote.slot(), vote.ballot());
        }
        for (Proposal chosen : recovered.chosen()) { // a chosen value also counts, as damage may erase the vote
            votes.merge(chosen.slot(), chosen.ballot(), Ballot::max);
        }
        for (var expectedVote :
                expected.votes.tailMap(recovered.knownChosen(), false).entrySet()) {
            Ballot recoveredBallot = votes.getOrDefault(expectedVote.getKey(), Ballot.NONE);
            if (!isUnknown(expectedVote.getKey(), recovered)
                    && expectedVote.getValue().isAbove(recoveredBallot)) {
                return "starts with vote " + recoveredBallot + " in slot " + expectedVote.getKey()
                        + " and had voted at " + expectedVote.getValue();
            }
        }
        expected.promised = recovered.promised();
        expected.knownChosen = recovered.knownChosen();
        expected.floor = recovered.floor();
        expected.boot = recovered.boot();
        expected.votes.putAll(votes);
        return null;
    }

    private static boolean isUnknown(long slot, DurableState recovered) {
        return recovered.unknown().stream().anyMatch(range -> range.contains(slot));
    }

    /**
     * Returns whether recovery accounts for every slot up to {@code lastSlot}, the commit index before the restart.
     * Each such slot above the recovered commit index must be marked unknown. On a damaged disk, an intact vote or
     * chosen value suffices, because the damage may have hit only the record of the commit index.
     *
     * <p>Losing the record of the floor is harmless if the recovered commit index is at least the lost floor. The
     * trimmed slots then count as committed, and the node never reports a committed slot as empty.
     */
    private static boolean accountsForSlotsUpTo(long lastSlot, DurableState recovered, boolean damaged) {
        TreeSet<Long> intactSlots = new TreeSet<>();
        if (damaged) {
            recovered.votes().forEach(vote -> intactSlots.add(vote.slot()));
            recovered.chosen().forEach(chosen -> intactSlots.add(chosen.slot()));
        }
        return LongStream.rangeClosed(recovered.knownChosen() + 1, lastSlot)
                .allMatch(slot -> isUnknown(slot, recovered) || intactSlots.contains(slot));
    }
}

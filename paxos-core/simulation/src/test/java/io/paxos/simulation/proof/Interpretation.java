// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Value;
import io.paxos.internal.model.VoterSet;
import io.paxos.model.MemberId;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/** Gives the model's sorts and fixed symbols their meaning in the library's types. */
final class Interpretation {

    private Interpretation() {}

    /** A run of memberships with the same voters and quorums. Its first membership identifies it. */
    record Epoch(Membership first) {

        /** Checks the axiom {@code overlap} for every division of the voters. */
        Epoch {
            VoterSet all = VoterSet.all(first.voters().size());
            for (long bits = 0; bits <= all.bits(); bits++) {
                VoterSet some = new VoterSet(bits);
                if (first.isPhase1Quorum(some) && first.isPhase2Quorum(all.without(some))) {
                    throw new ModelViolation("overlap", first);
                }
            }
        }

        boolean isPhase1Quorum(List<Page> pages) {
            VoterSet senders = VoterSet.EMPTY;
            for (Page page : pages) {
                senders = first.add(senders, page.sender);
            }
            return first.isPhase1Quorum(senders);
        }

        boolean isPhase2Quorum(Collection<MemberId> members) {
            return first.isPhase2Quorum(first.votersAmong(members));
        }
    }

    /** The votes of a page or a disk, and the slots about which it states no vote. */
    static class Votes {
        final Map<Long, Ballot> ballots = new HashMap<>();
        final Map<Long, Value> values = new HashMap<>();
        private final Set<Long> chosenSlots = new HashSet<>();
        private final List<SlotRange> unknown;

        Votes(List<Proposal> votes, List<Proposal> chosen, List<SlotRange> unknown) {
            this.unknown = unknown;
            chosen.forEach(each -> chosenSlots.add(each.slot()));
            for (Proposal vote : votes) {
                ballots.put(vote.slot(), vote.ballot());
                values.put(vote.slot(), vote.value());
            }
        }

        Ballot ballotIn(long slot) {
            return ballots.getOrDefault(slot, Ballot.NONE);
        }

        boolean omits(long slot) {
            return chosenSlots.contains(slot)
                    || (!unknown.isEmpty() && unknown.stream().anyMatch(range -> range.contains(slot)));
        }
    }

    record Disk(Ballot promise, long prefix, Votes votes) {
        static final Disk BLANK = new Disk(Ballot.NONE, 0, new Votes(List.of(), List.of(), List.of()));

        static Disk of(DurableState state) {
            return new Disk(
                    state.promised(), state.knownChosen(), new Votes(state.votes(), state.chosen(), state.unknown()));
        }

        @Override
        public String toString() {
            return "promise " + promise + ", prefix " + prefix + ", votes " + votes.ballots;
        }
    }

    static final class Page extends Votes {
        final MemberId sender;
        final Message.Promise message;

        Page(MemberId sender, Message.Promise message) {
            super(message.votes(), message.chosen(), message.unknown());
            this.sender = sender;
            this.message = message;
        }

        long firstSlot() {
            return Math.max(message.covered().first(), Math.max(message.knownChosen(), message.floor()) + 1);
        }

        boolean covers(long slot) {
            return slot >= firstSlot() && slot <= message.covered().last() && !omits(slot);
        }

        @Override
        public String toString() {
            return sender + ": " + message;
        }
    }

    /** A last page covers unboundedly many slots. The iteration ends with the last one that was ever proposed. */
    private static final class CoveredSlots extends AbstractCollection<Long> {
        private final Page page;
        private final long highestProposed;

        CoveredSlots(Page page, long highestProposed) {
            this.page = page;
            this.highestProposed = highestProposed;
        }

        private LongStream slots() {
            long last = Math.min(highestProposed, page.message.covered().last());
            return LongStream.rangeClosed(page.firstSlot(), last).filter(page::covers);
        }

        @Override
        public boolean contains(Object slot) {
            return page.covers((Long) slot);
        }

        @Override
        public Iterator<Long> iterator() {
            return slots().iterator();
        }

        @Override
        public int size() {
            return (int) slots().count();
        }
    }

    static FiniteState newState(Epoch founding, LongSupplier highestProposed) {
        int alpha = founding.first.alpha();
        Map<String, Object> fixed = new HashMap<>(Map.of(
                "blank", Disk.BLANK, "zero", 0L, "none", Ballot.NONE, "nothing", "no value", "founding", founding));
        fixed.put(
                "owns",
                binary((MemberId member, Ballot ballot) -> ballot.owner().equals(member)));
        fixed.put("next", binary((Long slot, Long later) -> later == slot + 1));
        fixed.put("withinAlpha", binary((Long slot, Long later) -> later <= slot + alpha));
        fixed.put("counts", Function.identity());
        fixed.put("contains", Function.identity());
        fixed.put("phase1", binary((List<Page> tally, Epoch epoch) -> epoch.isPhase1Quorum(tally)));
        fixed.put("phase2", binary((Collection<MemberId> quorum, Epoch epoch) -> epoch.isPhase2Quorum(quorum)));
        fixed.put("sender", unary((Page page) -> page.sender));
        fixed.put("pageBallot", unary((Page page) -> page.message.ballot()));
        fixed.put("covers", unary((Page page) -> new CoveredSlots(page, highestProposed.getAsLong())));
        fixed.put("listed", unary((Votes page) -> page.ballots));
        fixed.put("listedValue", unary((Votes page) -> page.values));
        fixed.put("diskPromise", unary(Disk::promise));
        fixed.put("diskPrefix", unary(Disk::prefix));
        fixed.put("diskVote", unary((Disk disk) -> disk.votes.ballots));
        fixed.put("diskValue", unary((Disk disk) -> disk.votes.values));
        fixed.put("lost", binary((Disk disk, Long slot) -> disk.votes.omits(slot)));
        fixed.put("includes", unary((ReadSteps.Round round) -> round.requests));
        return new FiniteState(Specification.PROTOCOL, fixed);
    }

    private static <A> Function<A, Object> unary(Function<A, Object> function) {
        return function;
    }

    private static <A, B> Function<A, Function<B, Object>> binary(BiFunction<A, B, Object> function) {
        return first -> second -> function.apply(first, second);
    }
}

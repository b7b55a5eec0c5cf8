// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Effects.Envelope;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.MemberId;
import io.paxos.simulation.explore.ReplicaFact.Learnt;
import io.paxos.simulation.explore.ReplicaFact.Prepared;
import io.paxos.simulation.explore.ReplicaFact.Proposed;
import io.paxos.simulation.explore.ReplicaProperties.Named;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules for proposals while the voters change. They derive the voters of a slot from the learned values, which
 * {@link ReplicaProperties} checks. With α = 1, a proposer has learned every slot that determines these voters.
 */
final class ChangeProperties {

    /** A proposed completion, which needs a phase-2 quorum of the voters to store all slots up to the last old one. */
    private record Completion(Proposal proposal, Membership voters, long lastOldSlot) {}

    /** The results that depend only on the facts. A text is null if its rule holds. */
    private record Findings(
            @Nullable String outOfScope, @Nullable String inChosenSlot, List<Completion> completions) {}

    private final IdentityHashMap<Collection<ReplicaFact>, Findings> findings = new IdentityHashMap<>();
    private final Membership first;
    private final List<MemberId> members;

    private ChangeProperties(Membership first, List<MemberId> members) {
        this.first = first;
        this.members = members;
    }

    static List<Property<ReplicaNode, ReplicaFact>> all(Membership first, List<MemberId> members) {
        ChangeProperties rules = new ChangeProperties(first, members);
        return List.of(
                new Named(
                        "no proposal in a slot known as chosen",
                        (nodes, facts) -> rules.of(facts).inChosenSlot()),
                new Named(
                        "a ballot ends when other voters govern",
                        (nodes, facts) -> rules.of(facts).outOfScope()),
                new Named("a completion waits until the old slots are stored", rules::earlyCompletion),
                new Named("a witness is no copy of the state", rules::completionWithFewCopies));
    }

    /** Returns the ballot that a step started, and the proposals that it made. */
    static List<ReplicaFact> factsOf(MemberId self, ReplicaStatus before, ReplicaStatus after, Effects effects) {
        List<ReplicaFact> facts = new ArrayList<>();
        if (after.promised().isAbove(before.promised())
                && after.promised().owner().equals(self)) {
            facts.add(new Prepared(after.promised(), after.knownChosen() + 1));
        }
        for (Envelope envelope : effects.sendNow()) {
            if (envelope.message() instanceof Accept accept) {
                facts.add(proposed(accept.proposal(), after));
            }
        }
        for (DurableRecord write : effects.writes()) { // a sole voter sends no accept
            if (write instanceof DurableRecord.Accepted vote
                    && vote.proposal().ballot().owner().equals(self)) {
                facts.add(proposed(vote.proposal(), after));
            }
        }
        return facts;
    }

    private static Proposed proposed(Proposal proposal, ReplicaStatus proposer) {
        return new Proposed(proposal, proposal.slot() <= proposer.knownChosen());
    }

    private Findings of(Collection<ReplicaFact> facts) {
        return findings.computeIfAbsent(facts, this::inspect);
    }

    private Findings inspect(Collection<ReplicaFact> facts) {
        TreeMap<Long, Value> log = new TreeMap<>();
        TreeMap<Ballot, Long> firstSlots = new TreeMap<>();
        List<Proposed> proposals = new ArrayList<>();
        for (ReplicaFact fact : facts) {
            if (fact instanceof Learnt learnt) {
                log.put(learnt.slot(), learnt.value());
            } else if (fact instanceof Prepared prepared) {
                firstSlots.put(prepared.ballot(), prepared.firstSlot());
            } else if (fact instanceof Proposed proposed) {
                proposals.add(proposed);
            }
        }
        String outOfScope = null;
        String inChosenSlot = null;
        List<Completion> completions = new ArrayList<>();
        for (Proposed each : proposals) {
            Proposal proposal = each.proposal();
            long firstSlot = firstSlots.get(proposal.ballot());
            Membership asked = votersOf(firstSlot, log);
            for (long slot = firstSlot + 1; slot <= proposal.slot(); slot++) {
                if (!votersOf(slot, log).votesLike(asked)) {
                    outOfScope =
                            proposal + " has a ballot from slot " + firstSlot + ", but other voters govern " + slot;
                }
            }
            if (each.knownChosen()) {
                inChosenSlot = proposal + " is in the known-chosen prefix of its proposer";
            }
            Command command = MembershipCommands.find(proposal.value());
            if (command != null && command.kind() == Command.Kind.MEMBERSHIP_COMPLETE) {
                completions.add(completionOf(proposal, log));
            }
        }
        return new Findings(outOfScope, inChosenSlot, completions);
    }

    private Completion completionOf(Proposal proposal, NavigableMap<Long, Value> log) {
        Membership voters = votersOf(proposal.slot(), log);
        long lastOldSlot = proposal.slot();
        while (lastOldSlot > 0 && votersOf(lastOldSlot, log).equals(voters)) {
            lastOldSlot--;
        }
        return new Completion(proposal, voters, lastOldSlot);
    }

    private Membership votersOf(long slot, NavigableMap<Long, Value> log) {
        return ReplicaProperties.membershipOf(slot, first, log);
    }

    /** A forced mark never falls, so an early completion shows in the first state that has its proposal. */
    private @Nullable String earlyCompletion(List<ReplicaNode> nodes, Collection<ReplicaFact> facts) {
        for (Completion each : of(facts).completions()) {
            List<MemberId> storing = membersStoring(each.lastOldSlot(), nodes);
            if (!each.voters().isPhase2Quorum(each.voters().votersAmong(storing))) {
                return each.proposal() + " completes a change, but only " + storing + " store the slots up to "
                        + each.lastOldSlot();
            }
        }
        return null;
    }

    private @Nullable String completionWithFewCopies(List<ReplicaNode> nodes, Collection<ReplicaFact> facts) {
        for (Completion each : of(facts).completions()) {
            List<MemberId> full = each.voters().fullVoters();
            List<MemberId> copies = membersStoring(each.lastOldSlot(), nodes);
            copies.retainAll(full);
            if (each.voters().hasWitness() && 2 * copies.size() <= full.size()) {
                return each.proposal() + " completes a change, but only " + copies + " of " + full + " have the state";
            }
        }
        return null;
    }

    private List<MemberId> membersStoring(long slot, List<ReplicaNode> nodes) {
        List<MemberId> storing = new ArrayList<>();
        for (int member = 0; member < nodes.size(); member++) {
            if (nodes.get(member).forced.marked() >= slot) {
                storing.add(members.get(member));
            }
        }
        return storing;
    }
}

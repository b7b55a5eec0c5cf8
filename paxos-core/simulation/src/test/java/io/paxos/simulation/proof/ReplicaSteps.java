// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.MemberId;
import io.paxos.simulation.proof.Interpretation.Disk;
import io.paxos.simulation.proof.Interpretation.Epoch;
import io.paxos.simulation.proof.Interpretation.Page;
import io.paxos.simulation.proof.Interpretation.Votes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Translates the steps of one process into actions. Only messages that this process has received can justify them.
 * The model learns a value when a message allows it, and counts a quorum when the replica first relies on it.
 */
final class ReplicaSteps {

    private final Conformance run;
    private final FiniteState state;
    private final MemberId self;
    private final ReadSteps reads;
    private final Map<Ballot, Map<Long, Set<MemberId>>> receivedVotes = new HashMap<>();
    private final Set<Page> receivedPages = new LinkedHashSet<>();
    private final Map<Long, Proposal> proposals = new HashMap<>();
    private final Map<MemberId, Long> receivedPrefixes = new HashMap<>();
    private MembershipHistory history;
    private Ballot attempt = Ballot.NONE;

    ReplicaSteps(Conformance run, MemberId self, MembershipHistory history) {
        this.run = run;
        this.state = run.state;
        this.self = self;
        this.history = history;
        this.reads = new ReadSteps(run, self, this);
    }

    void onStep(Event event, Effects effects) {
        if (event instanceof Event.MessageArrived arrived) {
            onArrival(arrived.from(), arrived.message());
        } else if (event instanceof Event.SnapshotInstalled snapshot && snapshot.slot() > prefix()) {
            state.take("installSnapshot", self, snapshot.slot());
        }
        reads.onEvent(event);
        if (effects.equals(Effects.NONE)) {
            return;
        }
        for (Proposal chosen : effects.chosen()) {
            chooseIfOwn(chosen);
            run.deliver(self, chosen);
        }
        for (Notice notice : effects.notices()) {
            if (notice instanceof Notice.MembershipChanged changed) {
                history = changed.history();
            }
        }
        effects.writes().forEach(this::onWrite);
        effects.sendNow().forEach(envelope -> onOutput(envelope.message()));
        effects.sendAfterWrites().forEach(envelope -> onOutput(envelope.message()));
        effects.notices().forEach(reads::onNotice);
    }

    private void onArrival(MemberId from, Message message) {
        if (from.equals(self)) {
            run.onSent(self, message);
        }
        if (message instanceof Message.Accepted accepted) {
            for (long slot = accepted.slots().first(); slot <= accepted.slots().last(); slot++) {
                votersFor(slot, accepted.ballot()).add(from);
            }
        } else if (message instanceof Message.ChosenNotice notice) {
            for (long slot = notice.slots().first(); slot <= notice.slots().last(); slot++) {
                if (state.valueOf("vote", self, slot).equals(notice.ballot())) {
                    state.take("learnByBallot", self, slot, notice.ballot());
                }
            }
        } else if (message instanceof Message.Promise promise
                && promise.ballot().equals(attempt)) {
            receivedPages.add(run.pageOf(from, promise));
        } else if (message instanceof Message.DurableProgress progress) {
            receivedPrefixes.merge(from, progress.knownChosen(), Math::max);
        }
        for (Proposal chosen : chosenIn(message)) {
            state.take("fetch", self, from, chosen.slot(), chosen.value());
        }
    }

    private static List<Proposal> chosenIn(Message message) {
        if (message instanceof Message.Promise promise) {
            return promise.chosen();
        }
        if (message instanceof Message.CatchUpPage page) {
            return page.chosen();
        }
        return message instanceof Message.ChosenValues values ? values.chosen() : List.of();
    }

    private void onWrite(DurableRecord record) {
        if (record instanceof DurableRecord.Accepted accepted) {
            Proposal vote = accepted.proposal();
            if (vote.ballot().owner().equals(self)) {
                propose(vote);
            }
            state.take("castVote", self, vote.slot(), vote.ballot(), vote.value());
        } else if (record instanceof DurableRecord.Promised promise) {
            onPromise(promise.ballot());
        } else if (record instanceof DurableRecord.Chosen chosen) {
            chooseIfOwn(chosen.proposal());
            state.take(
                    "fetch",
                    self,
                    self,
                    chosen.proposal().slot(),
                    chosen.proposal().value());
        } else if (record instanceof DurableRecord.KnownChosen mark) {
            state.take("trim", self, mark.slot());
        } else if (record instanceof DurableRecord.Trimmed trimmed) {
            state.take("trim", self, trimmed.floor());
        }
    }

    private void onPromise(Ballot ballot) {
        if (ballot.owner().equals(self)) {
            state.take("begin", self, ballot, run.epochOf(history.forSlot(prefix() + 1)));
            attempt = ballot;
            receivedPages.clear();
        } else {
            state.take("raisePromise", self, ballot);
        }
    }

    private void onOutput(Message message) {
        switch (message) {
            case Message.Accept accept -> propose(accept.proposal());
            case Message.Promise promise -> state.take("buildPage", self, run.pageOf(self, promise));
            case Message.ChosenNotice notice -> {
                for (long slot = notice.slots().first(); slot <= notice.slots().last(); slot++) {
                    if (!state.holds("chosen", slot, notice.ballot())) {
                        choose(slot, notice.ballot(), state.valueOf("proposal", slot, notice.ballot()));
                    }
                }
            }
            default -> reads.onOutput(message);
        }
        chosenIn(message).forEach(this::chooseIfOwn);
    }

    /** Pages that arrived after the election may list higher votes. They are left out if a quorum remains. */
    private void propose(Proposal proposal) {
        long slot = proposal.slot();
        if (proposal.equals(proposals.put(slot, proposal))) {
            return; // another copy of the same message
        }
        Page source = null;
        for (Page page : receivedPages) {
            boolean allowsValue = page.covers(slot)
                    && page.values.getOrDefault(slot, proposal.value()).equals(proposal.value());
            if (allowsValue && (source == null || page.ballotIn(slot).isAbove(source.ballotIn(slot)))) {
                source = page;
            }
        }
        Votes highest = source != null ? source : Disk.BLANK.votes();
        List<Page> tally =
                state.holds("learned", self, slot, proposal.value()) ? List.of() : tally(slot, highest.ballotIn(slot));
        state.take("propose", self, slot, proposal.ballot(), proposal.value(), tally, highest);
        run.onProposed(slot);
        Command command = MembershipCommands.find(proposal.value());
        if (command != null
                && command.kind() == Command.Kind.MEMBERSHIP_COMPLETE
                && run.completedVersions.add(MembershipCommands.versionOf(command))) {
            complete(history.effectiveFrom() - 1);
        }
    }

    private void complete(long lastOldSlot) {
        if (history.voterNodes().size() == 1) {
            return; // a sole voter that stays releases no other node
        }
        List<MemberId> storing = history.current().voters().stream()
                .filter(voter -> receivedPrefixes.getOrDefault(voter, 0L) >= lastOldSlot)
                .toList();
        state.take("complete", self, lastOldSlot, lastOldSlot + 1, storing);
    }

    /** Returns a quorum of pages without a higher vote in the slot. If there is none, returns all that cover it. */
    List<Page> tally(long slot, Ballot highest) {
        List<Page> tally = new ArrayList<>();
        for (Page page : receivedPages) {
            if (page.covers(slot) && !page.ballotIn(slot).isAbove(highest)) {
                tally.add(page);
            }
        }
        return ((Epoch) state.valueOf("scope", attempt)).isPhase1Quorum(tally)
                ? tally
                : receivedPages.stream().filter(page -> page.covers(slot)).toList();
    }

    private void chooseIfOwn(Proposal chosen) {
        if (chosen.ballot().owner().equals(self) && !state.holds("learned", self, chosen.slot(), chosen.value())) {
            choose(chosen.slot(), chosen.ballot(), chosen.value());
        }
    }

    private void choose(long slot, Ballot ballot, Object value) {
        state.take("choose", self, slot, ballot, value, votersFor(slot, ballot));
    }

    private Set<MemberId> votersFor(long slot, Ballot ballot) {
        return receivedVotes
                .computeIfAbsent(ballot, key -> new HashMap<>())
                .computeIfAbsent(slot, key -> new LinkedHashSet<>());
    }

    long prefix() {
        return (Long) state.valueOf("prefix", self);
    }

    Ballot attempt() {
        return attempt;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Slots;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Feeds each property a forged run in which D replaces C in slot 2. With alpha 2, the new voters govern from slot 4.
 */
class MembershipPropertiesTest {

    private static final MemberId A = member(1);
    private static final MemberId B = member(2);
    private static final MemberId C = member(3);
    private static final MemberId D = member(4);
    private static final Membership OLD = membership(1, A, B, C);
    private static final Membership NEW = membership(2, A, B, D);
    private static final Command CHANGE = MembershipCommands.change(NEW);

    private Judges judges;
    private final QuorumObserver observer = new QuorumObserver(event -> judges.observe(event));
    private long nowMicros;

    private static MemberId member(int number) {
        return new MemberId(new NodeId(number), new Incarnation(number));
    }

    private static Membership membership(long version, MemberId... voters) {
        return new Membership(version, List.of(voters), List.of(), new QuorumSystem.Majority(), 2);
    }

    private void record(TraceEvent event) {
        judges.observe(event);
        observer.observe(event);
    }

    private void write(MemberId member, DurableRecord record) {
        record(new TraceEvent.Forced(nowMicros, member, List.of(record)));
    }

    private void send(MemberId from, Message message) {
        record(new TraceEvent.MessageSent(nowMicros, 1, from.node(), B.node(), message, 1));
    }

    private static Proposal proposal(MemberId leader, long slot, Command command) {
        return new Proposal(slot, new Ballot(1, leader), new Batch(0, 0, 1, List.of(command)).encode());
    }

    private void vote(long slot, Command command, MemberId... voters) {
        propose(proposal(A, slot, command), voters);
    }

    private void propose(Proposal proposal, MemberId... voters) {
        send(proposal.ballot().owner(), new Message.Accept(proposal));
        for (MemberId voter : voters) {
            write(voter, new DurableRecord.Accepted(proposal));
        }
    }

    private MembershipHistory history() {
        return observer.historyAsOf(Long.MAX_VALUE);
    }

    private void storeHistory(MemberId member) {
        write(member, new DurableRecord.MembershipUpdated(history()));
    }

    private void raiseLevel(Property property) {
        judges = new Judges(List.of(property));
        record(new TraceEvent.RunBegan(0, OLD, 300, new TraceEvent.Bounds(1, 1, 1, 1, 1, 1, 1)));
        List.of(A, B, C, D).forEach(member -> record(new TraceEvent.Started(0, DurableState.fresh(member))));
        List.of(A, C).forEach(member -> write(member, new DurableRecord.Promised(new Ballot(1, A), 1)));
        record(new TraceEvent.ChangeRequested(0, 1, A.node(), OLD, NEW, false));
        vote(1, MembershipCommands.featureLevel(1), A, C);
        storeHistory(A);
    }

    private void changeAndFill(Property property) {
        raiseLevel(property);
        storeHistory(B);
        vote(2, CHANGE, A, C);
        vote(3, Command.noOp(), A, C);
    }

    private void complete() {
        vote(4, MembershipCommands.complete(2), A, D);
    }

    private void answer(long change, TraceEvent.Answer answer) {
        record(new TraceEvent.ChangeAnswered(0, change, A.node(), answer, ""));
    }

    private void assertViolates(String text, Runnable step) {
        assertNull(judges.violation());
        step.run();
        assertTrue(String.valueOf(judges.violation()).contains(text), String.valueOf(judges.violation()));
    }

    @Test
    void theObserverCountsEachSlotByItsOwnVotersAndIgnoresASecondChange() {
        raiseLevel(new OneChangeAtATime());
        vote(2, CHANGE, A, D);
        assertEquals(OLD, history().current());
        vote(2, CHANGE, C);
        vote(3, MembershipCommands.change(membership(3, A)), A, C);
        vote(4, MembershipCommands.complete(2), A, C);
        assertEquals(new MembershipHistory(1, 2, NEW, 4, OLD), history());
        complete();
        assertEquals(new MembershipHistory(1, 4, NEW, 4, null), history());
    }

    @Test
    void promisesOfTheOldVotersDoNotCoverTheNewSlots() {
        changeAndFill(new PromisedByQuorum());
        assertViolates("no phase-1 quorum", this::complete);
    }

    @Test
    void aLeaderMayNotRunAheadOfTheKnownMemberships() {
        changeAndFill(new OneMembershipPerSlot());
        vote(5, Command.noOp());
        assertViolates("depends on open slot 4", () -> vote(6, Command.noOp()));
    }

    @Test
    void aLeaderMayNotProposeWithoutAVote() {
        changeAndFill(new OneMembershipPerSlot());
        assertViolates("whose voters are", () -> send(C, new Message.Accept(proposal(C, 4, Command.noOp()))));
    }

    @Test
    void theFirstChangeNeedsTheFeatureLevelOnEnoughDisks() {
        raiseLevel(new OneMembershipPerSlot());
        assertViolates("lacks the feature level", () -> vote(2, CHANGE, A, C));
    }

    @Test
    void aSecondChangeMayNotTakeEffectEarly() {
        changeAndFill(new OneChangeAtATime());
        storeHistory(A);
        MembershipHistory early = new MembershipHistory(1, 3, membership(3, A), 5, NEW);
        assertViolates("version 2 is not complete", () -> write(A, new DurableRecord.MembershipUpdated(early)));
    }

    @Test
    void aChangeMayNotSkipAVersion() {
        raiseLevel(new OneChangeAtATime());
        MembershipHistory skipping = new MembershipHistory(1, 2, membership(3, A), 4, OLD);
        assertViolates("version 1 is current", () -> write(A, new DurableRecord.MembershipUpdated(skipping)));
    }

    @Test
    void theDiskOfARemovedVoterDoesNotCountForACompletion() {
        changeAndFill(new CompletionIsTrue());
        write(A, new DurableRecord.KnownChosen(3));
        write(C, new DurableRecord.KnownChosen(3));
        write(D, new DurableRecord.KnownChosen(2));
        assertViolates("only 1 of its voters", this::complete);
    }

    @Test
    void aNewVoterMustStoreWhatTheLeaderHasLongKnown() {
        raiseLevel(new NewVotersWereCaughtUp());
        write(A, new DurableRecord.KnownChosen(1));
        nowMicros = 1_000_000;
        vote(2, Command.noOp(), A, B);
        assertViolates("needs those up to 1", () -> vote(3, CHANGE));
    }

    @Test
    void aCompletionMayNotBeProposedBeforeAQuorumStoresTheOldSlots() {
        changeAndFill(new CompletionIsTrue());
        write(A, new DurableRecord.KnownChosen(3));
        write(D, new DurableRecord.KnownChosen(2));
        assertViolates("only 1 of its voters", () -> vote(4, MembershipCommands.complete(2)));
    }

    @Test
    void aChangeMayNotNeedALaggingVoter() {
        raiseLevel(new NewVotersWereCaughtUp());
        write(A, new DurableRecord.KnownChosen(1));
        write(C, new DurableRecord.KnownChosen(1));
        nowMicros = 1_000_000;
        vote(2, Command.noOp(), A, C);
        vote(3, MembershipCommands.change(membership(2, A, C)));
        assertViolates("needs a lagging voter", () -> vote(3, MembershipCommands.change(membership(2, A, B))));
    }

    @Test
    void aBallotStaysInvalidAfterItsVotersHaveReturned() {
        changeAndFill(new ProposalsStayInScope());
        propose(proposal(B, 4, MembershipCommands.complete(2)), B, D);
        propose(proposal(B, 5, MembershipCommands.change(membership(3, A, B, C))), B, D);
        propose(proposal(B, 6, Command.noOp()), B, D);
        propose(proposal(C, 7, Command.noOp()), B, C);
        assertViolates("others took over in slot 4", () -> vote(8, Command.noOp()));
    }

    @Test
    void aNodeThatStartsWithACompletedChangeMayProposeOnlyInSlotsOfTheNewVoters() {
        changeAndFill(new ProposalsStayInScope());
        propose(proposal(B, 4, MembershipCommands.complete(2)), B, D);
        var remembered = new DurableState(
                D, 2, null, false, Ballot.NONE, 0, 0, 0, 0, List.of(), List.of(), List.of(), false, history());
        record(new TraceEvent.Started(0, remembered));
        send(D, new Message.Prepare(new Ballot(1, D), 1, 1));
        propose(proposal(D, 5, Command.noOp()));
        assertViolates("proposes slot 3", () -> propose(proposal(D, 3, Command.noOp())));
    }

    @Test
    void aPrepareThatAsksForNoVotesLeavesTheScopeToTheFirstProposal() {
        changeAndFill(new ProposalsStayInScope());
        send(D, new Message.Prepare(new Ballot(1, D), 1, Slots.MAX));
        propose(proposal(D, 3, Command.noOp()));
        assertViolates("asked the voters of slot 3", () -> propose(proposal(D, 4, Command.noOp())));
    }

    @Test
    void aLeaderMayNotProposeInASlotThatItKnowsAsChosen() {
        raiseLevel(new ProposalsStayInScope());
        write(A, new DurableRecord.KnownChosen(1));
        vote(2, Command.noOp(), A, C);
        write(A, new DurableRecord.KnownChosen(2));
        assertViolates("knows all slots up to 2", () -> vote(2, Command.noOp()));
    }

    @Test
    void aRemovedVoterMayPromiseOnlyUntilItKnowsTheCompletion() {
        changeAndFill(new RemovedMembersAreSilent());
        storeHistory(C);
        complete();
        write(C, new DurableRecord.Promised(new Ballot(2, A), 1));
        storeHistory(C);
        assertViolates("has no vote in version 2", () -> write(C, new DurableRecord.Promised(new Ballot(3, A), 1)));
    }

    @Test
    void aRemovedVoterGetsNoPromise() {
        changeAndFill(new RemovedMembersAreSilent());
        complete();
        storeHistory(A);
        assertViolates("has no vote in version 2", () -> write(A, new DurableRecord.Promised(new Ballot(3, C), 1)));
    }

    @Test
    void aChangeIsNotDoneBeforeItIsComplete() {
        changeAndFill(new ChangeAnswersAreTrue());
        assertViolates("is not complete", () -> answer(1, TraceEvent.Answer.DONE));
    }

    @Test
    void twoChangesOfOneVersionAreNotBothDone() {
        changeAndFill(new ChangeAnswersAreTrue());
        record(new TraceEvent.ChangeRequested(0, 2, B.node(), OLD, membership(2, A, B), false));
        complete();
        answer(1, TraceEvent.Answer.DONE);
        assertViolates("is not its result", () -> answer(2, TraceEvent.Answer.DONE));
    }

    @Test
    void aRefusedChangeMayNotTakeEffectLater() {
        raiseLevel(new ChangeAnswersAreTrue());
        answer(1, TraceEvent.Answer.REFUSED);
        assertViolates("was refused", () -> vote(2, CHANGE, A, B));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static io.paxos.internal.group.exchange.ScriptedGroup.commands;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.exchange.ExchangeCommand.Advance;
import io.paxos.internal.group.exchange.ExchangeCommand.Answer;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Pause;
import io.paxos.internal.group.exchange.ExchangeCommand.Replies;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Seniority;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tables of group 2 in version 2. Group 1 sends requests, and higher groups get them. */
final class WaitingPartsTest {

    private static final Sender LOWER = new Sender(1, 0);

    private final ScriptedGroup group = new ScriptedGroup();

    WaitingPartsTest() {
        group.tables.upgrade();
    }

    private Position submit(Seniority seniority, List<Integer> others, String... own) {
        List<Part> parts = new ArrayList<>(List.of(new Part(2, commands(own))));
        others.forEach(other -> parts.add(new Part(other, commands("9 other"))));
        assertEquals(Status.PENDING, statusOf(new Submission(parts, seniority, true)));
        return new Position(group.slot, 0);
    }

    private Status statusOf(Submission submission) {
        return TransactionReply.decode(group.log(submission)).status();
    }

    private Position transfer(String... own) {
        return submit(null, List.of(3), own);
    }

    private void answer(int from, Position id, Step step, Status status) {
        group.log(new Replies(from, List.of(new Answer(id, step, TransactionReply.of(status)))));
    }

    private void commit(Position id) {
        answer(3, id, Step.DECIDE, Status.COMMITTED);
        group.log(due(ExchangeCommand.OWN_GROUP));
    }

    private Requests due(int target) {
        return group.tables.coordinator().dueRequests(new Sender(2, 0), target, (id, step) -> false, 1 << 20);
    }

    private List<Step> dueSteps(int target) {
        return Stream.ofNullable(due(target))
                .flatMap(all -> all.requests().stream())
                .map(Request::step)
                .toList();
    }

    private Status request(int id, Step step, String... part) {
        return request(LOWER, 1, id, step, part);
    }

    private Status request(Sender from, int oldestOpen, int id, Step step, String... part) {
        var request = new Request(new Position(id, 0), step, commands(part), null, null);
        byte[] replies = group.log(new Requests(from, new Position(oldestOpen, 0), List.of(request)));
        return ExchangeCodec.decodeReplies(replies).get(0).status();
    }

    private List<Position> lockOwners() {
        return group.tables.locks().all().stream()
                .map(lock -> lock.owner().position())
                .toList();
    }

    private Status outcomeOf(Position id) {
        TransactionReply outcome = group.tables.coordinator().outcomeOf(id);
        return outcome == null ? Status.PENDING : outcome.status();
    }

    private void advanceTo(long timeMillis) {
        group.timeMillis = timeMillis;
        group.log(new Advance());
    }

    @Test
    void theSlotThatUnlocksAlsoLocksForTheNextWaiterThatPassesItsCheck() {
        Position first = transfer("1 a");
        Position refused = transfer("1 bad");
        Position third = transfer("1 c");
        transfer("1 d");
        assertEquals(List.of(Step.DECIDE), dueSteps(3));

        commit(first);

        assertEquals(List.of(third), lockOwners());
        assertEquals(Status.REFUSED, outcomeOf(refused));
        assertEquals(List.of(Step.DECIDE), dueSteps(3));
        assertEquals(List.of("1 a"), group.applied);
    }

    @Test
    void noPartTakesALockBeforeAnEarlierWaiter() {
        Position first = transfer("1 a");
        Position both = transfer("1 b", "2 b");
        transfer("2 c");
        assertEquals(Status.QUEUED, request(5, Step.LOCK, "2 d"));
        assertEquals(Status.CONFLICT, request(6, Step.PREPARE, "2 e"));
        Position other = transfer("3 f");
        assertEquals(List.of(first, other), lockOwners());

        commit(first);

        assertEquals(List.of(both, other), lockOwners());
    }

    @Test
    void repeatedTransactionsQueueByTheirFirstAttempts() {
        Position first = transfer("1 a");
        Position young = transfer("1 b");
        Position older = submit(new Seniority(1, 2_100), List.of(3), "1 c");
        Position oldest = submit(new Seniority(2, 2_200), List.of(3), "1 d");
        Position old = submit(new Seniority(3, 2_000), List.of(3), "1 e");

        for (Position next : List.of(first, oldest, older, old, young)) {
            assertEquals(List.of(next), lockOwners());
            commit(next);
        }
    }

    @Test
    void aDecidingPartOfOtherHashSlotsDoesNotKeepARepeatedTransactionAtTheEnd() {
        Position first = transfer("1 a");
        Position unrelated = transfer("2 a");
        transfer("1 young");
        assertEquals(Status.QUEUED, request(5, Step.DECIDE, "2 b", "3 b"));
        Position old = submit(new Seniority(1, 2_000), List.of(3), "1 old");

        commit(first);

        assertEquals(List.of(unrelated, old), lockOwners());
    }

    @Test
    void aWaiterForTheWholeGroupKeepsAllLaterLocksAway() {
        Position first = transfer("1 a");
        Position whole = transfer(ScriptedGroup.KEYLESS);
        transfer("2 b");

        commit(first);

        assertEquals(List.of(whole), lockOwners());
    }

    @Test
    void aDecidingPartRunsBetweenTwoLocks() {
        Position first = transfer("1 a");
        Position second = transfer("1 b");
        assertEquals(Status.QUEUED, request(5, Step.DECIDE, "1 c"));
        commit(first);
        assertEquals(List.of(), lockOwners());

        assertEquals(Status.COMMITTED, request(5, Step.DECIDE, "1 c"));

        assertEquals(List.of("1 a", "1 c"), group.applied);
        assertEquals(List.of(second), lockOwners());
    }

    @Test
    void aTransactionOfOneGroupWaitsInTheQueue() {
        Position first = transfer("1 a");
        Position alone = submit(null, List.of(), "1 b");

        commit(first);
        group.log(due(ExchangeCommand.OWN_GROUP));

        assertEquals(List.of("1 a", "1 b"), group.applied);
        assertEquals(Status.COMMITTED, outcomeOf(alone));
    }

    @Test
    void theFirstOfADecisionAndAnAbortIsFinal() {
        assertEquals(Status.COMMITTED, request(6, Step.DECIDE, "1 a"));
        assertEquals(Status.COMMITTED, request(6, Step.ABORT));
        assertEquals(Status.COMMITTED, request(6, Step.DECIDE, "1 a"));

        assertEquals(Status.ABORTED, request(5, Step.ABORT));
        assertEquals(Status.ABORTED, request(5, Step.DECIDE, "1 b"));

        assertEquals(List.of("1 a"), group.applied);
    }

    @Test
    void aRequestBelowTheOldestOpenTransactionHasNoEffect() {
        assertEquals(Status.COMMITTED, request(5, Step.DECIDE, "1 a"));
        assertEquals(Status.COMMITTED, request(LOWER, 6, 6, Step.DECIDE, "1 b"));
        assertEquals(Status.COMMITTED, request(LOWER, 6, 6, Step.DECIDE, "1 b"));

        assertEquals(Status.CONFLICT, request(5, Step.DECIDE, "1 a"));

        assertEquals(List.of("1 a", "1 b"), group.applied);
    }

    @Test
    void aNewGroupWithAnOldNumberDoesNotGetTheRepliesOfTheOldOne() {
        assertEquals(Status.COMMITTED, request(5, Step.DECIDE, "1 a"));
        assertEquals(Status.COMMITTED, request(new Sender(1, 77), 1, 5, Step.DECIDE, "1 b"));

        assertEquals(List.of("1 a", "1 b"), group.applied);
    }

    @Test
    void aLateVoteRequestDoesNotLockAgain() {
        assertEquals(Status.PREPARED, request(5, Step.LOCK, "1 a"));
        assertEquals(Status.PREPARED, request(5, Step.LOCK, "1 a"));
        assertEquals(Status.COMMITTED, request(5, Step.COMMIT, "1 a"));

        assertEquals(Status.CONFLICT, request(5, Step.LOCK, "1 a"));
        assertEquals(List.of(), lockOwners());
    }

    @Test
    void afterATimeoutTheCoordinatorStillFollowsTheDecidingGroup() {
        Position applied = transfer("1 a");
        Position lost = transfer("2 b");
        answer(3, applied, Step.DECIDE, Status.UNREACHABLE);
        answer(3, lost, Step.DECIDE, Status.UNREACHABLE);
        assertEquals(List.of(applied, lost), lockOwners());
        assertEquals(List.of(Step.ABORT, Step.ABORT), dueSteps(3));

        answer(3, applied, Step.ABORT, Status.COMMITTED);
        answer(3, lost, Step.ABORT, Status.ABORTED);
        group.log(due(ExchangeCommand.OWN_GROUP));

        assertEquals(List.of(Status.COMMITTED, Status.UNREACHABLE), List.of(outcomeOf(applied), outcomeOf(lost)));
        assertEquals(List.of("1 a"), group.applied);
        assertEquals(List.of(), lockOwners());
    }

    @Test
    void theDeletionOfTheDecidingGroupEndsTheLock() {
        Position id = transfer("1 a");

        answer(3, id, Step.DECIDE, Status.FORGOTTEN);

        assertEquals(Status.BROKEN, outcomeOf(id));
        assertEquals(List.of(), lockOwners());
    }

    @Test
    void aGroupThatHasTimedOutDecidesNoNewTransaction() {
        answer(3, transfer("1 a"), Step.DECIDE, Status.UNREACHABLE);

        transfer("2 b");

        assertEquals(List.of(Step.ABORT, Step.LOCK), dueSteps(3));
    }

    @Test
    void oneGroupDecidesOnlyItsShareOfTheOpenTransactions() {
        group.tables = new ExchangeTables(
                0, new ExchangeLimits(9, 999, 2, 9, 999, 9, 2, 999, 9, 999, 99, 99, 999, 999, 9, 9, 999, 9));
        transfer("1 a");
        transfer("1 waits");
        transfer("2 b");

        assertEquals(List.of(Step.DECIDE, Step.LOCK), dueSteps(3));
    }

    @Test
    void aWaiterWhoseTurnComesAtItsDeadlineGetsItsLock() {
        Position stuck = transfer("1 a");
        transfer("1 b", "2 b");
        Position last = transfer("2 c");

        advanceTo(2_000);

        assertEquals(List.of(stuck, last), lockOwners());
    }

    @Test
    void aReadOfSeveralKeysGetsAMomentWithoutLocksNextToAnOldLock() {
        List<byte[]> keys = commands("x", "y");
        int hot = HashSlots.of(keys.get(0));
        submit(null, List.of(4), "1 stuck");
        group.timeMillis = 5_000;
        Position holder = transfer(hot + " a");
        transfer(hot + " b");
        var exchange = new Exchange(true);
        exchange.publish(group.tables, group.slot, group.timeMillis);
        Runnable read = () -> exchange.reads().name(keys);
        assertNotNull(exchange.reads().run(() -> {}, null, group.slot, group.slot));
        assertNull(exchange.wantedPause(), "a read of the old lock's key pauses nothing");
        assertNotNull(exchange.reads().run(read, null, group.slot, group.slot));

        group.log(exchange.wantedPause());
        commit(holder);

        exchange.publish(group.tables, group.slot, group.timeMillis);
        assertNull(exchange.reads().run(read, null, group.slot, group.slot));
    }

    @Test
    void aPartWaitsOnlyWhileItsTransactionHasNoLockInAHigherGroup() {
        submit(null, List.of(1), "1 a");
        assertEquals(List.of(Step.PREPARE), dueSteps(1));

        Position repeated = submit(new Seniority(1, 1), List.of(3, 4, 5), "2 b");
        assertEquals(List.of(List.of(Step.LOCK), List.of()), List.of(dueSteps(3), dueSteps(4)));
        answer(3, repeated, Step.LOCK, Status.PREPARED);
        assertEquals(List.of(List.of(Step.LOCK), List.of()), List.of(dueSteps(4), dueSteps(5)));

        answer(4, repeated, Step.LOCK, Status.REFUSED);
        assertEquals(List.of(List.of(Step.ABORT), List.of()), List.of(dueSteps(3), dueSteps(5)));
    }

    @Test
    void aPartIsAppliedWithTheTimeOfTheSlotThatGrantsItsLock() {
        group.timeMillis = 10;
        Position first = transfer("1 a");
        Position second = transfer("1 b");
        group.timeMillis = 20;
        commit(first);
        group.timeMillis = 30;
        commit(second);

        assertEquals(List.of(10L, 20L), group.appliedMillis);
    }

    @Test
    void everyWaitEnds() {
        transfer("1 a");
        Position own = transfer("1 b");
        assertEquals(Status.QUEUED, request(5, Step.DECIDE, "1 c"));

        advanceTo(1_000);
        assertEquals(Status.CONFLICT, request(5, Step.DECIDE, "1 c"));
        assertEquals(Status.PENDING, outcomeOf(own));
        advanceTo(2_000);

        assertEquals(Status.CONFLICT, outcomeOf(own));
        assertEquals(Status.CONFLICT, request(6, Step.DECIDE, "1 d"), "no part begins to wait for an old lock");
    }

    @Test
    void aWaiterThatIsRefusedHasNoEffect() {
        transfer("1 a");
        assertEquals(Status.QUEUED, request(5, Step.DECIDE, "1 b"));
        advanceTo(1_000);

        assertEquals(Status.CONFLICT, request(5, Step.DECIDE, "1 b"));
        assertEquals(List.of(), group.applied);
    }

    @Test
    void aLaterPartThatEndsFirstDoesNotEndAWaiter() {
        Position holder = transfer("1 a");
        assertEquals(Status.QUEUED, request(5, Step.DECIDE, "1 b"));
        assertEquals(Status.COMMITTED, request(6, Step.DECIDE, "2 c"));
        commit(holder);

        assertEquals(Status.COMMITTED, request(5, Step.DECIDE, "1 b"));
        assertEquals(List.of("2 c", "1 a", "1 b"), group.applied);
    }

    @Test
    void aFullQueueRefusesOnlyThePartsThatMustWait() {
        group.tables = new ExchangeTables(
                0, new ExchangeLimits(9, 999, 2, 9, 999, 9, 9, 999, 9, 999, 99, 99, 999, 999, 9, 2, 100, 9));
        Position first = transfer("1 a");
        transfer("1 " + "b".repeat(100));
        assertEquals(Status.OVERLOADED, request(5, Step.DECIDE, "1 c"));
        commit(first);
        transfer("1 d");
        transfer("1 e");

        assertEquals(Status.OVERLOADED, request(6, Step.DECIDE, "1 f"));
        assertEquals(Status.COMMITTED, request(7, Step.DECIDE, "2 g"));
    }

    @Test
    void aSplitGoesBeforeTheWaitersAndRefusesThoseOfItsChild() {
        var cut = new GroupRange(1, new HashSlotRange(0, 100), 50, false);
        Position first = transfer("70 a");
        Position second = transfer("70 b");
        assertFalse(group.tables.admitsStep(cut, 0));
        commit(first);
        assertTrue(group.tables.admitsStep(cut, 0));
        group.range = cut;
        assertTrue(group.tables.forChild().waiting.isEmpty());

        advanceTo(1);

        assertEquals(Status.CONFLICT, outcomeOf(second));
    }

    @Test
    void aPauseDelaysOnlyNewLocksOnItsHashSlots() {
        group.log(new Pause(100, List.of(1)));
        Position paused = transfer("1 a");
        Position other = transfer("2 b");
        assertEquals(Status.COMMITTED, request(5, Step.DECIDE, "1 c"));
        assertEquals(List.of(other), lockOwners());
        assertEquals(100, group.tables.waiting.dueMillis(0));

        advanceTo(100);

        assertEquals(List.of(paused, other), lockOwners());
    }

    @Test
    void aLockOfVersion1EndsAfterTheUpgrade() {
        group.tables = new ExchangeTables(0, ExchangeLimits.STANDARD);
        assertEquals(Status.PREPARED, request(6, Step.PREPARE, "1 a"));
        Position waiter = transfer("1 b");
        group.timeMillis = 10;

        assertEquals(Status.CONFLICT, request(5, Step.PREPARE, "2 late"));
        assertEquals(Status.PREPARED, request(6, Step.PREPARE, "1 a"));
        assertEquals(Status.COMMITTED, request(6, Step.COMMIT, "1 a"));

        assertEquals(List.of(10L), group.appliedMillis);
        assertEquals(List.of(waiter), lockOwners());
    }

    @Test
    void aPauseRefusesTheWaitersThatHoldALockInAnotherGroup() {
        transfer("1 a");
        assertEquals(Status.QUEUED, request(5, Step.LOCK, "1 b"));
        assertEquals(Status.QUEUED, request(6, Step.DECIDE, "1 c"));

        group.log(new Pause(100, List.of(1)));

        assertEquals(Status.CONFLICT, request(5, Step.LOCK, "1 b"));
        assertEquals(Status.QUEUED, request(6, Step.DECIDE, "1 c"));
    }

    @Test
    void aDecidingPartOfSeveralHashSlotsJoinsTheEndOfTheQueue() {
        Position first = transfer("1 a");
        Position second = transfer("1 b");
        assertEquals(Status.QUEUED, request(5, Step.DECIDE, "1 c", "2 c"));

        commit(first);

        assertEquals(List.of(second), lockOwners());
    }

    @Test
    void aClaimKeepsNewWaitersAwayButNotEarlierOnes() {
        Position first = transfer("1 a");
        assertEquals(Status.QUEUED, request(5, Step.LOCK, "1 b"));
        var claiming = new Request(new Position(6, 0), Step.PREPARE, commands("1 c"), null, new Seniority(1, 1));
        group.log(new Requests(LOWER, new Position(1, 0), List.of(claiming)));

        assertEquals(Status.CONFLICT, request(7, Step.LOCK, "1 d"));
        commit(first);
        assertEquals(Status.PREPARED, request(5, Step.LOCK, "1 b"));
    }

    @Test
    void aDecisionWithoutResultsStillCommitsTheFirstPart() {
        Position large = transfer("1 a");
        Position broken = transfer("2 b");

        answer(3, large, Step.DECIDE, Status.RESULTS_GONE);
        answer(3, broken, Step.DECIDE, Status.BROKEN);

        assertEquals(List.of(Step.COMMIT, Step.COMMIT), dueSteps(ExchangeCommand.OWN_GROUP));
    }

    @Test
    void noGroupVotesWhileTheOwnPartWaits() {
        Position first = transfer("1 a");
        submit(null, List.of(1), "1 b");
        assertEquals(List.of(), dueSteps(1));

        commit(first);

        assertEquals(List.of(Step.PREPARE), dueSteps(1));
    }

    @Test
    void aTurnComesOnceAfterTheReplicaHasAppliedTheRequestAndTheLockHasEnded() {
        var exchange = new Exchange(true);
        Runnable publish = () -> exchange.publish(group.tables, group.slot, group.timeMillis);
        List<String> turns = new ArrayList<>();
        Position first = transfer("1 a");
        assertEquals(Status.QUEUED, request(5, Step.DECIDE, "1 b"));
        var queued = new QueuedRequest(new TransactionId(LOWER.group(), new Position(5, 0)), group.slot);

        exchange.awaitTurn(queued, () -> turns.add("early"));
        exchange.awaitTurn(queued, () -> turns.add("cancelled")).run();
        publish.run();
        assertEquals(List.of(), turns);

        commit(first);
        publish.run();
        publish.run();
        exchange.awaitTurn(queued, () -> turns.add("late"));
        assertEquals(List.of("early", "late"), turns);
    }

    @Test
    void onlyADelegatedTransactionWithALockAwaitsADecision() {
        Position locked = transfer("1 a");
        transfer("1 queued");
        submit(null, List.of(1), "2 votes");
        group.timeMillis = 1;
        transfer("3 later");

        List<Position> undecided = group.tables.coordinator().status().open().stream()
                .filter(each -> each.awaitsDecisionSince(0))
                .map(ExchangeStatus.Coordinated::id)
                .toList();

        assertEquals(List.of(locked), undecided);
    }
}

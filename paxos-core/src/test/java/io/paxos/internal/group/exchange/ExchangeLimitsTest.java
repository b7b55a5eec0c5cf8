// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static io.paxos.internal.group.exchange.ExchangeLimits.STANDARD;
import static io.paxos.internal.group.exchange.ScriptedGroup.bytes;
import static io.paxos.internal.group.exchange.ScriptedGroup.commands;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.group.exchange.ExchangeCommand.Answer;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Pause;
import io.paxos.internal.group.exchange.ExchangeCommand.Replies;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.model.GroupMessage;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The sizes and locks at which one group holds something back. */
class ExchangeLimitsTest {

    private final ScriptedGroup group = new ScriptedGroup();

    /** Sends a step for the transactions of these slots. Each has one command, whose hash slot is that number. */
    private List<Status> ask(Step step, int... slots) {
        List<Request> requests = IntStream.of(slots)
                .mapToObj(slot -> new Request(new Position(slot, 0), step, commands(slot + " a"), null, null))
                .toList();
        byte[] replies =
                group.log(new Requests(new Sender(9, 0), requests.get(0).transaction(), requests));
        return ExchangeCodec.decodeReplies(replies).stream()
                .map(TransactionReply::status)
                .toList();
    }

    /** Applies a command without the snapshot, which would count all sizes anew. */
    private byte[] apply(ExchangeCommand command) {
        return group.tables.apply(new Position(++group.slot, 0), command, group);
    }

    private Status submit(Part... parts) {
        return TransactionReply.decode(apply(new Submission(List.of(parts), null, false)))
                .status();
    }

    @Test
    void aFullOutboxRefusesAVoteButTakesACommit() {
        ask(Step.PREPARE, 1);
        for (int i = 0; i < STANDARD.outboxMessagesMax(); i++) {
            group.send(GroupMessage.toGroup(3, bytes("3 a")));
        }

        assertEquals(List.of(Status.COMMITTED), ask(Step.COMMIT, 1));
        assertEquals(List.of(Status.OVERLOADED), ask(Step.PREPARE, 2));
    }

    @Test
    void largeResultsWaitForTheNextRequestAndAreDroppedOnceTheCoordinatorHasThem() {
        group.resultBytes = STANDARD.partResultBytesMax();
        ask(Step.PREPARE, 1, 2, 3);

        assertEquals(List.of(Status.COMMITTED, Status.COMMITTED, Status.PENDING), ask(Step.COMMIT, 1, 2, 3));
        assertEquals(List.of(Status.COMMITTED), ask(Step.COMMIT, 3));
        assertEquals(1, group.tables.encodeSection().length / STANDARD.partResultBytesMax());
    }

    @Test
    void aPauseForAReadAtATimeAdmitsNoLockUntilItEnds() {
        group.log(new Pause(50));

        group.timeMillis += 49;
        assertEquals(List.of(Status.CONFLICT), ask(Step.PREPARE, 1));
        group.timeMillis += 1;
        assertEquals(List.of(Status.PREPARED), ask(Step.PREPARE, 2));
    }

    @Test
    void eachCommitOfOneRequestHasItsOwnEntries() {
        ask(Step.PREPARE, 1, 2, 3);

        ask(Step.COMMIT, 1, 2, 3);

        assertEquals(List.of(0, 1, 2), group.entries);
    }

    @Test
    void theResultsOfAllGroupsHaveOneLimit() {
        submit(new Part(1, commands("1 a")), new Part(2, commands("2 b")), new Part(3, commands("3 c")));
        var id = new Position(group.slot, 0);
        var results = new TransactionReply(Status.COMMITTED, "", List.of(new byte[STANDARD.partResultBytesMax()]));
        for (Answer answer : List.of(
                new Answer(id, Step.PREPARE, TransactionReply.of(Status.PREPARED)),
                new Answer(id, Step.COMMIT, results))) {
            List.of(2, 3).forEach(other -> apply(new Replies(other, List.of(answer))));
        }

        apply(new Requests(Sender.OWN, id, List.of(new Request(id, Step.COMMIT, commands("1 a"), null, null))));

        assertEquals(
                Status.RESULTS_GONE, group.tables.coordinator().outcomeOf(id).status());
    }

    private Position commit(int resultBytes) {
        group.resultBytes = resultBytes;
        submit(new Part(1, commands("1 a")), new Part(2, commands("2 b")));
        var id = new Position(group.slot, 0);
        apply(new Replies(2, List.of(new Answer(id, Step.PREPARE, TransactionReply.of(Status.PREPARED)))));
        apply(new Requests(Sender.OWN, id, List.of(new Request(id, Step.COMMIT, commands("1 a"), null, null))));
        apply(new Replies(2, List.of(new Answer(id, Step.COMMIT, TransactionReply.of(Status.COMMITTED)))));
        return id;
    }

    @Test
    void largeResultsGiveWayBeforeOutcomes() {
        Position small = commit(1);
        Position large = commit(2_000);
        IntStream.range(0, 10).forEach(i -> commit(STANDARD.partResultBytesMax()));
        var exchange = new Exchange(true);
        exchange.publish(group.tables, group.slot, 0);
        List<TransactionReply> outcomes = new ArrayList<>();

        exchange.await(small, outcomes::add);
        exchange.await(large, outcomes::add);

        assertEquals(Status.COMMITTED, outcomes.get(0).status());
        assertEquals(new TransactionReply(Status.RESULTS_GONE, "", List.of(), List.of(2)), outcomes.get(1));
    }

    @Test
    void aWaitingCallerGetsItsOutcomeHoweverManyFollowInTheSameBatch() {
        var exchange = new Exchange(true);
        List<Status> outcomes = new ArrayList<>();
        Position first = commit(1);
        exchange.await(first, outcome -> outcomes.add(outcome.status()));
        IntStream.range(0, STANDARD.outcomesMax()).forEach(i -> commit(1));

        exchange.publish(group.tables, group.slot, 0);
        exchange.await(first, outcome -> outcomes.add(outcome.status()));

        assertEquals(List.of(Status.COMMITTED, Status.FORGOTTEN), outcomes);
    }

    @Test
    void aFinishedTransactionFreesItsBytes() {
        var large = new Part(2, List.of(new byte[16 << 20]));
        for (int i = 0; i < 3; i++) {
            assertEquals(Status.PENDING, submit(new Part(1, commands("1 a")), large));
            var refusal = new Answer(new Position(group.slot, 0), Step.PREPARE, TransactionReply.of(Status.REFUSED));
            apply(new Replies(2, List.of(refusal)));
        }
    }

    @Test
    void aTransactionWithinOneGroupDoesNotPassALock() {
        ask(Step.PREPARE, 1);

        assertEquals(Status.CONFLICT, submit(new Part(1, commands("1 b"))));
        assertEquals(List.of(), group.applied);
    }

    @Test
    void aWaitingReadOfTheWholeGroupStopsAllNewLocks() {
        ask(Step.PREPARE, 1);

        group.log(new Pause(0));

        assertEquals(Status.CONFLICT, submit(new Part(1, commands("5 a")), new Part(2, commands("6 b"))));
    }

    @Test
    void aReadOfTheWholeGroupWaitsWhileAStoreIsAheadOfItsLocks() {
        ReadGuard guard = new Exchange(true).reads();

        ReadGuard.Wait wait = guard.run(() -> {}, null, 5, 6);

        assertNotNull(wait);
        assertNull(guard.run(() -> {}, wait, 6, 6));
    }
}

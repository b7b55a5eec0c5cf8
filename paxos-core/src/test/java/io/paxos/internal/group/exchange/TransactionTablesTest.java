// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static io.paxos.internal.group.exchange.ExchangeLimits.STANDARD;
import static io.paxos.internal.group.exchange.ScriptedGroup.bytes;
import static io.paxos.internal.group.exchange.ScriptedGroup.commands;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.GoldenFile;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.exchange.ExchangeCommand.Answer;
import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeCommand.Existence;
import io.paxos.internal.group.exchange.ExchangeCommand.Lookup;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Replies;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Route;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Seniority;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.ExchangeCommand.Unlock;
import io.paxos.internal.group.exchange.TransactionReply.Status;
import io.paxos.internal.model.Decline;
import io.paxos.internal.node.apply.Admission;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Group 1 coordinates, and group 2 takes part. The sample is a section that every later release must read. */
class TransactionTablesTest {
    private static final Position FIRST = new Position(2, 0);

    private final ScriptedGroup one = new ScriptedGroup();
    private final ScriptedGroup two = new ScriptedGroup();

    private Status submit(String own, String other) {
        var submission = new Submission(List.of(new Part(1, commands(own)), new Part(2, commands(other))), null, false);
        return TransactionReply.decode(one.log(submission)).status();
    }

    private Requests due(int group) {
        return one.tables.coordinator().dueRequests(new Sender(1, 0), group, (id, step) -> false, 1 << 20);
    }

    private TransactionReply ask(Requests requests) {
        return ExchangeCodec.decodeReplies(two.log(requests)).get(0);
    }

    private void report(Step step, TransactionReply reply) {
        one.log(new Replies(2, List.of(new Answer(FIRST, step, reply))));
    }

    private TransactionReply outcome() {
        return one.tables.coordinator().outcomeOf(FIRST);
    }

    @Test
    void aTimeoutAfterTheDecisionToCommitIsVoid() {
        submit("1 a", "2 b");
        report(Step.PREPARE, ask(due(2)));
        report(Step.PREPARE, TransactionReply.of(Status.UNREACHABLE));
        one.log(due(ExchangeCommand.OWN_GROUP));
        assertNull(outcome());
        report(Step.COMMIT, ask(due(2)));

        assertEquals(List.of(List.of("1 a"), List.of("2 b")), List.of(one.applied, two.applied));
        assertArrayEquals(commands("1 a", "2 b").toArray(), outcome().results().toArray());
        assertEquals(List.of(2), outcome().participants());
        assertFalse(one.tables.coordinator().hasOpenTransactions());
    }

    @Test
    void aRestoredParentSkipsTheCommandsOfItsChild() {
        one.log(new Submission(
                List.of(new Part(1, commands("1 a")), new Part(2, commands("2 own", "9 moved"))), null, false));
        report(Step.PREPARE, ask(due(2)));
        two.range = GroupRange.settled(1, new HashSlotRange(0, 5));

        assertEquals(Status.RESULTS_GONE, ask(due(2)).status());
        assertEquals(List.of("2 own"), two.applied);
        assertFalse(two.tables.locks.hasLocks());
    }

    @Test
    void aCommandWithoutKeysDoesNotHideAMovedKeyOfItsPart() {
        two.range = GroupRange.settled(1, new HashSlotRange(0, 5));
        var part = new Part(2, commands(ScriptedGroup.KEYLESS, "9 moved"));
        one.log(new Submission(List.of(new Part(1, commands("1 a")), part), null, false));

        assertEquals(Status.MOVED, ask(due(2)).status());
        assertEquals(
                Status.MOVED,
                TransactionReply.decode(two.log(new Submission(List.of(part), null, false)))
                        .status());
        two.log(new Submission(List.of(new Part(2, commands(ScriptedGroup.KEYLESS, "4 own"))), null, false));
        assertEquals(List.of(ScriptedGroup.KEYLESS, "4 own"), two.applied);
    }

    @Test
    void aSlowTransactionKeepsItsOutcomeAsLongAsAnyOther() {
        submit("1 slow", "2 b");
        Position firstFast = commitLargeTransaction();
        for (int i = 0; i < 8; i++) {
            commitLargeTransaction();
        }
        report(Step.PREPARE, ask(due(2)));
        one.log(due(ExchangeCommand.OWN_GROUP));
        report(Step.COMMIT, ask(due(2)));

        commitLargeTransaction();

        assertEquals(Status.COMMITTED, outcome().status());
        assertEquals(
                Status.FORGOTTEN, one.tables.coordinator().outcomeOf(firstFast).status());
    }

    private Position commitLargeTransaction() {
        one.log(new Submission(List.of(new Part(1, commands("5 a")), new Part(3, commands("6 b"))), null, false));
        var id = new Position(one.slot, 0);
        var results = new TransactionReply(Status.COMMITTED, "", List.of(new byte[STANDARD.partResultBytesMax()]));
        one.log(new Replies(3, List.of(new Answer(id, Step.PREPARE, TransactionReply.of(Status.PREPARED)))));
        one.log(due(ExchangeCommand.OWN_GROUP));
        one.log(new Replies(3, List.of(new Answer(id, Step.COMMIT, results))));
        return id;
    }

    @Test
    void aLockOutlastsTheDecisionUntilItsPartIsApplied() {
        submit("1 a", "2 b");
        report(Step.PREPARE, ask(due(2)));
        assertEquals(
                new ExchangeTables.LockWait(one.tables.locks(), new TransactionId(0, FIRST)),
                one.tables.admit(bytes("1 c"), one));

        one.log(due(ExchangeCommand.OWN_GROUP));
        assertNull(one.tables.admit(bytes("1 c"), one));
    }

    @Test
    void repeatedRequestsHaveNoSecondEffect() {
        submit("1 a", "2 b");
        Requests prepare = due(2);
        ask(prepare);
        report(Step.PREPARE, ask(prepare));
        Requests commit = due(2);
        ask(commit);

        assertArrayEquals(bytes("2 b"), ask(commit).results().get(0));
        assertEquals(Status.CONFLICT, ask(prepare).status());
        assertEquals(List.of("2 b"), two.applied);
        assertFalse(two.tables.locks.hasLocks());
    }

    @Test
    void anAbortThatOvertakesItsPrepareLeavesNoLock() {
        submit("1 a", "2 b");
        Requests prepare = due(2);
        Request ownCommit = one.tables.coordinator().ownCommitAfterOneVote(FIRST);
        report(Step.PREPARE, TransactionReply.of(Status.UNREACHABLE));
        one.log(new Requests(Sender.OWN, FIRST, List.of(ownCommit)));
        report(Step.ABORT, ask(due(2)));

        assertEquals(Status.CONFLICT, ask(prepare).status());
        assertEquals(Status.UNREACHABLE, outcome().status());
        assertEquals(List.of(), one.applied);
        assertFalse(one.tables.locks.hasLocks() || two.tables.locks.hasLocks());
        assertFalse(one.tables.coordinator().hasOpenTransactions());
    }

    @Test
    void aCommandWaitsForAYoungLockAndIsDeclinedAtAnOldOne() {
        submit("1 a", "2 b");
        one.timeMillis = SlotLocks.WAIT_MILLIS - 1;
        assertEquals(
                new ExchangeTables.LockWait(one.tables.locks(), new TransactionId(0, FIRST)),
                one.tables.admit(bytes("1 c"), one));
        assertNull(one.tables.admit(bytes("3 c"), one));

        one.timeMillis++;
        assertEquals(new Admission.Declined(Decline.LOCKED), one.tables.admit(bytes("1 c"), one));
    }

    @Test
    void aMessageWaitsForTheLockOfItsKey() {
        var message = new Envelope(FIRST, Envelope.Type.COMMAND, new Envelope.Target(1), bytes("1 n"), null);
        var delivery = new Delivery(new Sender(2, 0), new Route(1, HashSlotRange.ALL, false), List.of(message));
        submit("1 a", "2 b");

        one.log(delivery);
        assertEquals(List.of(), one.applied);

        report(Step.PREPARE, TransactionReply.of(Status.CONFLICT));
        one.log(delivery);
        assertEquals(List.of("1 n"), one.applied);
    }

    @Test
    void aWaitingCommandComesBeforeTheNextLock() {
        submit("1 a", "2 b");
        one.tables.admit(bytes("1 c"), one);
        report(Step.PREPARE, TransactionReply.of(Status.CONFLICT));

        assertEquals(Status.CONFLICT, submit("1 d", "2 e"));
        assertNull(one.tables.admit(bytes("1 c"), one));
        assertEquals(Status.PENDING, submit("1 d", "2 e"));
    }

    @Test
    void aReservationEndsShortlyAfterItsLock() {
        submit("1 a", "2 b");
        one.tables.admit(bytes("1 c"), one);
        report(Step.PREPARE, TransactionReply.of(Status.CONFLICT));

        one.timeMillis = SlotLocks.COMMAND_GRACE_MILLIS - 1;
        assertEquals(Status.CONFLICT, submit("1 d", "2 e"));
        one.timeMillis++;
        assertEquals(Status.PENDING, submit("1 d", "2 e"));
    }

    private Status submit(Seniority seniority, String... own) {
        var parts = List.of(new Part(1, commands(own)), new Part(2, commands("2 b")));
        return TransactionReply.decode(one.log(new Submission(parts, seniority, false)))
                .status();
    }

    @Test
    void theOldestRepeatedTransactionGetsItsKeys() {
        one.timeMillis = 1_000;
        submit("1 a", "2 b");
        assertEquals(Status.CONFLICT, submit(new Seniority(7, 100), "1 audit", "3 audit", "4 audit"));
        report(Step.PREPARE, TransactionReply.of(Status.REFUSED));

        assertEquals(Status.CONFLICT, submit("3 new", "2 b"));
        assertEquals(Status.CONFLICT, submit(new Seniority(8, 99), "3 younger"));
        assertEquals(Status.PENDING, submit("5 other", "2 b"));
        assertEquals(Status.PENDING, submit(new Seniority(7, 100), "1 audit", "3 audit", "4 audit"));
    }

    @Test
    void aClaimOutlastsAConflictInAnotherGroupUntilItExpires() {
        submit(new Seniority(7, 100), "1 audit");
        report(Step.PREPARE, TransactionReply.of(Status.CONFLICT));

        one.timeMillis = LockClaims.LIFE_MILLIS - 1;
        assertEquals(Status.CONFLICT, submit("1 new", "2 b"));
        one.timeMillis++;
        assertEquals(Status.PENDING, submit("1 new", "2 b"));
    }

    @Test
    void aFailedGroupFillsOnlyItsShareOfTheTable() {
        for (int i = 0; i < STANDARD.openPerGroupMax(); i++) {
            var submission =
                    new Submission(List.of(new Part(1, commands(i + " a")), new Part(2, commands("0 b"))), null, false);
            one.tables.apply(new Position(++one.slot, 0), submission, one);
        }

        assertEquals(Status.OVERLOADED, submit("5000 a", "2 b"));
        var toOther =
                new Submission(List.of(new Part(1, commands("5000 a")), new Part(3, commands("2 b"))), null, false);
        assertEquals(Status.PENDING, TransactionReply.decode(one.log(toOther)).status());
    }

    @Test
    void oversizedResultsAreDroppedAndTheTransactionCommits() {
        two.resultBytes = STANDARD.partResultBytesMax() + 1;
        submit("1 a", "2 b");
        report(Step.PREPARE, ask(due(2)));
        one.log(due(ExchangeCommand.OWN_GROUP));
        report(Step.COMMIT, ask(due(2)));

        assertEquals(Status.RESULTS_GONE, outcome().status());
        assertEquals(List.of("2 b"), two.applied);
    }

    @Test
    void aCommitAfterAnOperatorsUnlockIsReportedAsBroken() {
        submit("1 a", "2 b");
        report(Step.PREPARE, ask(due(2)));
        two.log(new Unlock(3, false));
        assertTrue(two.tables.locks.hasLocks());
        two.log(new Unlock(1, false));
        one.log(due(ExchangeCommand.OWN_GROUP));
        report(Step.COMMIT, ask(due(2)));

        assertEquals(Status.BROKEN, outcome().status());
        assertEquals(List.of(), two.applied);
    }

    @Test
    void aRestoredCoordinatorEndsTheLocksThatItHasForgotten() {
        submit("1 a", "2 b");
        ask(due(2));
        one.tables = new ExchangeTables(0, ExchangeLimits.STANDARD);
        one.slot = 1_000;
        submit("1 c", "2 d");

        assertEquals(Status.PREPARED, ask(due(2)).status());
    }

    @Test
    void theSampleSectionKeepsItsBytes() throws IOException {
        one.send(GroupMessage.toGroup(2, bytes("2 m")).ifRefused(bytes("1 r")));
        one.log(new Lookup(2, Existence.EXISTS, FIRST));
        submit("1 a", "2 b");
        one.tables.admit(bytes("1 c"), one);
        submit(new Seniority(7, 100), "1 d");
        var message = new Envelope(FIRST, Envelope.Type.COMMAND, new Envelope.Target(7), bytes("7 n"), null);
        one.log(new Delivery(new Sender(2, 0), new Route(1, HashSlotRange.ALL, false), List.of(message)));
        for (Step step : List.of(Step.PREPARE, Step.COMMIT)) {
            one.log(new Requests(
                    new Sender(2, 0), FIRST, List.of(new Request(FIRST, step, commands("8 p"), null, null))));
        }

        assertArrayEquals(GoldenFile.read("exchange", "tables-v1.hex"), one.tables.encodeSection());
    }

    @Test
    void resultsThatWaitForAFailedGroupCountAgainstTheTable() {
        one.resultBytes = STANDARD.partResultBytesMax();
        var submission =
                new Submission(List.of(new Part(1, commands("1 a")), new Part(2, commands("2 b"))), null, false);
        int accepted = 0;
        for (Position id = FIRST; accepted < 100; id = new Position(id.slot() + 1, 0), accepted++) {
            if (TransactionReply.decode(one.tables.apply(id, submission, one)).status() != Status.PENDING) {
                break;
            }
            one.tables.apply(
                    id,
                    new Replies(2, List.of(new Answer(id, Step.PREPARE, TransactionReply.of(Status.PREPARED)))),
                    one);
            one.tables.apply(id, due(ExchangeCommand.OWN_GROUP), one);
        }

        assertEquals(32, accepted);
    }
}

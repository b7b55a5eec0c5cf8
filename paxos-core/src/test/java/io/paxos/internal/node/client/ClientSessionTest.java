// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionReceiver.Refusal;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionResult.Status;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What the session sends, step by step. "3/2" is sequence 3, acknowledged below 2. Times are in milliseconds. */
class ClientSessionTest {
    private static final NodeLimits LIMITS = new NodeLimits(100, 10_000, 10, 1_000, 4_096);
    private static final SessionSettings SETTINGS = new SessionSettings(4, 10_000, 9_000, 300);

    private final List<String> sent = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    private final List<byte[]> openings = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(7);
    private final ClientSession client = new ClientSession(
            new Port(),
            SETTINGS,
            new RetryBudget(6, 0.5, 10, 0),
            new RetryBackoff(10, 80, bound -> bound - 1),
            random::nextLong);

    private CommandOutcome lastOutcome;

    private final class Port implements ClientSession.Port {
        @Override
        public void attach(SessionId session, long boot) {
            sent.add("attach");
        }

        @Override
        public void detach(SessionId session) {
            sent.add("detach");
        }

        @Override
        public void send(Command command) {
            if (command.kind() == Command.Kind.SESSION_OPEN) {
                openings.add(command.payload());
            }
            String kind = switch (command.kind()) {
                case SESSION_OPEN -> "open ";
                case SESSION_CLOSE -> "close ";
                default -> "";
            };
            sent.add(kind + command.sequence() + "/" + command.acknowledgedBelow());
        }

        @Override
        public void leaveHome(String why) {
            sent.add("leave: " + why);
        }

        @Override
        public String describeMissingHome() {
            return "no home";
        }
    }

    /** Returns a callback that records the outcome under the label. */
    private Consumer<CommandOutcome> recorder(int label) {
        return outcome -> {
            lastOutcome = outcome;
            String how = outcome instanceof CommandOutcome.Refused refused
                    ? refused.reason().toString()
                    : outcome instanceof CommandOutcome.Unknown unknown
                            ? "unknown " + unknown.sequence()
                            : outcome instanceof CommandOutcome.Applied ? "done" : "gone";
            outcomes.add(label + " " + how);
        };
    }

    /** Submits a command whose length is its label. */
    private void submit(int bytes, long deadline) {
        client.submit(new PendingCommand(new byte[bytes], deadline, recorder(bytes)));
    }

    private void query(int label, SessionId session, long sequence, long deadline) {
        client.query(new OutcomeQuery(session, 1, sequence, deadline, recorder(label)));
    }

    private void attached(long now, long due) {
        client.onAttached(client.id(), due, 500, now);
        client.flush(now);
    }

    /** Moves the session to a node at which this sequence is due. */
    private void move(long now, long due) {
        client.onHomeLost();
        client.onHomeConnected(LIMITS, now);
        client.flush(now);
        attached(now, due);
        sent.clear();
    }

    private void reject(long now, long sequence, boolean neverForwarded) {
        client.onRejected(client.id(), sequence, neverForwarded, "no such account", now);
        client.flush(now);
    }

    /** Opens the session that the client has just requested in place of its old one. */
    private void openNext(long now) {
        assertSent("detach", "attach");
        attached(now, 1);
        assertSent("open 1/1");
        result(now, 1, Status.APPLIED);
    }

    private void assertSent(String... expected) {
        assertEquals(List.of(expected), sent);
        sent.clear();
    }

    private void assertOutcomes(String... expected) {
        assertEquals(List.of(expected), outcomes);
        outcomes.clear();
    }

    private void result(long now, long sequence, Status status) {
        client.onResults(
                client.id(), List.of(new SessionResult(sequence, status, new Position(1, 0), new byte[0])), now);
        client.flush(now);
    }

    private void tick(long now) {
        client.tick(now);
        client.flush(now);
    }

    /** An open session with two commands of one and two bytes in flight, at time 10. */
    private void open() {
        submit(1, 5_000);
        submit(2, 5_000);
        client.onHomeConnected(LIMITS, 0);
        client.flush(0);
        client.onAttached(client.id(), 1, 500, 5);
        client.flush(5);
        assertSent("attach", "open 1/1");
        result(10, 1, Status.APPLIED);
        assertSent("2/2", "3/2");
    }

    @Test
    void aMissingResultBeforeADeclinedCommandIsUnknown() {
        open();

        result(20, 3, Status.DECLINED);
        move(30, 4);

        assertOutcomes("2 OVERLOADED", "1 unknown 2");
    }

    @Test
    void clientWithoutCommandsSendsNothing() {
        client.onHomeConnected(LIMITS, 0);
        for (long now = 0; now < 100_000; now += 10) {
            tick(now);
        }
        assertSent();
        assertFalse(client.isBusy());
    }

    @Test
    void commandsFollowTheOpeningInOrderWithinTheWindow() {
        open();
        for (int bytes = 3; bytes <= 6; bytes++) {
            submit(bytes, 5_000);
        }
        client.flush(11);
        assertSent("4/2", "5/2");
        result(12, 2, Status.APPLIED);
        assertSent("6/3");
        assertOutcomes("1 done");
        SessionOpening asked = SessionOpening.decode(openings.get(0));
        assertEquals(9_500, asked.notAfterAgreedMillis());
        assertEquals(9_000, asked.timeoutMillis());
    }

    @Test
    void commandsThatTheNewHomeHasAppliedAreNotResent() {
        open();
        submit(3, 5_000);
        client.flush(11);
        assertSent("4/2");
        client.onHomeLost();
        client.onHomeConnected(LIMITS, 20);
        client.flush(20);
        assertSent("attach");
        result(25, 3, Status.APPLIED);
        client.onAttached(client.id(), 4, 600, 25);
        client.flush(25);
        assertSent("4/2");
        assertOutcomes("2 done", "1 gone"); // the second with its result, the first without
    }

    @Test
    void aNodeThatLagsIsSentEverythingAndTheSameOpening() {
        open();
        client.onHomeLost();
        client.onHomeConnected(LIMITS, 20);
        client.flush(20);
        client.onAttached(client.id(), 1, 400, 25);
        client.flush(25);
        assertSent("attach", "open 1/1", "2/2", "3/2");
        assertTrue(Arrays.equals(openings.get(0), openings.get(1)), "another one could open it twice");
    }

    /** The home forwarded the commands to a leader that failed. The session stays at that home. */
    @Test
    void windowIsResentAfterALeaderChange() {
        open();
        client.onLeaderChanged(300);
        client.flush(300);
        assertSent("2/2", "3/2");
        result(305, 2, Status.APPLIED);
        client.onLeaderChanged(310);
        client.flush(310);
        assertSent("3/2");
        assertOutcomes("1 done");
    }

    @Test
    void anOpeningThatWasSentUnderAnotherLeaderIsSentAgain() {
        submit(1, 5_000);
        client.onHomeConnected(LIMITS, 0);
        client.flush(0);
        client.onLeaderChanged(1);
        client.flush(1);
        client.onAttached(client.id(), 1, 500, 5);
        client.flush(5);
        assertSent("attach", "open 1/1");
        client.onLeaderChanged(300);
        client.flush(300);
        assertSent("open 1/1");
        assertTrue(Arrays.equals(openings.get(0), openings.get(1)), "another one could open it twice");
    }

    @Test
    void newLeaderEndsThePause() {
        open();
        client.onRefused(client.id(), 2, Refusal.NO_LEADER, 20);
        client.flush(21);
        assertSent();
        client.onLeaderChanged(22);
        client.flush(22);
        assertSent("2/2", "3/2");
    }

    @Test
    void repeatedReportsOfAGapCauseOneResend() {
        open();
        client.onGap(client.id(), 2, 15);
        client.flush(15);
        assertSent("2/2", "3/2");
        client.onGap(client.id(), 2, 16);
        client.flush(16);
        client.onGap(client.id(), 4, 16); // not sent yet: no gap
        client.flush(16);
        assertSent();
        client.onGap(client.id(), 2, 15 + SendCursor.GAP_QUIET_MILLIS);
        client.flush(15 + SendCursor.GAP_QUIET_MILLIS);
        assertSent("2/2", "3/2");
    }

    @Test
    void refusalsCauseGrowingPausesAndThenAMove() {
        open();
        client.onRefused(client.id(), 3, Refusal.NO_LEADER, 20);
        tick(29);
        assertSent();
        tick(30);
        assertSent("3/2");
        client.onRefused(client.id(), 2, Refusal.NO_LEADER, 40);
        client.onRefused(client.id(), 3, Refusal.NO_LEADER, 41); // a second report of the same refusal
        tick(59);
        assertSent();
        tick(60);
        assertSent("2/2", "3/2");
        client.onRefused(client.id(), 2, Refusal.NO_LEADER, 70);
        assertSent("leave: it knows no leader");
    }

    @Test
    void unansweredCommandsAreResentAndThenMoveToAnotherNode() {
        open();
        tick(309);
        assertSent();
        tick(310);
        assertSent("2/2", "3/2");
        tick(610);
        assertSent("leave: no answer for 600 ms");
        client.onHomeConnected(LIMITS, 700);
        client.flush(700);
        tick(1_000);
        assertSent("attach", "leave: no answer for 300 ms");
    }

    @Test
    void retriesAreBudgeted() {
        open();
        submit(3, 5_000);
        submit(4, 5_000);
        client.flush(11);
        assertSent("4/2", "5/2");
        client.onGap(client.id(), 2, 20);
        client.flush(20);
        assertSent("2/2", "3/2", "4/2", "5/2"); // four of six tokens
        client.onGap(client.id(), 2, 120);
        client.flush(120);
        assertSent("2/2", "3/2", "4/2"); // two tokens left, plus one refilled over time
        client.flush(130);
        assertSent();
        result(131, 2, Status.APPLIED);
        result(132, 3, Status.APPLIED); // two results earn one token
        assertSent("5/2");
    }

    /** Resending 3,000 commands at each timeout would use up the budget, and recovery would take 24 seconds. */
    @Test
    void onlyAFewCommandsAreResentUntilAResultArrives() {
        int many = 3_000;
        ClientSession busy = new ClientSession(
                new Port(),
                new SessionSettings(many, 1 << 20, 90_000, 300),
                new RetryBudget(2 * many, 0.2, 100, 0),
                new RetryBackoff(10, 80, bound -> bound - 1),
                random::nextLong);
        NodeLimits limits = new NodeLimits(many, 1 << 20, 10, 1_000, 4_096);
        for (int i = 0; i < many; i++) {
            busy.submit(new PendingCommand(new byte[1], 90_000, outcome -> {}));
        }
        busy.onHomeConnected(limits, 0);
        busy.flush(0);
        busy.onAttached(busy.id(), 1, 500, 0);
        busy.flush(0);
        busy.onResults(busy.id(), List.of(applied(1)), 0);
        busy.flush(0);
        assertEquals(2 + many, sent.size());
        sent.clear();
        long now = 0;
        while (now < 30_000) {
            now += 300;
            busy.tick(now);
            busy.flush(now);
            assertTrue(
                    sent.size() <= 2 * SendCursor.UNANSWERED_RESENDS_MAX + 1, () -> sent.size() + " were sent again");
            if (sent.remove("leave: no answer for 600 ms")) {
                sent.clear();
                busy.onHomeConnected(limits, now);
                busy.flush(now);
                assertSent("attach");
                busy.onAttached(busy.id(), 2, 500, now);
                busy.flush(now);
                assertEquals("2/2", sent.get(0));
                assertEquals(SendCursor.UNANSWERED_RESENDS_MAX, sent.size());
            }
        }
        sent.clear();
        busy.onResults(busy.id(), List.of(applied(2)), now);
        busy.flush(now);
        assertEquals("18/2", sent.get(0));
        assertEquals("3001/2", sent.get(sent.size() - 1));
        assertEquals(many, SendCursor.UNANSWERED_RESENDS_MAX + sent.size(), "there was enough left for all the others");
    }

    private static SessionResult applied(long sequence) {
        return new SessionResult(sequence, Status.APPLIED, new Position(1, 0), new byte[0]);
    }

    @Test
    void overdueCommandIsRefusedIfQueuedAndUnknownIfSent() {
        submit(1, 50);
        tick(50);
        assertOutcomes("1 NO_LEADER");
        client.onHomeConnected(LIMITS, 60);
        submit(2, 100);
        client.flush(60);
        client.onAttached(client.id(), 1, 500, 65);
        client.flush(65);
        result(70, 1, Status.APPLIED);
        assertSent("attach", "open 1/1", "2/2");
        tick(100);
        assertOutcomes("2 unknown 2");
        client.onHomeLost();
        client.onHomeConnected(LIMITS, 110);
        client.flush(110);
        client.onAttached(client.id(), 2, 500, 115);
        client.flush(115);
        assertSent("attach", "2/2");
        result(120, 2, Status.APPLIED);
        assertOutcomes();
        assertFalse(client.isBusy());
    }

    @Test
    void commandsWithoutEffectMoveToTheNewSessionInOrder() {
        open();
        client.onHomeLost();
        submit(3, 5_000);
        submit(4, 5_000);
        submit(5, 5_000);
        client.onHomeConnected(LIMITS, 20);
        client.flush(20);
        client.onAttached(client.id(), 1, 400, 25);
        client.flush(25);
        assertSent("attach", "open 1/1", "2/2", "3/2", "4/2", "5/2");
        SessionId before = client.id();
        result(30, 1, Status.EXPIRED);
        // Only the commands that went through the earlier attachment may have taken effect.
        assertOutcomes("1 unknown 2", "2 unknown 3");
        assertSent("detach", "attach");
        assertNotEquals(before, client.id());
        client.onResults(before, List.of(new SessionResult(4, Status.EXPIRED, null, new byte[0])), 31);
        client.onAttached(client.id(), 1, 9_999, 35);
        client.flush(35);
        result(40, 1, Status.APPLIED);
        assertSent("open 1/1", "2/2", "3/2", "4/2");
        for (int sequence = 2; sequence <= 4; sequence++) {
            result(45, sequence, Status.APPLIED);
        }
        assertOutcomes("3 done", "4 done", "5 done");
        assertTrue(!Arrays.equals(openings.get(0), openings.get(openings.size() - 1)));
    }

    @Test
    void expiryInsideASnapshotLeavesOutcomesUnknown() {
        open();
        client.onAttached(client.id(), 1, 99_000, 20); // unsolicited
        client.flush(20);
        assertSent("open 1/1", "2/2", "3/2");
        result(25, 1, Status.EXPIRED);
        assertOutcomes("1 unknown 2", "2 unknown 3");
    }

    @Test
    void anIdleSessionIsKeptAliveWithItsOpening() {
        open();
        result(20, 2, Status.APPLIED);
        result(20, 3, Status.APPLIED);
        tick(3_009);
        assertSent();
        tick(3_010);
        assertSent("open 1/1");
        assertTrue(Arrays.equals(openings.get(0), openings.get(1)));
        tick(3_310);
        assertSent("open 1/1");
        result(3_320, 1, Status.RESULT_GONE);
        tick(6_309);
        assertSent();
        tick(6_310);
        assertSent("open 1/1");
        assertOutcomes("1 done", "2 done");
    }

    @Test
    void anIdleSessionThatMayExpireSendsNothingUntilTheNextCommand() {
        client.letExpireWhenIdle();
        open();
        SessionId first = client.id();
        result(20, 2, Status.APPLIED);
        result(20, 3, Status.APPLIED);
        tick(3_009);
        assertSent();
        tick(3_010);
        assertSent("detach");
        tick(100_000);
        assertSent();

        submit(3, 200_000);
        tick(100_001);
        attached(100_002, 1);
        result(100_003, 1, Status.APPLIED);
        assertSent("attach", "open 1/1", "2/2");
        assertNotEquals(first, client.id());
    }

    @Test
    void refusedOpeningIsRetriedWithAnotherId() {
        submit(1, 5_000);
        client.onHomeConnected(LIMITS, 0);
        client.flush(0);
        client.onAttached(client.id(), 1, 500, 5);
        client.flush(5);
        SessionId first = client.id();
        result(10, 1, Status.COLLISION);
        assertNotEquals(first, client.id());
        client.onAttached(client.id(), 1, 500, 15);
        client.flush(15);
        result(20, 1, Status.REFUSED_TOO_MANY_SESSIONS);
        client.onAttached(client.id(), 1, 500, 25);
        tick(29);
        assertSent("attach", "open 1/1", "detach", "attach", "open 1/1", "detach", "attach");
        tick(30);
        assertSent("open 1/1");
    }

    @Test
    void closingWaitsForTheAnswersAndClosesTheSession() {
        open();
        client.close();
        submit(9, 5_000);
        client.flush(11);
        assertOutcomes("9 CLOSED");
        result(20, 2, Status.APPLIED);
        assertSent();
        result(20, 3, Status.APPLIED);
        assertSent("close 4/4");
        assertFalse(client.isClosed());
        result(21, 4, Status.APPLIED);
        assertTrue(client.isClosed());
    }

    @Test
    void anIdleSessionAcknowledgesLargeResultsOnceAndExpectsNoAnswer() {
        open();
        largeResult(20, 2);
        assertSent();
        result(20, 3, Status.APPLIED);
        assertSent("close 1/4");
        assertFalse(client.isBusy());

        tick(1_000);
        assertSent();
        submit(3, 5_000);
        client.flush(1_001);
        assertSent("4/4");
    }

    private void largeResult(long now, long sequence) {
        byte[] bytes = new byte[ClientSession.IDLE_RESULT_BYTES_MAX];
        client.onResults(
                client.id(), List.of(new SessionResult(sequence, Status.APPLIED, new Position(1, 0), bytes)), now);
        client.flush(now);
    }

    @Test
    void homeThatChangesDuringCloseStillHasTheResults() {
        open();
        client.close();
        client.flush(11);
        assertSent();
        client.onHomeLost();
        client.onHomeConnected(LIMITS, 20);
        client.flush(20);
        client.onResults(client.id(), List.of(applied(2), applied(3)), 21);
        attached(21, 4);
        assertOutcomes("1 done", "2 done");
        assertSent("attach", "close 4/4");
    }

    @Test
    void abandonCompletesAllCommands() {
        open();
        submit(3, 5_000);
        client.abandon();
        assertOutcomes("3 CLOSED", "1 unknown 2", "2 unknown 3");
        submit(4, 5_000);
        assertOutcomes("4 CLOSED");
    }

    @Test
    void unknownOutcomeCanBeQueriedLater() {
        open();
        tick(5_000);
        assertOutcomes("1 unknown 2", "2 unknown 3");

        query(20, client.id(), 2, 9_000);
        query(30, client.id(), 3, 5_500);
        query(40, new SessionId(0, 99), 3, 9_000);
        assertOutcomes("40 unknown 3");
        result(5_100, 2, Status.APPLIED);
        assertOutcomes("20 done");
        query(21, client.id(), 2, 9_000);
        assertOutcomes("21 done");
        client.tick(5_500);
        assertOutcomes("30 unknown 3");
        result(5_600, 3, Status.RESULT_GONE);
        query(31, client.id(), 3, 9_000);
        assertOutcomes("31 gone");
    }

    @Test
    void commandsThatTheNewHomeSawUnappliedAreRepeatedAfterAnExpiry() {
        open();
        move(20, 2);
        result(30, 2, Status.EXPIRED);
        assertOutcomes();
        openNext(40);
        assertSent("2/2", "3/2");
        result(50, 2, Status.APPLIED);
        result(50, 3, Status.APPLIED);
        assertOutcomes("1 done", "2 done");
    }

    @Test
    void commandsPastTheirDeadlineAreNotRepeatedAfterAnExpiry() {
        open();
        SessionId expired = client.id();
        tick(5_000);
        assertOutcomes("1 unknown 2", "2 unknown 3");
        query(20, expired, 2, 9_000);
        result(5_001, 2, Status.EXPIRED);
        assertOutcomes("20 SESSION_EXPIRED");
        assertFalse(client.isBusy());
    }

    @Test
    void expiryDuringCloseRepeatsTheCommandsAndClosesTheNewSessionOnce() {
        open();
        client.close();
        client.flush(11);
        result(20, 2, Status.EXPIRED);
        openNext(30);
        assertSent("2/2", "3/2");
        result(40, 2, Status.APPLIED);
        result(40, 3, Status.APPLIED);
        assertSent("close 4/4");
    }

    @Test
    void resultOfAnEarlierSessionIsIgnored() {
        open();
        SessionId expired = client.id();
        result(20, 2, Status.EXPIRED);
        openNext(30);
        client.onResults(expired, List.of(applied(2)), 40);
        assertOutcomes();
    }

    @Test
    void fullSessionTableRemainsTheReasonAfterTheNextAttachment() {
        submit(1, 100);
        move(0, 1);
        result(10, 1, Status.REFUSED_TOO_MANY_SESSIONS);
        attached(15, 1);
        tick(100);
        assertOutcomes("1 OVERLOADED");
        assertTrue(lastOutcome.toString().contains("all 65536 sessions of the cluster are in use"), "" + lastOutcome);
    }

    @Test
    void queuedCommandReportsTheCurrentObstacle() {
        submit(1, 100);
        submit(2, 200);
        move(0, 1);
        tick(100);
        assertEquals(ClientRefusals.NOT_OPENED, lastOutcome);
        client.onHomeLost();
        tick(200);
        assertEquals(new CommandOutcome.Refused(CommandOutcome.Reason.NO_LEADER, "no home"), lastOutcome);
    }

    @Test
    void oldRefusalOfTheOpeningFromALaggingNodeDoesNotEndTheSession() {
        open();
        move(20, 1);
        submit(3, 5_000);
        client.flush(20);
        result(30, 1, Status.REFUSED_TOO_MANY_SESSIONS);
        assertSent("4/2");
        result(40, 2, Status.APPLIED);
        assertOutcomes("1 done");
    }

    @Test
    void rejectedCommandPassesItsSequenceToTheNextCommand() {
        open();
        submit(3, 5_000);
        client.flush(11);
        assertSent("4/2");
        reject(20, 3, true);
        assertOutcomes("2 INVALID");
        assertEquals(new CommandOutcome.Refused(CommandOutcome.Reason.INVALID, "no such account"), lastOutcome);
        assertSent();
        result(30, 2, Status.APPLIED);
        assertSent("attach");
        attached(40, 3);
        assertSent("3/3");
        result(50, 3, Status.APPLIED);
        assertOutcomes("1 done", "3 done");
    }

    @Test
    void rejectedCommandThatAnotherNodeReceivedIsUnknown() {
        open();
        move(20, 2);
        reject(30, 2, true);
        assertOutcomes("1 unknown 2");
        attached(40, 2);
        assertSent("attach", "close 2/2", "3/2");
        result(50, 2, Status.APPLIED);
        query(20, client.id(), 2, 9_000);
        assertOutcomes("20 unknown 2");
        result(50, 3, Status.EXPIRED);
        openNext(60);
        result(70, 2, Status.APPLIED);
        assertOutcomes("2 done");
    }

    @Test
    void rejectedCommandThatTheHomeForwardedEarlierIsUnknown() {
        open();
        reject(20, 2, false);
        assertOutcomes("1 unknown 2");
    }

    @Test
    void rejectionOfAnAnsweredCommandRenewsTheAttachment() {
        open();
        result(15, 2, Status.APPLIED);
        reject(20, 2, true);
        assertSent("attach");
        assertOutcomes("1 done");
    }

    @Test
    void sequenceThatACallerHoldsAsTokenIsNotReused() {
        open();
        SessionId first = client.id();
        tick(5_000);
        assertOutcomes("1 unknown 2", "2 unknown 3");
        sent.clear();
        submit(3, 9_000);
        reject(5_010, 2, true);
        openNext(5_020);
        result(5_030, 2, Status.APPLIED);
        query(20, first, 2, 9_000);
        query(30, first, 3, 9_000);
        assertOutcomes("3 done", "20 INVALID", "30 SESSION_EXPIRED");
    }

    @Test
    void resendsAfterALockHaveNoLimitsButLaterOnesDo() {
        int many = 3 * SendCursor.UNANSWERED_RESENDS_MAX;
        ClientSession busy = new ClientSession(
                new Port(),
                new SessionSettings(many, 1 << 20, 90_000, 300),
                new RetryBudget(2, 0, 0, 0),
                new RetryBackoff(10, 80, bound -> bound - 1),
                random::nextLong);
        for (int i = 0; i < many; i++) {
            busy.submit(new PendingCommand(new byte[1], 90_000, outcome -> {}));
        }
        busy.onHomeConnected(LIMITS, 0);
        busy.flush(0);
        busy.onAttached(busy.id(), 2, 500, 0);
        busy.flush(0);

        for (int now = 1; now <= 3; now++) {
            sent.clear();
            busy.onGap(busy.id(), SessionTable.LOCK_ENDED_GAP, now);
            busy.onGap(busy.id(), 2, now);
            busy.flush(now);
            busy.onGap(busy.id(), 2, now); // caused by a command that was still in flight
            busy.flush(now);
            assertEquals(many, sent.size());
        }

        sent.clear();
        busy.tick(300);
        busy.flush(300);
        assertSent("2/2", "3/2");
    }
}

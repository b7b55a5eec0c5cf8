// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Decline;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionResult.Status;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** "a2 as 4 after 2" is the second command of key a, with the sequence number 4 and the predecessor 2. */
final class DeferredCommandsTest implements ClientSession.Port {
    private static final long DEADLINE_MILLIS = 5_000;

    private final List<String> sent = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    private final ClientSession session = new ClientSession(
            this,
            new SessionSettings(100, 10_000, 90_000, 30_000),
            new RetryBudget(100, 0, 0, 0),
            new RetryBackoff(10, 80, 1),
            new SplittableRandom(7)::nextLong);
    private long nowMillis;

    /** Leaves a1, b1 and a2 in flight, with the sequence numbers 2 to 4. */
    DeferredCommandsTest() {
        submit("a1", "b1", "a2");
        session.onHomeConnected(new NodeLimits(100, 10_000, 10, 1_000, 4_096), 0);
        attach(1);
        answer(1, Status.APPLIED, new byte[] {1});
        assertSent("a1 as 2 after 1", "b1 as 3 after 1", "a2 as 4 after 2");
    }

    @Override
    public void attach(SessionId id, long boot) {}

    private void attach(long nextSequence) {
        session.flush(nowMillis);
        session.onAttached(session.id(), nextSequence, 0, nowMillis);
        session.flush(nowMillis);
    }

    @Override
    public void detach(SessionId id) {}

    @Override
    public void send(Command command) {
        if (command.kind() == Command.Kind.COMMAND) {
            sent.add(new String(command.payload(), StandardCharsets.UTF_8) + " as " + command.sequence() + " after "
                    + command.predecessor());
        }
    }

    @Override
    public void leaveHome(String reason) {
        throw new AssertionError(reason);
    }

    @Override
    public String describeMissingHome() {
        return "no home";
    }

    private void submit(String... names) {
        for (String name : names) {
            var command = new PendingCommand(
                    name.getBytes(StandardCharsets.UTF_8),
                    nowMillis + DEADLINE_MILLIS,
                    outcome -> outcomes.add(name + " " + outcome.getClass().getSimpleName()));
            command.setOrderingKey(name.equals("keyless") ? PendingCommand.NO_ORDERING_KEY : name.charAt(0));
            session.submit(command);
        }
        session.flush(nowMillis);
    }

    private void answer(long sequence, Status status, byte[] bytes) {
        session.onResults(session.id(), List.of(new SessionResult(sequence, status, Position.FIRST, bytes)), nowMillis);
        session.flush(nowMillis);
    }

    private void apply(long sequence) {
        answer(sequence, Status.APPLIED, new byte[0]);
    }

    private void defer(long sequence) {
        answer(sequence, Status.DECLINED, Decline.DEFERRED.encode());
    }

    private void advance(long millis) {
        nowMillis += millis;
        session.tick(nowMillis);
        session.flush(nowMillis);
    }

    private void assertSent(String... expected) {
        assertEquals(List.of(expected), sent);
        sent.clear();
    }

    @Test
    void otherKeysContinueWhileOneKeyReturnsInOrder() {
        defer(2);
        submit("a3", "b2", "keyless");
        assertSent("b2 as 5 after 3", "keyless as 6 after 0");
        apply(3);
        assertSent();
        defer(4);
        assertSent("a1 as 7 after 1", "a2 as 8 after 7", "a3 as 9 after 8");
        assertEquals(List.of("b1 Applied"), outcomes);
    }

    @Test
    void aKeyStaysHeldWhileAnEarlierResultIsMissing() {
        defer(4);
        apply(3);
        assertSent();
        defer(2);
        assertSent("a1 as 5 after 1", "a2 as 6 after 5");
    }

    @Test
    void thePauseGrowsWithTheWaitUpToALimit() {
        apply(2);
        apply(3);
        defer(4);
        assertSent("a2 as 5 after 1");
        advance(40);
        defer(5);
        advance(9);
        assertSent();
        assertTrue(session.isBusy());
        advance(1);
        assertSent("a2 as 6 after 1");
        advance(1_000);
        defer(6);
        advance(49);
        assertSent();
        advance(1);
        assertSent("a2 as 7 after 1");
    }

    @Test
    void noCommandIsRepeatedAfterItsDeadline() {
        defer(2);
        apply(3);
        advance(DEADLINE_MILLIS);
        defer(4);
        assertEquals(List.of("b1 Applied", "a1 Refused", "a2 Unknown"), outcomes);
        assertSent();
        assertFalse(session.isBusy());
    }

    @Test
    void aRejectedCommandIsNoPredecessor() {
        session.onRejected(session.id(), 3, true, "invalid", nowMillis);
        defer(2);
        attach(3);
        assertSent("a1 as 3 after 1", "a2 as 4 after 3");
    }

    @Test
    void aKeyForgetsTheSequenceOfItsRejectedCommand() {
        session.onRejected(session.id(), 4, true, "invalid", nowMillis);
        defer(2);
        apply(3);
        attach(4);

        assertSent("a1 as 4 after 1");
    }

    @Test
    void aCloseThatHasReplacedADeferredCommandIsNotRepeated() {
        apply(2);
        apply(3);
        session.onRejected(session.id(), 4, false, "invalid", nowMillis);
        defer(4);

        assertFalse(session.isBusy());
    }

    @Test
    void anEvictedResultBeforeADeferralIsUnknown() {
        defer(4);
        attach(5);

        assertEquals(List.of("a1 Unknown", "b1 Unknown"), outcomes);
        assertSent("a2 as 5 after 1");
    }

    @Test
    void aNewSessionKeepsTheOrderAndNeedsANewOffer() {
        defer(2);
        submit("a3");
        answer(3, Status.EXPIRED, new byte[0]);
        attach(1);
        apply(1);
        assertSent("a1 as 2 after 0", "a2 as 3 after 0", "a3 as 4 after 0", "b1 as 5 after 0");
    }

    @Test
    void aFenceRefusesTheHeldCommandsToo() {
        defer(2);
        answer(3, Status.KEY_MOVED, new GroupRange(5, HashSlotRange.ALL, 8_192, false).encode());
        assertEquals(List.of("b1 Refused", "a2 Refused", "a1 Refused"), outcomes);
        assertFalse(session.isBusy());
    }
}

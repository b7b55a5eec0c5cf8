// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.GoldenFile;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Decline;
import io.paxos.internal.session.SessionResult.Status;
import io.paxos.internal.session.SessionTable.Fate;
import io.paxos.internal.session.SessionTable.Verdict;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Commands that a split or a lock refuses. Every later release must read the samples of levels 5, 6 and 11. */
class SessionRefusalTest {

    private static final SessionId CLIENT = new SessionId(0, 7);
    private static final SessionId NODE = new SessionId(1, 9);
    private static final Position POSITION = new Position(3, 0);
    private static final byte[] RANGE = new GroupRange(5, HashSlotRange.ALL, 8_192, false).encode();

    private SessionTable table = new SessionTable();

    private Verdict judge(SessionId session, long sequence, long acknowledgedBelow) {
        return table.judge(new Command(Command.Kind.COMMAND, session, 1, sequence, acknowledgedBelow, new byte[0]), 0);
    }

    private void open(SessionId session, long boot) {
        byte[] opening = SessionOpening.at(0, 1, 2, 1_000).encode();
        assertEquals(
                Verdict.APPLY, table.judge(new Command(Command.Kind.SESSION_OPEN, session, boot, 1, 0, opening), 0));
        table.applied(POSITION, new byte[0]);
    }

    private void apply(SessionId session, long sequence, long acknowledgedBelow) {
        assertEquals(Verdict.APPLY, judge(session, sequence, acknowledgedBelow));
        table.applied(POSITION, new byte[] {1});
    }

    private void refuse(SessionId session, long sequence) {
        assertEquals(Verdict.APPLY, judge(session, sequence, 0));
        table.refused(POSITION, RANGE);
    }

    private byte[] reload() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        table.writeTo(new DataOutputStream(bytes));
        table = SessionTable.readFrom(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        return bytes.toByteArray();
    }

    private List<String> resultsOf(SessionId session) {
        return table.resultsOf(session, 1).stream()
                .map(result -> result.sequence() + " " + result.status())
                .toList();
    }

    private List<Fate> fatesOfNode() {
        return LongStream.rangeClosed(2, 5)
                .mapToObj(each -> table.fateOf(NODE, 1, each))
                .toList();
    }

    private Command accept(long sequence, long acknowledgedBelow, long predecessor) {
        Command command = Command.deferrable(CLIENT, sequence, acknowledgedBelow, predecessor, new byte[0]);
        assertEquals(Verdict.APPLY, table.judge(command, 0));
        return command;
    }

    @Test
    void aDeferralCountsUntilAnAcceptedCommandAcknowledgesIt() throws IOException {
        open(CLIENT, 1);
        assertTrue(table.tryDefer(POSITION, accept(2, 2, 1)).isDeferral());
        assertEquals(Verdict.GAP, judge(CLIENT, 9, 3));
        assertArrayEquals(GoldenFile.read("exchange", "sessions-v11.hex"), reload());

        assertFalse(table.followsDeferred(accept(3, 2, 1)));
        table.applied(POSITION, new byte[0]);
        assertTrue(table.followsDeferred(accept(4, 2, 2)));
        table.applied(POSITION, new byte[0]);
        assertFalse(table.followsDeferred(accept(5, 3, 2)));
    }

    @Test
    void aCommandWithoutAPredecessorIsNeverDeferred() {
        open(CLIENT, 1);
        var command = new Command(Command.Kind.COMMAND, CLIENT, 1, 2, 2, new byte[0]);

        assertEquals(Verdict.APPLY, table.judge(command, 0));
        assertNull(table.tryDefer(POSITION, command));
    }

    @Test
    void atTheLimitOfDeferralsOnlySuccessorsAreDeferred() throws IOException {
        open(CLIENT, 1);
        long next = 2 + SessionTable.DEFERRED_MAX;
        LongStream.range(2, next).forEach(each -> assertNotNull(table.tryDefer(POSITION, accept(each, 2, 1))));
        reload();

        assertNull(table.tryDefer(POSITION, accept(next, 2, 1)));
        table.postpone();
        assertNotNull(table.tryDefer(POSITION, accept(next, 2, 2)));
    }

    @Test
    void aCommandKeepsItsPredecessorInTheLog() throws IOException {
        byte[] sample = GoldenFile.read("exchange", "deferrable-command.hex");
        Command command = Command.deferrable(CLIENT, 5, 2, 3, new byte[] {9});
        ByteBuffer encoded = ByteBuffer.allocate(command.encodedLength());
        Batch.encode(command.with(CLIENT, command.payload()), encoded);

        assertArrayEquals(sample, encoded.array());
        assertEquals(command, Batch.decodeCommand(ByteBuffer.wrap(sample)));
        assertThrows(IllegalArgumentException.class, () -> Command.deferrable(CLIENT, 5, 2, 5, sample));
        assertThrows(IllegalArgumentException.class, () -> Command.deferrable(NODE, 5, 2, 3, sample));
    }

    @Test
    void aRefusalFencesAClientUntilItResumes() throws IOException {
        open(CLIENT, 1);
        apply(CLIENT, 2, 2);
        refuse(CLIENT, 3);

        assertArrayEquals(GoldenFile.read("split", "sessions-v5.hex"), reload());
        assertEquals(Verdict.FENCED, judge(CLIENT, 3, 0));
        assertEquals(Verdict.FENCED, judge(CLIENT, 4, 0));
        assertEquals(Status.KEY_MOVED, table.fence().status());
        assertEquals(3, table.nextSequence(CLIENT, 1));
        assertEquals(List.of("2 APPLIED", "3 KEY_MOVED"), resultsOf(CLIENT));

        assertEquals(Verdict.DUPLICATE, table.judge(SessionOpening.resumptionOf(CLIENT), 0));
        apply(CLIENT, 3, 0);
        assertEquals(Verdict.OUT_OF_RANGE, table.judge(SessionOpening.resumptionOf(CLIENT), 0));
    }

    @Test
    void aNodeContinuesAndNeverLearnsThatARefusedCommandTookEffect() throws IOException {
        open(NODE, 1);
        refuse(NODE, 2);
        apply(NODE, 3, 0);
        refuse(NODE, 4);
        apply(NODE, 5, 0);
        assertEquals(List.of(Fate.NEVER, Fate.TOOK_EFFECT, Fate.NEVER, Fate.TOOK_EFFECT), fatesOfNode());

        apply(NODE, 6, 6);
        reload();
        assertEquals(List.of(Fate.FORGOTTEN, Fate.FORGOTTEN, Fate.NEVER, Fate.TOOK_EFFECT), fatesOfNode());
        assertEquals(List.of("4 KEY_MOVED", "6 APPLIED"), resultsOf(NODE));

        open(NODE, 2);
        reload();
        assertEquals(List.of(Fate.FORGOTTEN, Fate.FORGOTTEN, Fate.FORGOTTEN, Fate.TOOK_EFFECT), fatesOfNode());
    }

    @Test
    void aDeclinedCommandOutlastsItsCachedResult() throws IOException {
        open(CLIENT, 1);
        assertEquals(Verdict.APPLY, judge(CLIENT, 2, 0));
        table.postpone();
        assertEquals(Verdict.GAP, judge(CLIENT, 3, 0));
        for (long sequence = 2; sequence <= 3; sequence++) {
            assertEquals(Verdict.APPLY, judge(CLIENT, sequence, 0));
            table.declined(POSITION, Decline.LOCKED);
        }
        apply(CLIENT, 4, 4);
        refuse(CLIENT, 5);
        assertArrayEquals(GoldenFile.read("exchange", "sessions-v6.hex"), reload());

        assertEquals(List.of("3 DECLINED", "4 APPLIED", "5 KEY_MOVED"), resultsOf(CLIENT));
        assertEquals(
                List.of(Fate.FORGOTTEN, Fate.NEVER, Fate.TOOK_EFFECT),
                LongStream.rangeClosed(2, 4)
                        .mapToObj(each -> table.fateOf(CLIENT, 1, each))
                        .toList());
    }
}

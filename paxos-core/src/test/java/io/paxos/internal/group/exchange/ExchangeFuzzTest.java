// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static io.paxos.internal.group.exchange.ExchangeLimits.STANDARD;
import static io.paxos.internal.group.exchange.ScriptedGroup.bytes;
import static io.paxos.internal.group.exchange.ScriptedGroup.commands;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.build.GoldenFile;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.GroupSections;
import io.paxos.internal.group.exchange.ExchangeCommand.Advance;
import io.paxos.internal.group.exchange.ExchangeCommand.Answer;
import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeCommand.Existence;
import io.paxos.internal.group.exchange.ExchangeCommand.Lookup;
import io.paxos.internal.group.exchange.ExchangeCommand.NarrowHold;
import io.paxos.internal.group.exchange.ExchangeCommand.Part;
import io.paxos.internal.group.exchange.ExchangeCommand.Pause;
import io.paxos.internal.group.exchange.ExchangeCommand.Receipt;
import io.paxos.internal.group.exchange.ExchangeCommand.Replies;
import io.paxos.internal.group.exchange.ExchangeCommand.Request;
import io.paxos.internal.group.exchange.ExchangeCommand.Requests;
import io.paxos.internal.group.exchange.ExchangeCommand.Route;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.internal.group.exchange.ExchangeCommand.Seniority;
import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.internal.group.exchange.ExchangeCommand.Submission;
import io.paxos.internal.group.exchange.ExchangeCommand.Unlock;
import io.paxos.internal.model.Command;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes are refused as malformed, or they decode to a value that survives its encoding. */
final class ExchangeFuzzTest {
    private static final Position ID = new Position(7, 1);
    private static final Route ROUTE = new Route(2, HashSlotRange.ALL, false);
    private static final NarrowHold HOLD =
            new NarrowHold(new Envelope.Target(8_192), List.of(Envelope.Target.ofGroup(9)));
    private static final Requests WAITING = new Requests(
            new Sender(1, 0),
            ID,
            List.of(
                    new Request(ID, Step.LOCK, commands("8193 a"), null, null),
                    new Request(new Position(8, 0), Step.DECIDE, commands("8193 b"), null, null)));
    private static final int TYPES_OF_VERSION_1 = 8;

    static Stream<byte[]> inputs() {
        ScriptedGroup group = new ScriptedGroup();
        var submission =
                new Submission(List.of(new Part(1, commands("1 a")), new Part(2, commands("2 b"))), null, false);
        group.send(GroupMessage.toKey(bytes("k"), bytes("2 m")).ifRefused(bytes("1 r")));
        byte[] reply = group.log(submission);
        Stream<ExchangeCommand> all = Stream.of(
                submission,
                new Requests(
                        new Sender(1, 0),
                        ID,
                        List.of(new Request(ID, Step.PREPARE, commands("2 b"), "invalid", new Seniority(1, 2)))),
                new Replies(2, List.of(new Answer(ID, Step.COMMIT, TransactionReply.decode(reply)))),
                new Delivery(new Sender(1, 0), ROUTE, group.tables.outbox().next(ROUTE, 100)),
                new Receipt(ROUTE, ID),
                new Lookup(2, Existence.EXISTS, ID),
                new Pause(0),
                new Unlock(1, true));
        return Stream.concat(
                Stream.concat(all, ofVersion2()).map(ExchangeCodec::encode),
                Stream.of(reply, group.tables.encodeSection(), sectionOfVersion2(), new byte[0]));
    }

    private static Stream<ExchangeCommand> ofVersion2() {
        var message = new Envelope(ID, Envelope.Type.COMMAND, new Envelope.Target(7), bytes("7 m"), null);
        return Stream.of(
                new Advance(),
                new Delivery(new Sender(1, 0), ROUTE, List.of(message), 5),
                HOLD,
                new Submission(List.of(new Part(1, commands("1 a")), new Part(2, commands("2 b"))), null, true),
                new Pause(50, List.of(7)),
                WAITING);
    }

    /** A child with a narrowed hold, a held child, an aborted transaction, a lock, a waiter and a pause. */
    private static byte[] sectionOfVersion2() {
        ScriptedGroup group = new ScriptedGroup();
        group.send(GroupMessage.toGroup(9, bytes("9 m")));
        group.tables.onRangeChanged(++group.slot, null, new GroupRange(1, HashSlotRange.ALL, 8_192, false));
        group.tables = group.tables.forChild();
        var cut = new GroupRange(2, new HashSlotRange(8_192, 8_192), 4_096, false);
        group.tables.onRangeChanged(++group.slot, null, cut);
        group.range = GroupRange.settled(3, cut.served());
        group.tables.onRangeChanged(++group.slot, cut, group.range);
        group.log(HOLD);
        group.log(new Submission(List.of(new Part(1, commands("8192 a")), new Part(2, commands("2 b"))), null, false));
        var timeout = TransactionReply.of(TransactionReply.Status.UNREACHABLE);
        group.log(new Replies(2, List.of(new Answer(new Position(group.slot, 0), Step.LOCK, timeout))));
        group.log(WAITING);
        group.log(new Pause(50, List.of(7)));
        return group.tables.encodeSection();
    }

    @MethodSource("inputs")
    @FuzzTest(maxDuration = "3m")
    void bytesAreRefusedOrSurviveTheirEncoding(byte[] bytes) {
        for (Command.Kind kind : List.of(Command.Kind.TRANSACTION, Command.Kind.EXCHANGE)) {
            check(
                    bytes,
                    each -> ExchangeCodec.encode(
                            ExchangeCodec.decode(new Command(kind, new SessionId(0, 1), 1, 2, 0, each))));
        }
        check(
                bytes,
                each -> QueuedRequest.decode(each).writeTo(FieldBuffer.empty()).toArray());
        check(bytes, each -> TransactionReply.decode(each).encode());
        check(bytes, each -> ExchangeCodec.encodeReplies(ExchangeCodec.decodeReplies(each)));
        check(bytes, each -> {
            ExchangeTables tables = ExchangeTables.readSection(ByteBuffer.wrap(each), STANDARD);
            return tables == null ? each : tables.encodeSection();
        });
    }

    @Test
    void theSamplesKeepTheirBytes() throws IOException {
        ByteArrayOutputStream commands = new ByteArrayOutputStream();
        inputs().limit(TYPES_OF_VERSION_1).forEach(commands::writeBytes);

        assertArrayEquals(GoldenFile.read("exchange", "commands-v1.hex"), commands.toByteArray());
    }

    @Test
    void theSamplesOfVersion2KeepTheirBytes() throws IOException {
        ByteArrayOutputStream commands = new ByteArrayOutputStream();
        ofVersion2().map(each -> ExchangeCodec.encode(each, true)).forEach(commands::writeBytes);

        assertArrayEquals(GoldenFile.read("exchange", "commands-v2.hex"), commands.toByteArray());
        assertArrayEquals(GoldenFile.read("exchange", "tables-v2.hex"), sectionOfVersion2());
        assertTrue(GroupSections.hasExchange(sectionOfVersion2()));
        assertEquals(10, ExchangeCommand.class.getPermittedSubclasses().length, "a new command needs a sample");
    }

    @Test
    void theReplyToAQueuedPartKeepsItsBytes() throws IOException {
        byte[] golden = GoldenFile.read("exchange", "replies-v2.hex");
        ScriptedGroup group = new ScriptedGroup();
        group.log(new Advance());

        assertArrayEquals(golden, group.log(WAITING));
        assertEquals(
                TransactionReply.Status.QUEUED,
                ExchangeCodec.decodeReplies(golden).get(1).status());
    }

    private static void check(byte[] bytes, UnaryOperator<byte[]> decodeAndEncode) {
        byte[] encoded;
        try {
            encoded = decodeAndEncode.apply(bytes);
        } catch (MalformedFrameException malformed) {
            assertNotNull(malformed.getMessage());
            return;
        }
        assertArrayEquals(encoded, decodeAndEncode.apply(encoded));
    }
}

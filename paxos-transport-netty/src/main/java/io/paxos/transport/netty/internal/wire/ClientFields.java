// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.wire.ClientMessage.Coded;
import io.paxos.transport.netty.internal.wire.ClientMessage.LeaderHint;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadRequest;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.Reason;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the body of each {@link ClientMessage}, as {@code docs/reference/client-protocol.md} specifies.
 * Commands, reads, pages and their answers are written without a copy. {@link ControlFields} encodes all other
 * messages.
 */
public final class ClientFields {
    /** The size of a result, without the state machine's bytes. */
    public static final int RESULT_OVERHEAD_BYTES = 8 + 1 + 12 + 4;

    /** The size of an answer to a read, without the state machine's bytes. */
    public static final int ANSWER_OVERHEAD_BYTES = 8 + 1 + 8 + 8 + 4;

    /** The size of a read, without its query. */
    static final int READ_OVERHEAD_BYTES = 8 + 1 + 8 + 4 + 4;

    /** Maximum size of a message body before the first element of its list. */
    static final int LIST_HEADER_BYTES_MAX = 16 + 4;

    /** Maximum length of a text, in characters. */
    static final int TEXT_LENGTH_MAX = 512;

    private static final int SESSION_BYTES = 16;
    private static final byte[] NO_BYTES = {};

    // values() makes a new array each time.
    private static final Reason[] REASONS = Reason.values();
    private static final ReadStatus[] READ_STATUSES = ReadStatus.values();

    /** The code of a right is its index plus one. */
    static final List<ClientRight> RIGHTS = List.of(ClientRight.READ, ClientRight.WRITE, ClientRight.ADMIN);

    private ClientFields() {}

    // ---- lengths ----------------------------------------------------------------------------------------------------

    static long length(ClientMessage message) {
        if (message instanceof ClientMessage.Submit submit) {
            long length = 4;
            for (Command command : submit.commands()) {
                length += command.encodedLength();
            }
            return length;
        }
        if (message instanceof ClientMessage.Results results) {
            long length = SESSION_BYTES + 4;
            for (SessionResult result : results.results()) {
                length += RESULT_OVERHEAD_BYTES + result.result().length;
            }
            return length;
        }
        if (message instanceof ClientMessage.Reads reads) {
            long length = 4;
            for (ReadRequest read : reads.reads()) {
                length += READ_OVERHEAD_BYTES + read.query().length;
            }
            return length;
        }
        if (message instanceof ClientMessage.Answers answers) {
            long length = 4;
            for (ReadAnswer answer : answers.answers()) {
                length += ANSWER_OVERHEAD_BYTES + answer.bytes().length;
            }
            return length;
        }
        return message instanceof ClientMessage.Page page
                ? LogFields.length(page)
                : ControlFields.encode(message).length;
    }

    static long textLength(String text) {
        return 2L + Math.min(text.length(), TEXT_LENGTH_MAX);
    }

    // ---- writing ----------------------------------------------------------------------------------------------------

    static void write(ClientMessage message, ByteBuffer out) {
        switch (message) {
            case ClientMessage.Submit submit -> {
                out.putInt(submit.commands().size());
                for (Command command : submit.commands()) {
                    Batch.encode(command, out);
                }
            }
            case ClientMessage.Results results -> {
                write(results.session(), out);
                out.putInt(results.results().size());
                for (SessionResult result : results.results()) {
                    out.putLong(result.sequence()).put(result.status().code());
                    write(result.position(), out);
                    out.putInt(result.result().length).put(result.result());
                }
            }
            case ClientMessage.Reads reads -> {
                out.putInt(reads.reads().size());
                for (ReadRequest read : reads.reads()) {
                    out.putLong(read.id());
                    ReadLevelCodec.write(read.level(), out);
                    out.putInt(read.timeoutMillis());
                    out.putInt(read.query().length).put(read.query());
                }
            }
            case ClientMessage.Answers answers -> {
                out.putInt(answers.answers().size());
                for (ReadAnswer answer : answers.answers()) {
                    out.putLong(answer.id()).put((byte) answer.status().code());
                    out.putLong(answer.slot()).putLong(answer.ageMillis());
                    out.putInt(answer.bytes().length).put(answer.bytes());
                }
            }
            case ClientMessage.Page page -> LogFields.write(page, out);
            default -> out.put(ControlFields.encode(message));
        }
    }

    /** Returns a text with its length. Replaces everything except printable ASCII, because the receiver may log it. */
    static byte[] encode(String text) {
        int length = Math.min(text.length(), TEXT_LENGTH_MAX);
        ByteBuffer out = ByteBuffer.allocate(Short.BYTES + length).putShort((short) length);
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            out.put((byte) (c >= ' ' && c <= '~' ? c : '?'));
        }
        return out.array();
    }

    static void write(SessionId session, ByteBuffer out) {
        out.putLong(session.owner()).putLong(session.tag());
    }

    static void write(@Nullable Position position, ByteBuffer out) {
        out.putLong(position == null ? 0 : position.slot()).putInt(position == null ? 0 : position.index());
    }

    // ---- reading ----------------------------------------------------------------------------------------------------

    static ClientMessage read(ClientMessageKind kind, ByteBuffer in) {
        return switch (kind) {
            case HELLO ->
                new ClientMessage.Hello(
                        Short.toUnsignedInt(in.getShort()),
                        Short.toUnsignedInt(in.getShort()),
                        requirePositive("frameBytesMax", in.getInt()),
                        readText(in),
                        readText(in));
            case WELCOME -> readWelcome(in);
            case REFUSAL -> new ClientMessage.Refusal(ofCode(REASONS, in.get()), readText(in));
            case ATTACH -> new ClientMessage.Attach(readSession(in), requirePositive("boot", in.getLong()));
            case ATTACHED ->
                new ClientMessage.Attached(
                        readSession(in),
                        requirePositive("due", in.getLong()),
                        requireNotNegative("agreed time", in.getLong()));
            case DETACH -> new ClientMessage.Detach(readSession(in));
            case SUBMIT ->
                new ClientMessage.Submit(readList("commands", in, 1, Command.OVERHEAD_BYTES, Batch::decodeCommand));
            case RESULTS ->
                new ClientMessage.Results(
                        readSession(in), readList("results", in, 1, RESULT_OVERHEAD_BYTES, ClientFields::readResult));
            case GAP -> new ClientMessage.Gap(readSession(in), requirePositive("due", in.getLong()));
            case REFUSED ->
                new ClientMessage.Refused(readSession(in), requirePositive("first", in.getLong()), refusalOf(in.get()));
            case ENDED -> new ClientMessage.Ended(readSession(in), readText(in));
            case REJECTED ->
                new ClientMessage.Rejected(
                        readSession(in), requirePositive("sequence", in.getLong()), readFlag(in), readText(in));
            case READS ->
                new ClientMessage.Reads(readList("reads", in, 1, READ_OVERHEAD_BYTES, ClientFields::readRequest));
            case ANSWERS ->
                new ClientMessage.Answers(readList("answers", in, 1, ANSWER_OVERHEAD_BYTES, ClientFields::readAnswer));
            case LEADER -> new ClientMessage.Leader(readHint(in));
            case SUBSCRIBE -> new ClientMessage.Subscribe(in.getLong(), readBytes(in));
            case UNSUBSCRIBE -> new ClientMessage.Unsubscribe(in.getLong());
            case FOUNDED -> new ClientMessage.Founded(new FoundingId(in.getLong(), in.getLong()));
            case FETCH -> LogFields.readFetch(in);
            case LOCATE -> new ClientMessage.Locate(in.getLong(), readFlag(in));
            case HOLD -> LogFields.readHold(in);
            case PAGE -> LogFields.readPage(in);
            case LOGIN -> new ClientMessage.Login(readText(in), readBytes(in));
            case LOGGED_IN -> readLoggedIn(in);
            case GROUP -> GroupFields.readGroup(in);
            case ROUTES_WANTED -> GroupFields.readRoutesWanted(in);
            case ROUTES -> GroupFields.readRoutes(in);
            case JOIN -> new ClientMessage.Join(GroupFields.readId(in));
            case JOINED -> GroupFields.readJoined(in);
            case NOT_HOSTED -> new ClientMessage.NotHosted(GroupFields.readId(in));
            case AWAIT -> GroupFields.readAwait(in);
            case TIME -> new ClientMessage.Time(in.getLong());
            case EPOCHS -> new ClientMessage.Epochs(GroupFields.readId(in), EpochList.decode(in));
            case PING -> new ClientMessage.Ping(in.getLong());
            case PONG -> new ClientMessage.Pong(in.getLong(), requireNotNegative("agreed time", in.getLong()));
        };
    }

    private static ClientMessage readWelcome(ByteBuffer in) {
        return new ClientMessage.Welcome(
                Short.toUnsignedInt(in.getShort()),
                readText(in),
                new NodeId(in.getInt()),
                requirePositive("frameBytesMax", in.getInt()),
                requirePositive("commandsMax", in.getInt()),
                requirePositive("bytesMax", in.getInt()),
                requirePositive("readsMax", in.getInt()),
                requirePositive("commandBytesMax", in.getInt()),
                requireNotNegative("agreed time", in.getLong()),
                readHint(in));
    }

    private static ClientMessage readLoggedIn(ByteBuffer in) {
        int code = in.get();
        if (code < 1 || code > RIGHTS.size()) {
            throw new MalformedFrameException(
                    "right: code " + code + " is outside the allowed range 1.." + RIGHTS.size());
        }
        return new ClientMessage.LoggedIn(RIGHTS.get(code - 1));
    }

    private static SessionResult readResult(ByteBuffer in) {
        long sequence = requirePositive("sequence", in.getLong());
        SessionResult.Status status = SessionResult.Status.ofCode(in.get());
        Position position = readPosition(in);
        if (status == SessionResult.Status.APPLIED && position == null) {
            throw new MalformedFrameException("result: " + sequence + " is applied, but has no position");
        }
        byte[] bytes = readBytes(in);
        if (status == SessionResult.Status.KEY_MOVED) {
            var _ = GroupRange.decode(bytes);
        }
        return new SessionResult(sequence, status, position, bytes);
    }

    private static ReadRequest readRequest(ByteBuffer in) {
        return new ReadRequest(
                in.getLong(), ReadLevelCodec.read(in), requirePositive("timeout", in.getInt()), readBytes(in));
    }

    private static ReadAnswer readAnswer(ByteBuffer in) {
        long id = in.getLong();
        ReadStatus status = ofCode(READ_STATUSES, in.get());
        long slot = requireNotNegative("slot", in.getLong());
        long ageMillis = in.getLong();
        if (ageMillis < -1) {
            throw new MalformedFrameException("answer age: " + ageMillis + " ms is below -1");
        }
        return new ReadAnswer(id, status, slot, ageMillis, readBytes(in));
    }

    /** Reads a list. It first checks that the remaining bytes can hold the stated number of elements. */
    static <T> List<T> readList(
            String listName, ByteBuffer in, int countMin, int elementBytesMin, Function<ByteBuffer, T> element) {
        int count = in.getInt();
        if (count < countMin || (long) count * elementBytesMin > in.remaining()) {
            throw new MalformedFrameException(
                    "count of " + listName + ": " + count + " with " + in.remaining() + " bytes remaining");
        }
        List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(element.apply(in));
        }
        return list;
    }

    static byte[] readBytes(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        if (length == 0) {
            return NO_BYTES;
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private static boolean readFlag(ByteBuffer in) {
        byte flag = in.get();
        if (flag != 0 && flag != 1) {
            throw new MalformedFrameException("flag: " + flag + " is outside the allowed range 0..1");
        }
        return flag == 1;
    }

    static SessionId readSession(ByteBuffer in) {
        return new SessionId(in.getLong(), in.getLong());
    }

    static @Nullable Position readPosition(ByteBuffer in) {
        long slot = in.getLong();
        int index = in.getInt();
        if (slot == 0 && index == 0) {
            return null;
        }
        return new Position(slot, index);
    }

    static LeaderHint readHint(ByteBuffer in) {
        NodeId node = new NodeId(in.getInt());
        String host = readText(in);
        int port = Short.toUnsignedInt(in.getShort());
        if (host.isEmpty() != (port == 0)) {
            throw new MalformedFrameException("leader: host '" + host + "' does not fit port " + port);
        }
        return new LeaderHint(node, host, port);
    }

    static String readText(ByteBuffer in) {
        int length = Short.toUnsignedInt(in.getShort());
        if (length > TEXT_LENGTH_MAX || length > in.remaining()) {
            throw new MalformedFrameException("text: " + length + " characters is outside the allowed range 0.."
                    + Math.min(TEXT_LENGTH_MAX, in.remaining()));
        }
        byte[] text = new byte[length];
        in.get(text);
        for (byte c : text) {
            if (c < ' ' || c > '~') {
                throw new MalformedFrameException(String.format("text: %02x is not printable ASCII", c));
            }
        }
        return new String(text, StandardCharsets.US_ASCII);
    }

    // Wire codes for enums of the core. They never change.

    static byte codeOf(SessionReceiver.Refusal refusal) {
        return switch (refusal) {
            case NO_LEADER -> 1;
            case OVERLOADED -> 2;
        };
    }

    private static SessionReceiver.Refusal refusalOf(byte code) {
        return switch (code) {
            case 1 -> SessionReceiver.Refusal.NO_LEADER;
            case 2 -> SessionReceiver.Refusal.OVERLOADED;
            default ->
                throw new MalformedFrameException("refusal: code " + code + " is outside the allowed range 1..2");
        };
    }

    /** An unknown code is an error, because a new code requires a new protocol version. */
    static <C extends Coded> C ofCode(C[] all, byte code) {
        for (C constant : all) {
            if (constant.code() == code) {
                return constant;
            }
        }
        throw new MalformedFrameException(
                all.getClass().getComponentType().getSimpleName() + ": code " + code + " is unknown to this version");
    }

    private static long requirePositive(String field, long value) {
        if (value < 1) {
            throw new MalformedFrameException(field + ": " + value + " must be above zero");
        }
        return value;
    }

    static int requirePositive(String field, int value) {
        return (int) requirePositive(field, (long) value);
    }

    static long requireNotNegative(String field, long value) {
        if (value < 0) {
            throw new MalformedFrameException(field + ": " + value + " must not be negative");
        }
        return value;
    }
}

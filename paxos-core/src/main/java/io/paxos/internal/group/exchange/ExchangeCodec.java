// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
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
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.model.Position;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes {@link ExchangeCommand}s and their results. {@code docs/reference/exchange-format.md} has the layouts.
 * Decoding throws {@link MalformedFrameException} for malformed bytes.
 */
public final class ExchangeCodec {
    /** A command's size limit minus this many bytes bounds the parts or messages that it carries. */
    public static final int SLACK_BYTES = 256;

    private static final int SUBMISSION = 1;
    private static final int REQUESTS = 2;
    private static final int REPLIES = 3;
    private static final int DELIVERY = 4;
    private static final int RECEIPT = 5;
    private static final int LOOKUP = 6;
    private static final int PAUSE = 7;
    private static final int UNLOCK = 8;
    private static final int ADVANCE = 9;
    private static final int PRESSING_DELIVERY = 10;
    private static final int NARROW_HOLD = 11;
    private static final int DELEGATING_SUBMISSION = 12;
    private static final int KEYED_PAUSE = 13;

    /** Added to any type, switches the group's tables to version 2. So does each type from {@link #ADVANCE} on. */
    private static final int VERSION_2 = 64;

    private ExchangeCodec() {}

    /** Returns the {@linkplain ExchangeCommand#entries entries} of a command. Other kinds carry none. */
    public static List<byte[]> entriesOf(Command command) {
        boolean carries = command.kind() == Command.Kind.TRANSACTION || command.kind() == Command.Kind.EXCHANGE;
        return carries ? decode(command).entries() : List.of();
    }

    /** Returns whether the tables must have version 2 for this well-formed payload. Release 0.4.0 stops at it. */
    public static boolean isVersion2(byte[] payload) {
        return payload[0] >= ADVANCE;
    }

    /** With the flag, the command switches the tables to version 2, even if its type does not need that. */
    public static byte[] encode(ExchangeCommand command, boolean asVersion2) {
        byte[] payload = encode(command);
        payload[0] = (byte) (asVersion2 ? payload[0] | VERSION_2 : payload[0]);
        return payload;
    }

    public static byte[] encode(ExchangeCommand command) {
        FieldBuffer out = FieldBuffer.empty();
        switch (command) {
            case Submission submission ->
                writeSubmission(submission, out.putByte(submission.mayDelegate() ? DELEGATING_SUBMISSION : SUBMISSION));
            case Requests all -> {
                writeSender(all.coordinator(), out.putByte(REQUESTS)).putPosition(all.oldestOpen());
                out.putList(all.requests(), request -> writeRequest(request, out));
            }
            case Replies replies ->
                out.putByte(REPLIES)
                        .putInt(replies.participant())
                        .putList(
                                replies.answers(),
                                answer -> answer.reply()
                                        .writeTo(out.putPosition(answer.transaction())
                                                .putConstant(answer.step())));
            case Delivery delivery -> {
                out.putByte(delivery.pressure() == 0 ? DELIVERY : PRESSING_DELIVERY);
                writeRoute(delivery.route(), writeSender(delivery.sender(), out));
                out.putList(delivery.messages(), message -> message.writeTo(out));
                if (delivery.pressure() > 0) {
                    out.putLong(delivery.pressure());
                }
            }
            case Receipt receipt -> {
                writeRoute(receipt.route(), out.putByte(RECEIPT));
                out.putPosition(receipt.last());
            }
            case Lookup lookup -> {
                out.putByte(LOOKUP).putInt(lookup.group()).putConstant(lookup.existence());
                out.putPosition(lookup.last());
            }
            case Unlock unlock ->
                out.putByte(UNLOCK).putInt(unlock.coordinator()).putBoolean(unlock.releasesOutbox());
            case Pause pause
            when !pause.hashSlots().isEmpty() ->
                out.putByte(KEYED_PAUSE).putInt(pause.millis()).putList(pause.hashSlots(), out::putInt);
            case Advance _ -> out.putByte(ADVANCE);
            case NarrowHold hold -> {
                out.putByte(NARROW_HOLD).putInt(hold.child().code());
                out.putList(hold.targets(), target -> out.putInt(target.code()));
            }
            default -> out.putByte(PAUSE).putInt(((Pause) command).millis());
        }
        return out.toArray();
    }

    /** Decodes the payload of a {@code TRANSACTION} or {@code EXCHANGE} command. */
    public static ExchangeCommand decode(Command command) {
        ExchangeCommand decoded = decode(command.payload());
        if (decoded instanceof Submission != (command.kind() == Command.Kind.TRANSACTION)) {
            throw new MalformedFrameException("the payload does not fit the kind " + command.kind());
        }
        return decoded;
    }

    public static ExchangeCommand decode(byte[] payload) {
        return FieldBuffer.read(ByteBuffer.wrap(payload), ExchangeCodec::read);
    }

    private static ExchangeCommand read(FieldBuffer in) {
        int type = in.getByte() & ~VERSION_2;
        return switch (type) {
            case SUBMISSION, DELEGATING_SUBMISSION -> readSubmission(in, type == DELEGATING_SUBMISSION);
            case REQUESTS -> new Requests(readSender(in), in.getPosition(), in.getList(() -> readRequest(in)));
            case REPLIES -> new Replies(in.getInt(), in.getList(() -> readAnswer(in)));
            case DELIVERY, PRESSING_DELIVERY ->
                new Delivery(
                        readSender(in),
                        readRoute(in),
                        in.getList(() -> Envelope.readFrom(in)),
                        type == DELIVERY ? 0 : in.getLong());
            case RECEIPT -> new Receipt(readRoute(in), in.getPosition());
            case LOOKUP -> new Lookup(in.getInt(), in.getConstant(Existence.values()), in.getPosition());
            case PAUSE -> new Pause(in.getInt());
            case UNLOCK -> new Unlock(in.getInt(), in.getBoolean());
            case KEYED_PAUSE -> new Pause(in.getInt(), readHashSlots(in));
            case ADVANCE -> new Advance();
            case NARROW_HOLD ->
                new NarrowHold(new Envelope.Target(in.getInt()), in.getList(() -> new Envelope.Target(in.getInt())));
            default -> throw new IllegalArgumentException("type " + type + " is unknown to this version");
        };
    }

    private static void writeRequest(Request request, FieldBuffer out) {
        out.putPosition(request.transaction()).putConstant(request.step()).putList(request.commands(), out::putBytes);
        writeSeniority(request.seniority(), out.putOptional(request.rejection(), out::putText));
    }

    private static Request readRequest(FieldBuffer in) {
        return new Request(
                in.getPosition(),
                in.getConstant(Step.values()),
                in.getList(in::getBytes),
                in.getOptional(in::getText),
                readSeniority(in));
    }

    private static Answer readAnswer(FieldBuffer in) {
        return new Answer(in.getPosition(), in.getConstant(Step.values()), TransactionReply.readFrom(in));
    }

    static void writeSubmission(Submission submission, FieldBuffer out) {
        out.putList(submission.parts(), part -> out.putInt(part.group()).putList(part.commands(), out::putBytes));
        writeSeniority(submission.seniority(), out);
    }

    static Submission readSubmission(FieldBuffer in, boolean mayDelegate) {
        List<Part> parts = in.getList(() -> new Part(in.getInt(), in.getList(in::getBytes)));
        return new Submission(parts, readSeniority(in), mayDelegate);
    }

    static List<Integer> readHashSlots(FieldBuffer in) {
        return in.getList(() -> (int) AllowedRange.require("hash slot", in.getInt(), 0, HashSlots.COUNT - 1));
    }

    private static void writeSeniority(@Nullable Seniority seniority, FieldBuffer out) {
        out.putOptional(seniority, each -> out.putLong(each.token()).putInt(each.ageMillis()));
    }

    private static @Nullable Seniority readSeniority(FieldBuffer in) {
        return in.getOptional(() -> new Seniority(in.getLong(), in.getInt()));
    }

    static FieldBuffer writeSender(Sender sender, FieldBuffer out) {
        return out.putInt(sender.group()).putLong(sender.identity());
    }

    static Sender readSender(FieldBuffer in) {
        return new Sender(in.getInt(), in.getLong());
    }

    static void writePositions(SortedMap<Sender, Position> positions, FieldBuffer out) {
        out.putList(
                List.copyOf(positions.entrySet()),
                each -> writeSender(each.getKey(), out).putPosition(each.getValue()));
    }

    static void readPositions(FieldBuffer in, SortedMap<Sender, Position> positions) {
        in.getList(() -> Map.entry(readSender(in), in.getPosition()))
                .forEach(each -> positions.put(each.getKey(), each.getValue()));
    }

    private static void writeRoute(Route route, FieldBuffer out) {
        HashSlotRange hashSlots = route.hashSlots();
        out.putInt(route.group()).putInt(hashSlots.first()).putInt(hashSlots.count());
        out.putBoolean(route.isSender());
    }

    private static Route readRoute(FieldBuffer in) {
        return new Route(in.getInt(), new HashSlotRange(in.getInt(), in.getInt()), in.getBoolean());
    }

    static byte[] encodeReplies(List<TransactionReply> replies) {
        FieldBuffer out = FieldBuffer.empty();
        return out.putList(replies, reply -> reply.writeTo(out)).toArray();
    }

    /** Decodes the result of {@link Requests}. */
    public static List<TransactionReply> decodeReplies(byte[] result) {
        return FieldBuffer.read(ByteBuffer.wrap(result), in -> in.getList(() -> TransactionReply.readFrom(in)));
    }

    /** Encodes the result of a {@link Delivery}, or the id of a transaction. */
    public static byte[] encodePosition(Position position) {
        return FieldBuffer.empty().putPosition(position).toArray();
    }

    public static Position decodePosition(byte[] bytes) {
        return FieldBuffer.read(ByteBuffer.wrap(bytes), FieldBuffer::getPosition);
    }

    /** Returns the encoded size of the elements of a list. */
    static int bytesOf(List<byte[]> arrays) {
        int bytes = 0;
        for (byte[] array : arrays) {
            bytes += Integer.BYTES + array.length;
        }
        return bytes;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.LogRules;
import io.paxos.internal.node.event.EventRecord;
import io.paxos.internal.node.failure.SkipCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A slot in a result batch. It has the commands of the chosen value, with their results in place of their payloads.
 *
 * <pre>
 *   slot u64 | valueChecksum u32 | length u32 | batch
 * </pre>
 *
 * <p>The payload of a {@code COMMAND} is the byte 1 and the result. It is the byte 2 and the cause if the command has
 * no result, and the byte 3 if it was refused for its keys. It is empty if the command was skipped, or its result
 * omitted. Other commands are unchanged.
 *
 * <p>If a slot has events, another record precedes it. That has the negated slot, which older releases skip, the
 * checksum 0, and {@link EventRecord}s instead of a batch. The tape of the {@link LogRules} precedes it in the same
 * way, with the checksum 1, and each skip of a call with the checksum 2.
 *
 * @param valueChecksum the checksum of the chosen value
 */
public record StoredSlot(long slot, int valueChecksum, Value results) {
    private static final int HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES;
    private static final byte[] NO_PAYLOAD = new byte[0];
    private static final byte RESULT = 1;
    private static final byte CAUSE = 2;
    private static final byte REFUSAL = 3;
    private static final int EVENTS = 0;
    private static final int TAPE = 1;
    private static final int SKIP = 2;

    /** @param payloads the output of {@link #payloadOf}, by the index of the command */
    static StoredSlot of(Proposal chosen, Batch batch, Map<Integer, byte[]> payloads) {
        List<Command> commands = new ArrayList<>(batch.commands());
        for (int index = 0; index < commands.size(); index++) {
            Command each = commands.get(index);
            if (each.kind() == Command.Kind.COMMAND) {
                byte[] payload = payloads.getOrDefault(index, NO_PAYLOAD);
                commands.set(index, each.with(each.session(), payload));
            }
        }
        Value results = new Batch(
                        batch.group(),
                        batch.agreedTimeMillis(),
                        batch.featureLevel(),
                        commands,
                        batch.timestampMicros())
                .encode();
        return new StoredSlot(chosen.slot(), chosen.value().checksum(), results);
    }

    static StoredSlot ofEvents(long slot, List<EventRecord> records) {
        long length = records.stream().mapToLong(EventRecord::encodedLength).sum();
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(length));
        records.forEach(record -> record.encode(bytes));
        return new StoredSlot(-slot, EVENTS, Value.of(bytes.array()));
    }

    static StoredSlot ofTape(long slot, byte[] tape) {
        return new StoredSlot(-slot, TAPE, Value.of(tape));
    }

    static StoredSlot ofSkip(Skip skip) {
        return new StoredSlot(-skip.position().slot(), SKIP, Value.of(SkipCodec.encode(List.of(skip))));
    }

    boolean holdsSkipOf(long otherSlot) {
        return slot == -otherSlot && valueChecksum == SKIP;
    }

    boolean holdsEventsOf(long otherSlot) {
        return slot == -otherSlot && valueChecksum == EVENTS;
    }

    boolean holdsTapeOf(long otherSlot) {
        return slot == -otherSlot && valueChecksum == TAPE;
    }

    void readEvents(Consumer<EventRecord> receiver) throws IOException {
        for (ByteBuffer in = ByteBuffer.wrap(results.bytes()); in.hasRemaining(); ) {
            receiver.accept(EventRecord.decode(in));
        }
    }

    static byte[] payloadOf(byte[] result) {
        return ByteBuffer.allocate(1 + result.length).put(RESULT).put(result).array();
    }

    static byte[] payloadOfCause(byte[] cause) {
        return ByteBuffer.allocate(1 + cause.length).put(CAUSE).put(cause).array();
    }

    static byte[] payloadOfRefusal() {
        return new byte[] {REFUSAL};
    }

    public static boolean isRefused(Command stored) {
        return stored.payload().length == 1 && stored.payload()[0] == REFUSAL;
    }

    /** Returns the result in a command of a stored slot, or null if it has none. */
    public static byte @Nullable [] resultOf(Command stored) {
        byte[] payload = stored.payload();
        return payload.length == 0 || payload[0] == CAUSE ? null : Arrays.copyOfRange(payload, 1, payload.length);
    }

    /** Returns why {@link #resultOf} is null. The cause is empty if the result was omitted. */
    public static byte[] causeOf(Command stored) {
        byte[] payload = stored.payload();
        return payload.length == 0 ? payload : Arrays.copyOfRange(payload, 1, payload.length);
    }

    int encodedLength() {
        return HEADER_BYTES + results.length();
    }

    void encode(ByteBuffer out) {
        out.putLong(slot).putInt(valueChecksum).putInt(results.length()).put(results.bytes());
    }

    static StoredSlot decode(ByteBuffer in) throws IOException {
        int length = in.remaining() < HEADER_BYTES ? -1 : in.getInt(in.position() + HEADER_BYTES - Integer.BYTES);
        checkIo(length >= 0 && length <= in.remaining() - HEADER_BYTES, "a result batch in the store is malformed");
        long slot = in.getLong();
        int valueChecksum = in.getInt();
        byte[] results = new byte[in.getInt()];
        in.get(results);
        return new StoredSlot(slot, valueChecksum, Value.of(results));
    }
}

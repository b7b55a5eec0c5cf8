// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCodec;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes or reads the big-endian fields of one message or command. */
public final class FieldBuffer {

    private static final int INITIAL_BYTES = 128;

    private ByteBuffer buffer;

    private FieldBuffer(ByteBuffer buffer) {
        this.buffer = buffer;
    }

    /** Returns an instance for writing, which grows as needed. */
    public static FieldBuffer empty() {
        return new FieldBuffer(ByteBuffer.allocate(INITIAL_BYTES));
    }

    /**
     * Returns what the reader makes of all remaining bytes.
     *
     * @throws MalformedFrameException if they are too few or too many, or if a value is out of range
     */
    public static <T> T read(ByteBuffer bytes, Function<FieldBuffer, T> reader) {
        try {
            var fields = new FieldBuffer(bytes);
            T value = reader.apply(fields);
            fields.requireEnd();
            return value;
        } catch (BufferUnderflowException | IllegalArgumentException | CorruptValueException malformed) {
            throw new MalformedFrameException("fields: " + malformed);
        }
    }

    /** Returns an instance that reads the bytes one field after another. Its methods throw unchecked exceptions. */
    public static FieldBuffer wrap(byte[] bytes) {
        return new FieldBuffer(ByteBuffer.wrap(bytes));
    }

    /** Throws an {@link IllegalArgumentException} unless all bytes have been read. */
    public void requireEnd() {
        if (buffer.hasRemaining()) {
            throw new IllegalArgumentException(buffer.remaining() + " bytes are left over");
        }
    }

    public byte[] toArray() {
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    private ByteBuffer withSpace(int bytes) {
        if (buffer.remaining() < bytes) {
            long wanted = Math.max(2L * buffer.capacity(), (long) buffer.position() + bytes);
            buffer = ByteBuffer.allocate(Math.toIntExact(wanted)).put(buffer.flip());
        }
        return buffer;
    }

    public FieldBuffer putByte(int value) {
        withSpace(1).put((byte) value);
        return this;
    }

    public int getByte() {
        return Byte.toUnsignedInt(buffer.get());
    }

    public FieldBuffer putBoolean(boolean value) {
        return putByte(value ? 1 : 0);
    }

    public boolean getBoolean() {
        return AllowedRange.require("flag", getByte(), 0, 1) == 1;
    }

    public FieldBuffer putShort(int value) {
        withSpace(Short.BYTES).putShort((short) value);
        return this;
    }

    /** Appends the bytes without their length. */
    public FieldBuffer putRaw(byte[] bytes) {
        withSpace(bytes.length).put(bytes);
        return this;
    }

    public FieldBuffer putInt(int value) {
        withSpace(Integer.BYTES).putInt(value);
        return this;
    }

    public int getInt() {
        return buffer.getInt();
    }

    public FieldBuffer putLong(long value) {
        withSpace(Long.BYTES).putLong(value);
        return this;
    }

    public long getLong() {
        return buffer.getLong();
    }

    public FieldBuffer putBytes(byte[] bytes) {
        withSpace(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes);
        return this;
    }

    public byte[] getBytes() {
        byte[] bytes = new byte[getCount()];
        buffer.get(bytes);
        return bytes;
    }

    /** Each counted element takes at least one byte, so a wrong count cannot exhaust the heap. */
    private int getCount() {
        return (int) AllowedRange.require("count", getInt(), 0, buffer.remaining());
    }

    public FieldBuffer putText(String text) {
        return putBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    public String getText() {
        return new String(getBytes(), StandardCharsets.UTF_8);
    }

    public <T> FieldBuffer putList(Collection<T> elements, Consumer<T> writer) {
        putInt(elements.size());
        elements.forEach(writer);
        return this;
    }

    public <T> List<T> getList(Supplier<T> reader) {
        List<T> elements = new ArrayList<>();
        for (int left = getCount(); left > 0; left--) {
            elements.add(reader.get());
        }
        return Collections.unmodifiableList(elements);
    }

    /** Writes one byte. The order of the constants is part of the format. */
    @SuppressWarnings("EnumOrdinal")
    public FieldBuffer putConstant(Enum<?> constant) {
        return putByte(constant.ordinal());
    }

    public <E extends Enum<E>> E getConstant(E[] constants) {
        return constants[(int) AllowedRange.require("code", getByte(), 0, constants.length - 1)];
    }

    public <T> FieldBuffer putOptional(@Nullable T value, Consumer<T> writer) {
        putBoolean(value != null);
        if (value != null) {
            writer.accept(value);
        }
        return this;
    }

    public <T> @Nullable T getOptional(Supplier<T> reader) {
        return getBoolean() ? reader.get() : null;
    }

    public FieldBuffer putPosition(Position position) {
        return putLong(position.slot()).putInt(position.index());
    }

    public Position getPosition() {
        return new Position(getLong(), getInt());
    }

    public FieldBuffer putNode(NodeId node) {
        return putInt(node.number());
    }

    public NodeId getNode() {
        return new NodeId(getInt());
    }

    public FieldBuffer putSession(SessionId session) {
        return putLong(session.owner()).putLong(session.tag());
    }

    public SessionId getSession() {
        return new SessionId(getLong(), getLong());
    }

    public FieldBuffer putFounding(FoundingId founding) {
        return putLong(founding.high()).putLong(founding.low());
    }

    public FoundingId getFounding() {
        return new FoundingId(getLong(), getLong());
    }

    public void putMembership(Membership membership) {
        MembershipCodec.encode(membership, withSpace(MembershipCodec.encodedLength(membership)));
    }

    public Membership getMembership() {
        return MembershipCodec.decode(buffer);
    }

    public void putCommand(Command command) {
        Batch.encode(command, withSpace(command.encodedLength()));
    }

    public Command getCommand() {
        return Batch.decodeCommand(buffer);
    }
}

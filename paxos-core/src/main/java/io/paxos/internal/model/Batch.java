// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.SessionId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of one slot's {@link Value}: the leader's timestamp and the commands in apply order. The layout is fixed
 * and big-endian:
 * <pre>
 * batch    formatLevel u16 | group u32 | agreedTimeMillis u64 | featureLevel u16 | count u32 | command × count
 *          | timestampMicros u64, only at format level 2
 * command  kind u8 | session.owner u64 | session.tag u64 | boot u64 | sequence u64 | acknowledgedBelow u64
 *          | length u32 | bytes
 * </pre>
 *
 * @param group the log that this batch belongs to; nodes use only group 0
 * @param agreedTimeMillis the leader's timestamp. The cluster's clock (agreed time) is the highest timestamp in the log
 *     up to this batch
 * @param featureLevel the version of the feature set that a node must support to apply the commands; 1 for
 *     {@link MembershipCommands}, otherwise 0 or {@link #NEW_FORMATS_LEVEL}
 * @param commands at least one, at most {@link #COMMANDS_MAX}
 * @param timestampMicros the leader's time of day, from which {@link CommitTimes#after} derives the commit time; or 0
 */
public record Batch(int group, long agreedTimeMillis, int featureLevel, List<Command> commands, long timestampMicros) {

    /** The format level of a batch without a time of day. */
    public static final int FORMAT_LEVEL = 1;

    private static final int TIMED_FORMAT_LEVEL = 2;

    /** The feature level that switches a log to the formats of version 0.7. Earlier versions stop at it. */
    public static final int NEW_FORMATS_LEVEL = 2;

    /** Bytes before the first command. */
    public static final int HEADER_BYTES = 2 + 4 + 8 + 2 + 4;

    /** Maximum number of commands in one batch. */
    public static final int COMMANDS_MAX = 65_536;

    private static final int TIME_OFFSET = 2 + 4;
    private static final int FEATURE_LEVEL_OFFSET = TIME_OFFSET + 8;

    /** The kind's code for a command with a predecessor. That replaces the boot number, which is 1 for a client. */
    private static final byte DEFERRABLE_CODE = 15;

    public Batch {
        commands = List.copyOf(commands);
        AllowedRange.require("batch", commands.size(), "commands", 1, COMMANDS_MAX);
        AllowedRange.require("timestamp", timestampMicros, 0, CommitTimes.MICROS_MAX);
        if (agreedTimeMillis < 0 || group < 0 || featureLevel < 0 || featureLevel > 0xFFFF) {
            throw new IllegalArgumentException("batch: time " + agreedTimeMillis + ", group " + group
                    + " or feature level " + featureLevel + " is out of range");
        }
    }

    /** Creates a batch without a time of day. */
    public Batch(int group, long agreedTimeMillis, int featureLevel, List<Command> commands) {
        this(group, agreedTimeMillis, featureLevel, commands, 0);
    }

    /** A batch of one no-op. */
    public static Batch noOp(long agreedTimeMillis) {
        return new Batch(0, agreedTimeMillis, 0, List.of(Command.noOp()));
    }

    /** Encodes the batch. The leader does this once, and the bytes then travel unchanged. */
    public Value encode() {
        int length = HEADER_BYTES + (timestampMicros == 0 ? 0 : Long.BYTES);
        for (Command command : commands) {
            length = Math.addExact(length, command.encodedLength());
        }
        ByteBuffer out = ByteBuffer.allocate(length);
        out.putShort((short) (timestampMicros == 0 ? FORMAT_LEVEL : TIMED_FORMAT_LEVEL));
        out.putInt(group).putLong(agreedTimeMillis);
        out.putShort((short) featureLevel).putInt(commands.size());
        for (Command command : commands) {
            encode(command, out);
        }
        if (timestampMicros != 0) {
            out.putLong(timestampMicros);
        }
        return Value.of(out.array());
    }

    /** Writes one command in the layout that is used in batches and for forwarding commands to the leader. */
    public static void encode(Command command, ByteBuffer out) {
        boolean isDeferrable = command.predecessor() != 0;
        out.put(isDeferrable ? DEFERRABLE_CODE : command.kind().code());
        out.putLong(command.session().owner()).putLong(command.session().tag());
        out.putLong(isDeferrable ? command.predecessor() : command.boot());
        out.putLong(command.sequence()).putLong(command.acknowledgedBelow());
        out.putInt(command.payload().length).put(command.payload());
    }

    /**
     * Reads one command. Checks its length before allocating.
     *
     * @throws CorruptValueException if the bytes are not a valid command
     */
    public static Command decodeCommand(ByteBuffer in) {
        return decodeCommand(in, SessionId.NONE);
    }

    /** Consecutive commands usually belong to one session, and then share its id. */
    private static Command decodeCommand(ByteBuffer in, SessionId previous) {
        try {
            byte code = in.get();
            Command.Kind kind = code == DEFERRABLE_CODE ? Command.Kind.COMMAND : Command.Kind.ofCode(code);
            long owner = in.getLong();
            long tag = in.getLong();
            SessionId session =
                    owner == previous.owner() && tag == previous.tag() ? previous : new SessionId(owner, tag);
            long bootOrPredecessor = in.getLong();
            long sequence = in.getLong();
            long acknowledgedBelow = in.getLong();
            int length = in.getInt();
            if (length < 0 || length > in.remaining()) {
                throw new CorruptValueException(
                        "command length: " + length + " with " + in.remaining() + " bytes remaining");
            }
            byte[] payload = new byte[length];
            in.get(payload);
            return code == DEFERRABLE_CODE
                    ? Command.deferrable(session, sequence, acknowledgedBelow, bootOrPredecessor, payload)
                    : new Command(kind, session, bootOrPredecessor, sequence, acknowledgedBelow, payload);
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            throw new CorruptValueException("command: " + malformed);
        }
    }

    /**
     * Decodes a value.
     *
     * @throws CorruptValueException if the value is malformed or has an unknown format level
     */
    public static Batch decode(Value value) {
        ByteBuffer in = ByteBuffer.wrap(value.bytes());
        try {
            int formatLevel = Short.toUnsignedInt(in.getShort());
            if (formatLevel != FORMAT_LEVEL && formatLevel != TIMED_FORMAT_LEVEL) {
                throw new CorruptValueException("batch format level: " + formatLevel
                        + " is unknown to this version, which knows " + FORMAT_LEVEL + " and " + TIMED_FORMAT_LEVEL);
            }
            int group = in.getInt();
            long agreedTimeMillis = in.getLong();
            int featureLevel = Short.toUnsignedInt(in.getShort());
            int count = in.getInt();
            if (count < 1 || count > COMMANDS_MAX || (long) count * Command.OVERHEAD_BYTES > in.remaining()) {
                throw new CorruptValueException(
                        "batch count: " + count + " commands with " + in.remaining() + " bytes remaining");
            }
            List<Command> commands = decodeCommands(count, in);
            if (formatLevel == TIMED_FORMAT_LEVEL && in.remaining() < Long.BYTES) {
                throw new CorruptValueException("batch timestamp: " + in.remaining() + " bytes remain");
            }
            long timestampMicros = formatLevel == FORMAT_LEVEL
                    ? 0
                    : AllowedRange.require("timestamp", in.getLong(), 1, CommitTimes.MICROS_MAX);
            if (in.hasRemaining()) {
                throw new CorruptValueException("batch: " + in.remaining() + " bytes left over");
            }
            return new Batch(group, agreedTimeMillis, featureLevel, commands, timestampMicros);
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            throw new CorruptValueException("batch: " + malformed);
        }
    }

    private static List<Command> decodeCommands(int count, ByteBuffer in) {
        if (count == 1) {
            return List.of(decodeCommand(in)); // the common case under light load
        }
        Command[] commands = new Command[count];
        SessionId session = SessionId.NONE;
        for (int i = 0; i < count; i++) {
            commands[i] = decodeCommand(in, session);
            session = commands[i].session();
        }
        return List.of(commands);
    }

    /**
     * Returns the timestamp of an encoded batch without decoding it.
     *
     * @throws CorruptValueException if the value is too short to be a batch
     */
    public static long agreedTimeMillisOf(Value value) {
        requireHeader(value);
        return ByteBuffer.wrap(value.bytes()).getLong(TIME_OFFSET);
    }

    /** Returns the time of day of an encoded batch without decoding it, or 0 if it has none. */
    static long timestampMicrosOf(Value value) {
        byte[] bytes = value.bytes();
        boolean isTimed = bytes.length >= HEADER_BYTES + Long.BYTES && bytes[0] == 0 && bytes[1] == TIMED_FORMAT_LEVEL;
        return isTimed ? ByteBuffer.wrap(bytes).getLong(bytes.length - Long.BYTES) : 0;
    }

    /** Returns the number of commands that an encoded batch announces, or 0 if it has no header. */
    public static int commandCountOf(Value value) {
        return value.length() < HEADER_BYTES
                ? 0
                : ByteBuffer.wrap(value.bytes()).getInt(HEADER_BYTES - Integer.BYTES);
    }

    /**
     * Returns the {@code NO_OP} commands of an encoded batch, without decoding the others.
     *
     * @throws CorruptValueException if a command is cut off
     */
    public static List<Command> noOpsOf(Value value) {
        List<Command> noOps = List.of();
        ByteBuffer in = ByteBuffer.wrap(value.bytes());
        int offset = HEADER_BYTES;
        for (int left = commandCountOf(value); left > 0; left--) {
            int payloadBytesMax = in.limit() - offset - Command.OVERHEAD_BYTES;
            int length = payloadBytesMax < 0 ? -1 : in.getInt(offset + Command.OVERHEAD_BYTES - Integer.BYTES);
            if (length < 0 || length > payloadBytesMax) {
                throw new CorruptValueException("batch: the command at byte " + offset + " is cut off");
            }
            if (in.get(offset) == Command.Kind.NO_OP.code()) {
                noOps = noOps.isEmpty() ? new ArrayList<>(1) : noOps;
                noOps.add(decodeCommand(in.position(offset)));
            }
            offset += Command.OVERHEAD_BYTES + length;
        }
        return noOps;
    }

    /** Returns the feature level of an encoded batch without decoding it. */
    public static int featureLevelOf(Value value) {
        requireHeader(value);
        byte[] bytes = value.bytes();
        return Byte.toUnsignedInt(bytes[FEATURE_LEVEL_OFFSET]) << 8
                | Byte.toUnsignedInt(bytes[FEATURE_LEVEL_OFFSET + 1]);
    }

    private static void requireHeader(Value value) {
        if (value.length() < HEADER_BYTES) {
            throw new CorruptValueException("batch: " + value.length() + " bytes is shorter than its header");
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.examples.kv.LongCommands;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One operation on the store. In the log it has these fields, with big-endian numbers:
 * <pre>
 *   version (byte) · operation code (byte) · number of arguments (short) · { length (int) · bytes } for each argument
 * </pre>
 *
 * @param operation what to do
 * @param arguments as many as the operation takes; the command owns the arrays
 */
public record KvCommand(Operation operation, List<byte[]> arguments) {

    /** Maximum length of a key, in bytes. */
    public static final int KEY_BYTES_MAX = 64 << 10;

    /** Maximum number of arguments of an encoded command, except a transaction. See {@link LongCommands}. */
    public static final int ARGUMENTS_MAX = 1_024;

    /** Maximum number of commands and watched keys of one transaction. */
    public static final int PARTS_MAX = 65_535;

    /** Maximum length of a value, in bytes, whatever the settings of a node. */
    static final int VALUE_BYTES_LIMIT = 1 << 24;

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 4;

    /** What an operation may do to the store. */
    private enum Access {
        READ,
        /** May delete keys, or change deadlines and watches. A transaction may also contain {@link #GROW} parts. */
        CHANGE,
        /** May add a key or enlarge a value. */
        GROW
    }

    /**
     * The operations. Their codes are part of the log format, so never reuse one.
     *
     * <p>A layout has a letter for each argument: {@code k} is a key, {@code n} a number of eight bytes, {@code p} a
     * pattern, {@code c} an encoded command and {@code b} any bytes. The layout repeats up to the maximum number of
     * arguments.
     */
    public enum Operation {
        GET(1, Access.READ, "k"),
        SET(2, Access.GROW, "kb"),
        /** Sets a key that does not exist. */
        SET_NX(3, Access.GROW, "kb"),
        /** Sets a key that exists. */
        SET_XX(4, Access.GROW, "kb"),
        DEL(5, Access.CHANGE, "k", ARGUMENTS_MAX),
        EXISTS(6, Access.READ, "k", ARGUMENTS_MAX),
        /** Takes the key and the addend. */
        ADD(7, Access.GROW, "kn"),
        MGET(8, Access.READ, "k", ARGUMENTS_MAX),
        DBSIZE(9, Access.READ, ""),
        /** Takes the key, the expected value and the new value. */
        CAS(10, Access.GROW, "kbb"),
        /**
         * Only advances the replicated clock, so that keys expire. This operation and all below it are
         * {@linkplain #isExtended extended}.
         */
        TICK(11, Access.CHANGE, ""),
        /** Takes the key, the value, {@link WriteOption} bits and a lifetime in milliseconds. */
        SET_WITH_OPTIONS(12, Access.GROW, "kbnn"),
        MSET(13, Access.GROW, "kb", ARGUMENTS_MAX),
        MSETNX(14, Access.GROW, "kb", ARGUMENTS_MAX),
        /**
         * Takes the key, the suffix and the maximum length of the result. The limit is part of the command, so that
         * nodes with different settings get the same result.
         */
        APPEND(15, Access.GROW, "kbn"),
        GETDEL(16, Access.CHANGE, "k"),
        /** Takes the key, {@link WriteOption} bits and a lifetime in milliseconds. */
        GETEX(17, Access.CHANGE, "knn"),
        /** Takes the key, {@link WriteOption} bits and a lifetime in milliseconds. */
        EXPIRE(18, Access.CHANGE, "knn"),
        PERSIST(19, Access.CHANGE, "k"),
        TTL(20, Access.READ, "k"),
        PTTL(21, Access.READ, "k"),
        STRLEN(22, Access.READ, "k"),
        TYPE(23, Access.READ, "k"),
        KEYS(24, Access.READ, "p"),
        /** Takes the cursor, the number of keys to inspect and the pattern. */
        SCAN(25, Access.READ, "nnp"),
        /** Watches keys, and returns a ticket: a serial number that {@link #UNCHANGED} refers to. */
        WATCH(26, Access.CHANGE, "k", ARGUMENTS_MAX),
        /**
         * Takes a key and a ticket, and checks that the key has not changed since that {@code WATCH}. In a transaction,
         * it is a precondition and has no reply.
         */
        UNCHANGED(27, Access.CHANGE, "kn"),
        /**
         * Returns its argument. In a transaction, it carries the precomputed reply to a command such as {@code PING}.
         */
        REPLY(28, Access.READ, "b"),
        /** Executes the commands in its arguments (its <em>parts</em>), or none if an {@link #UNCHANGED} part fails. */
        TRANSACTION(29, Access.CHANGE, "c", PARTS_MAX),
        /** A transaction whose parts only read. */
        READ_TRANSACTION(30, Access.READ, "c", PARTS_MAX);

        private static final List<Operation> BY_CODE = List.of(values());

        private final byte code;
        private final Access access;
        private final String layout;
        private final int argumentsMax;

        Operation(int code, Access access, String layout) {
            this(code, access, layout, layout.length());
        }

        Operation(int code, Access access, String layout, int argumentsMax) {
            this.code = (byte) code;
            this.access = access;
            this.layout = layout;
            this.argumentsMax = argumentsMax;
        }

        /** Returns the operation of an encoded command, or null if the header is invalid. */
        public static @Nullable Operation of(byte[] encoded) {
            boolean valid = encoded.length >= HEADER_BYTES && encoded[0] == VERSION;
            return valid && encoded[1] >= 1 && encoded[1] <= BY_CODE.size() ? BY_CODE.get(encoded[1] - 1) : null;
        }

        /** Whether an encoded command has a code that is reserved for later releases. */
        static boolean isUnassigned(byte[] encoded) {
            return encoded.length >= HEADER_BYTES && encoded[0] == VERSION && encoded[1] > BY_CODE.size();
        }

        public boolean isRead() {
            return access == Access.READ;
        }

        /** Whether the first release of paxos-kv lacks this operation. It changes the format of snapshots. */
        public boolean isExtended() {
            return code >= TICK.code;
        }

        /** Returns the letter of an argument in the layout. */
        public char kindOf(int index) {
            return layout.charAt(index % layout.length());
        }

        public boolean isTransaction() {
            return this == TRANSACTION || this == READ_TRANSACTION;
        }

        /** The condition of {@code MSETNX} covers all keys, so it has no pieces. */
        private boolean isDividable() {
            return argumentsMax == ARGUMENTS_MAX && this != MSETNX;
        }

        private boolean takes(int count) {
            return count == layout.length() || (count > 0 && count <= argumentsMax && count % layout.length() == 0);
        }
    }

    public KvCommand {
        arguments = List.copyOf(arguments);
        int count = arguments.size();
        if (!operation.takes(count)
                && !(operation.isDividable() && count > 0 && count % operation.layout.length() == 0)) {
            throw new IllegalArgumentException(operation + " does not take " + arguments.size() + " arguments");
        }
    }

    public static KvCommand of(Operation operation, byte[]... arguments) {
        return new KvCommand(operation, List.of(arguments));
    }

    /** Returns the command that adds a number to the value of a key. */
    public static KvCommand add(byte[] key, long delta) {
        return of(Operation.ADD, key, bytesOf(delta));
    }

    /** Encodes a numeric argument. */
    public static byte[] bytesOf(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** Decodes the result of {@link #bytesOf}. */
    static long numberOf(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    /** Returns whether {@link LongCommands} must divide the command before it can be encoded. */
    public boolean isLong() {
        return arguments.size() > operation.argumentsMax;
    }

    public byte[] argument(int index) {
        return arguments.get(index);
    }

    public long number(int index) {
        return numberOf(argument(index));
    }

    /** Returns the number that an {@link #add} command adds. */
    public long delta() {
        return number(1);
    }

    /** Decodes the parts of a transaction. */
    public List<KvCommand> parts() throws CorruptCommandException {
        List<KvCommand> parts = new ArrayList<>(arguments.size());
        for (byte[] encoded : arguments) {
            KvCommand part = decode(encoded);
            if (part.operation.isTransaction() || (operation.isRead() && !part.operation.isRead())) {
                throw new CorruptCommandException(operation + " contains " + part.operation);
            }
            parts.add(part);
        }
        return parts;
    }

    /**
     * Returns a command that deletes those of the keys that its group still has. The keys may have any hash slots. Its
     * leading {@code TICK} marks it as a command for the whole group, and no Redis client can queue that operation.
     */
    public static KvCommand eraseInGroup(List<byte[]> keys) {
        return of(Operation.TRANSACTION, of(Operation.TICK).encode(), new KvCommand(Operation.DEL, keys).encode());
    }

    /** Returns the keys that decide which group executes this command. Returns none if it concerns a whole group. */
    public List<byte[]> keys() {
        List<byte[]> keys = new ArrayList<>(1);
        if (!operation.isTransaction()) {
            for (int i = 0; i < arguments.size(); i++) {
                if (operation.kindOf(i) == 'k') {
                    keys.add(argument(i));
                }
            }
        } else if (!erasesInGroup()) {
            try {
                parts().forEach(part -> keys.addAll(part.keys()));
            } catch (CorruptCommandException e) {
                return List.of(); // a corrupt transaction has no effect
            }
        }
        return Collections.unmodifiableList(keys);
    }

    private boolean erasesInGroup() {
        return arguments.size() == 2
                && Operation.of(argument(0)) == Operation.TICK
                && Operation.of(argument(1)) == Operation.DEL;
    }

    /** Whether an encoded command may enlarge the store. */
    public static boolean mayGrow(byte[] encoded) {
        Operation operation = Operation.of(encoded);
        if (operation != Operation.TRANSACTION) {
            return operation != null && operation.access == Access.GROW;
        }
        try {
            return decode(encoded).parts().stream().anyMatch(part -> part.operation.access == Access.GROW);
        } catch (CorruptCommandException e) {
            return false; // a corrupt command has no effect
        }
    }

    public int encodedLength() {
        int length = HEADER_BYTES;
        for (int i = 0; i < arguments.size(); i++) {
            length = Math.addExact(length, Integer.BYTES + argument(i).length);
        }
        return length;
    }

    public byte[] encode() {
        if (isLong()) {
            throw new IllegalStateException(operation + " with " + arguments.size() + " arguments was not divided");
        }
        ByteBuffer out = ByteBuffer.allocate(encodedLength());
        out.put(VERSION).put(operation.code).putShort((short) arguments.size());
        for (byte[] argument : arguments) {
            out.putInt(argument.length).put(argument);
        }
        return out.array();
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws CorruptCommandException if the bytes are not a command
     */
    public static KvCommand decode(byte[] bytes) throws CorruptCommandException {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES) {
            throw new CorruptCommandException("command of " + bytes.length + " bytes has no header");
        }
        byte version = in.get();
        if (version != VERSION) {
            throw new CorruptCommandException("command version " + version + " is unknown, this is " + VERSION);
        }
        byte code = in.get();
        Operation operation = Operation.of(bytes);
        if (operation == null) {
            throw new CorruptCommandException("operation " + code + " is unknown to this version");
        }
        int count = Short.toUnsignedInt(in.getShort());
        if (!operation.takes(count)) {
            throw new CorruptCommandException(operation + " with " + count + " arguments");
        }
        List<byte[]> arguments = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            arguments.add(decodeArgument(in, operation, i));
        }
        if (in.hasRemaining()) {
            throw new CorruptCommandException(in.remaining() + " bytes after the last argument");
        }
        return new KvCommand(operation, arguments);
    }

    private static byte[] decodeArgument(ByteBuffer in, Operation operation, int index) throws CorruptCommandException {
        if (in.remaining() < Integer.BYTES) {
            throw new CorruptCommandException("argument " + index + " is missing");
        }
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new CorruptCommandException(
                    "argument " + index + " of " + length + " bytes, of which " + in.remaining() + " are there");
        }
        char kind = operation.kindOf(index);
        if (kind == 'k' && length > KEY_BYTES_MAX) {
            throw new CorruptCommandException("key of " + length + " bytes, the limit is " + KEY_BYTES_MAX);
        }
        if (kind == 'p' && length > KeyPattern.BYTES_MAX) {
            throw new CorruptCommandException("pattern of " + length + " bytes, the limit is " + KeyPattern.BYTES_MAX);
        }
        if (kind == 'n' && length != Long.BYTES) {
            String name = operation == Operation.ADD ? "addend" : "number";
            throw new CorruptCommandException(name + " of " + length + " bytes, not " + Long.BYTES);
        }
        byte[] argument = new byte[length];
        in.get(argument);
        return argument;
    }
}

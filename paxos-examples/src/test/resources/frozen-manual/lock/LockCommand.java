package lock;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A request to the lock table. Its big-endian encoding has these fields, with sizes in bytes:
 * <pre>
 *   version 1 · kind 1 · name 2 + n · owner 2 + n · lease in milliseconds 8 · token slot 8 · token index 4
 * </pre>
 *
 * @param name the name of the lock
 * @param owner used by {@code ACQUIRE}
 * @param leaseMillis used by {@code ACQUIRE} and {@code RENEW}
 * @param token used by {@code RENEW} and {@code RELEASE}
 */
record LockCommand(Kind kind, String name, String owner, long leaseMillis, FencingToken token) {

    /** Longest name of a lock or an owner, in characters. */
    static final int NAME_CHARS_MAX = 256;

    private static final byte VERSION = 1;

    /**
     * The owner that marks a {@code LOOK} as a {@link #watch}. Older servers ignore the owner of a {@code LOOK}, but
     * would refuse a new {@link Kind}.
     */
    private static final String WATCH_OWNER = "watch";

    /** The operations. The codes are part of the format and must never be reused. */
    enum Kind {
        ACQUIRE(1),
        RENEW(2),
        RELEASE(3),
        /**
         * Reads the holder. It is usually sent as a query, which bypasses the log. If it is sent through the log, it
         * also advances the clock by which leases expire.
         */
        LOOK(4);

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }

        private static Kind ofCode(byte code) {
            for (Kind kind : values()) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new IllegalArgumentException("lock command of kind " + code);
        }
    }

    LockCommand {
        requireName("name", name);
        requireName("owner", owner);
        boolean needsLease = kind == Kind.ACQUIRE || kind == Kind.RENEW;
        if (needsLease && (leaseMillis < Lease.MILLIS_MIN || leaseMillis > Lease.MILLIS_MAX)) {
            throw new IllegalArgumentException("leaseMillis: " + leaseMillis + " is outside the allowed range "
                    + Lease.MILLIS_MIN + ".." + Lease.MILLIS_MAX);
        }
    }

    private static void requireName(String field, String value) {
        if (value.isEmpty() || value.length() > NAME_CHARS_MAX) {
            throw new IllegalArgumentException(
                    field + ": " + value.length() + " characters are outside the allowed range 1.." + NAME_CHARS_MAX);
        }
    }

    static LockCommand acquire(String name, String owner, long leaseMillis) {
        return new LockCommand(Kind.ACQUIRE, name, owner, leaseMillis, FencingToken.NONE);
    }

    static LockCommand renew(String name, FencingToken token, long leaseMillis) {
        return new LockCommand(Kind.RENEW, name, "-", leaseMillis, token);
    }

    static LockCommand release(String name, FencingToken token) {
        return new LockCommand(Kind.RELEASE, name, "-", 0, token);
    }

    static LockCommand look(String name) {
        return new LockCommand(Kind.LOOK, name, "-", 0, FencingToken.NONE);
    }

    /** Returns a query whose answer changes only when the lock changes. */
    static LockCommand watch(String name) {
        return new LockCommand(Kind.LOOK, name, WATCH_OWNER, 0, FencingToken.NONE);
    }

    boolean isWatch() {
        return kind == Kind.LOOK && owner.equals(WATCH_OWNER);
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeByte(kind.code);
            out.writeUTF(name);
            out.writeUTF(owner);
            out.writeLong(leaseMillis);
            out.writeLong(token.slot());
            out.writeInt(token.index());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws IllegalArgumentException for all malformed bytes
     */
    static LockCommand decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            byte version = in.readByte();
            if (version != VERSION) {
                throw new IllegalArgumentException("lock command of version " + version + "; expected " + VERSION);
            }
            LockCommand command = new LockCommand(
                    Kind.ofCode(in.readByte()),
                    in.readUTF(),
                    in.readUTF(),
                    in.readLong(),
                    new FencingToken(in.readLong(), in.readInt()));
            if (in.available() > 0) {
                throw new IllegalArgumentException("lock command: " + in.available() + " bytes too many");
            }
            return command;
        } catch (IOException tooShort) {
            throw new IllegalArgumentException(
                    "lock command: " + bytes.length + " bytes are truncated or malformed", tooShort);
        }
    }
}

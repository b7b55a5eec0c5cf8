package lock;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * The result of a lock command.
 *
 * @param kind the outcome
 * @param owner the current holder; empty if there is none
 * @param token the holder's token, or {@link FencingToken#NONE}
 * @param remainingMillis the remaining lease at the time of the last applied command. It is 0 if there is no holder,
 *     and in every answer to {@link LockClient#watch}
 */
public record LockAnswer(Kind kind, String owner, FencingToken token, long remainingMillis) {

    /** The outcomes. The codes are part of the format and must never be reused. */
    public enum Kind {
        /** The acquisition, renewal or release succeeded. */
        GRANTED(1),
        /** The lock has a holder. */
        HELD(2),
        /** The lock is free, or the token of a renewal or release is not the holder's. */
        NOT_HELD(3),
        /** The table has reached its limit of locks. */
        FULL(4),
        /** The command was malformed. */
        NO_COMMAND(5);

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
            throw new IllegalArgumentException("an answer of kind " + code + " does not come from a lock service");
        }
    }

    static LockAnswer withoutHolder(Kind kind) {
        return new LockAnswer(kind, "", FencingToken.NONE, 0);
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(kind.code);
            out.writeUTF(owner);
            out.writeLong(token.slot());
            out.writeInt(token.index());
            out.writeLong(remainingMillis);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws IllegalArgumentException if the bytes are malformed, for example because they come from another service
     */
    static LockAnswer decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            Kind kind = Kind.ofCode(in.readByte());
            return new LockAnswer(kind, in.readUTF(), new FencingToken(in.readLong(), in.readInt()), in.readLong());
        } catch (IOException tooShort) {
            throw new IllegalArgumentException(
                    "an answer of " + bytes.length + " bytes does not come from a lock service", tooShort);
        }
    }
}

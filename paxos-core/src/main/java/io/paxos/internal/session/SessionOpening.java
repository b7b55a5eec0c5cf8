// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import io.paxos.internal.model.Command;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;

/**
 * The payload of a client's {@code SESSION_OPEN} command, which is command 1 of its session. Its boot number (a node's
 * count of starts) is always 1 for a client. The client resends the same bytes if the answer is lost, and as a
 * keepalive while it is idle.
 *
 * <p>An opening has a deadline in <em>agreed time</em>, the highest timestamp in the log. Suppose a session expires, so
 * the replicas forget which of its commands they have applied. Without the deadline, a late duplicate of the opening
 * could reopen the session. Late duplicates of its commands would then take effect again. A client without an answer by
 * the deadline picks a new session id. It never creates a second opening for the same id.
 *
 * @param nonceHigh the upper half of 128 random bits that distinguish clients which picked the same session id
 * @param nonceLow the lower half
 * @param timeoutMillis the session expires if it is idle for longer, in agreed time; from {@link #TIMEOUT_MILLIS_MIN}
 *     to {@link #TIMEOUT_MILLIS_MAX}
 * @param notAfterAgreedMillis the deadline: the agreed time known at creation, plus {@code timeoutMillis}
 */
public record SessionOpening(long nonceHigh, long nonceLow, long timeoutMillis, long notAfterAgreedMillis) {

    /** Minimum session timeout: one second. */
    public static final long TIMEOUT_MILLIS_MIN = 1_000;

    /** Maximum session timeout: one day. */
    public static final long TIMEOUT_MILLIS_MAX = 24L * 60 * 60 * 1_000;

    static final int BYTES = 4 * Long.BYTES;

    /** Creates an opening whose deadline is one timeout after the given agreed time. */
    public static SessionOpening at(long agreedMillis, long nonceHigh, long nonceLow, long timeoutMillis) {
        return new SessionOpening(nonceHigh, nonceLow, timeoutMillis, agreedMillis + timeoutMillis);
    }

    /**
     * Returns the command that lifts the fence of a session; see {@link SessionTable#refused}. Use it only for a client
     * that repeats each refused command with the same number. Without a fence, it is refused as out of range.
     */
    public static Command resumptionOf(SessionId session) {
        return new Command(Command.Kind.SESSION_OPEN, session, 1, 1, 0, new byte[] {1});
    }

    /** Whether the timeout is in range and the creation time is between 0 and the given agreed time. */
    boolean isWithinBounds(long agreedMillis) {
        return timeoutMillis >= TIMEOUT_MILLIS_MIN
                && timeoutMillis <= TIMEOUT_MILLIS_MAX
                && notAfterAgreedMillis >= timeoutMillis
                && notAfterAgreedMillis - timeoutMillis <= agreedMillis;
    }

    /** Returns the 32-byte encoding. */
    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(nonceHigh)
                .putLong(nonceLow)
                .putLong(timeoutMillis)
                .putLong(notAfterAgreedMillis)
                .array();
    }

    /**
     * Decodes the output of {@link #encode}, without validating the fields.
     *
     * @throws IllegalArgumentException if the payload is not 32 bytes long
     */
    public static SessionOpening decode(byte[] payload) {
        if (payload.length != BYTES) {
            throw new IllegalArgumentException(
                    "session opening: " + payload.length + " bytes, where " + BYTES + " are expected");
        }
        ByteBuffer in = ByteBuffer.wrap(payload);
        return new SessionOpening(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import io.paxos.internal.base.Sha256;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The user that a client session belongs to. A server with logins uses it to keep the sessions of its users apart.
 *
 * <p>The id of a named user's session is a hash of the user and of the id that the client chose. Such ids lie in a
 * <em>reserved</em> range, which holds one in 256 tags. The user {@link #DEFAULT} keeps the ids that its clients
 * choose, so a server must not let it choose a reserved one.
 *
 * <p>The opening of a named user's session holds the user's key in place of random bits. The session table can thus
 * count the sessions of each user, without a field of its own. All hashes and marks are part of the format.
 *
 * @param key a hash of the user's name; 0 for the default user
 */
public record SessionUser(long key) {

    /** The name of the user of clients that do not log in. */
    public static final String DEFAULT_NAME = "default";

    /** The user of clients that do not log in. */
    public static final SessionUser DEFAULT = new SessionUser(0);

    /** The first byte of a reserved tag. */
    private static final long RESERVED_PREFIX = 0xd5;

    private static final int PREFIX_SHIFT = Long.SIZE - Byte.SIZE;

    /** The upper half of {@link SessionOpening#nonceLow} in the opening of a named user. */
    private static final long OPENING_MARK = 0x7573_6572;

    /** Returns the user with this name. Names are case-sensitive. */
    public static SessionUser named(String name) {
        if (name.equals(DEFAULT_NAME)) {
            return DEFAULT;
        }
        long key = hash(("paxos user " + name).getBytes(StandardCharsets.UTF_8));
        return new SessionUser(key == 0 ? 1 : key);
    }

    /** Returns the user of a client session in the table. */
    static SessionUser of(SessionId session, SessionOpening opening) {
        boolean isNamed = isReserved(session) && opening.nonceLow() >>> Integer.SIZE == OPENING_MARK;
        return isNamed ? new SessionUser(opening.nonceHigh()) : DEFAULT;
    }

    /** Returns whether the id lies in the range for the sessions of named users. */
    public static boolean isReserved(SessionId session) {
        return session.owner() == 0 && session.tag() >>> PREFIX_SHIFT == RESERVED_PREFIX;
    }

    /** Returns whether this is the user of clients that do not log in. */
    public boolean isDefault() {
        return key == 0;
    }

    /** Returns the id in the log for an id that a client of this user has chosen. The owner stays unchanged. */
    public SessionId idInLog(SessionId chosen) {
        if (isDefault()) {
            return chosen;
        }
        long hash = hash(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(key)
                .putLong(chosen.tag())
                .array());
        return new SessionId(chosen.owner(), (RESERVED_PREFIX << PREFIX_SHIFT) | (hash >>> Byte.SIZE));
    }

    /** Returns the opening in the log for an opening that a client of this user has sent. */
    public SessionOpening openingInLog(SessionOpening sent) {
        if (isDefault()) {
            return sent;
        }
        long nonce = Integer.toUnsignedLong(Long.hashCode(sent.nonceHigh() ^ sent.nonceLow()));
        return new SessionOpening(
                key, (OPENING_MARK << Integer.SIZE) | nonce, sent.timeoutMillis(), sent.notAfterAgreedMillis());
    }

    private static long hash(byte[] bytes) {
        return ByteBuffer.wrap(Sha256.of(bytes)).getLong();
    }
}

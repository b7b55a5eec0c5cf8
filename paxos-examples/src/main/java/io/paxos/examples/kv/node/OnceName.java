// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.internal.base.Sha256;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The session id and nonce of a client that sends {@link OnceCommand}s. Both come from the SHA-256 hash of the client's
 * name, so every node computes the same values. If two names get the same session id, their different nonces reveal the
 * collision.
 *
 * @param user the user that the name belongs to
 * @param client the client's name
 * @param session the session id, made from the user and the first 64 bits of the hash
 * @param nonceHigh the second 64 bits of the hash
 * @param nonceLow the third 64 bits of the hash
 */
public record OnceName(SessionUser user, String client, SessionId session, long nonceHigh, long nonceLow) {

    private static final String DOMAIN = "paxos-kv once ";

    public static OnceName of(String userName, String client) {
        SessionUser user = SessionUser.named(userName);
        ByteBuffer hash = ByteBuffer.wrap(Sha256.of((DOMAIN + client).getBytes(StandardCharsets.ISO_8859_1)));
        long tag = hash.getLong();
        return new OnceName(
                user, client, user.idInLog(new SessionId(0, tag == 0 ? 1 : tag)), hash.getLong(), hash.getLong());
    }

    /** Returns whether another user has a session with the id of this name. */
    boolean isTaken(SessionGateway node) {
        return SessionUser.isReserved(session) && node.sessionCensus().isForeign(user, session);
    }

    /** See {@link io.paxos.internal.session.SessionCensus#mayForward}. */
    boolean mayForward(SessionGateway node) {
        return node.sessionCensus().mayForward(user, session);
    }
}

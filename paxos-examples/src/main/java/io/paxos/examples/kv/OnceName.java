// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Derives a session from the SHA-256 of a client's name, so that every node finds the same session. If two names share
 * the first 64 bits, the nonce distinguishes their openings.
 *
 * @param client the name
 * @param session owner 0, with the first 64 bits of the hash as its tag
 * @param nonceHigh the second 64 bits
 * @param nonceLow the third 64 bits
 */
record OnceName(String client, SessionId session, long nonceHigh, long nonceLow) {

    private static final String DOMAIN = "paxos-kv once ";

    static OnceName of(String client) {
        ByteBuffer hash = ByteBuffer.wrap(sha256(DOMAIN + client));
        long tag = hash.getLong();
        return new OnceName(client, new SessionId(0, tag == 0 ? 1 : tag), hash.getLong(), hash.getLong());
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.ISO_8859_1));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}

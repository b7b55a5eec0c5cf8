// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.base.Sha256;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A query whose answer a client receives whenever it changes. Keeps only a fingerprint of the last answer, so that
 * large answers need no additional memory.
 */
final class WatchedQuery {

    /** Longer answers are remembered by their SHA-256 hash. */
    private static final int VERBATIM_BYTES_MAX = 128;

    final byte[] query;
    private byte @Nullable [] fingerprint;
    private int answerLength;

    WatchedQuery(byte[] query) {
        this.query = query;
    }

    boolean isNew() {
        return fingerprint == null;
    }

    /** Records an answer, and returns whether it differs from the previous one. */
    boolean update(byte[] answer) {
        byte[] next = answer.length <= VERBATIM_BYTES_MAX ? answer : Sha256.of(answer);
        boolean differs = answer.length != answerLength || !Arrays.equals(next, fingerprint);
        fingerprint = next;
        answerLength = answer.length;
        return differs;
    }
}

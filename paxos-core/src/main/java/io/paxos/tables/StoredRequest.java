// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.internal.base.Sha256;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.codec.OrderedText;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.TableLimits;
import io.paxos.typed.Codec;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * The id of an update that runs once. The id is a row like any other, so two nodes that both find it absent conflict.
 * The row holds a hash of the fingerprint, a byte that is 0 for a null result, and the result.
 */
final class StoredRequest<R extends @Nullable Object> {
    private static final int HASH_BYTES = 16;

    private final byte[] key;
    private final byte[] hash;
    private final Codec<@NonNull R> results;

    StoredRequest(String id, String fingerprint, Codec<@NonNull R> results) {
        checkArgument(!Objects.requireNonNull(id, "requestId").isBlank(), "the request id is blank");
        this.key = RowKeys.requestOf(
                CallFailures.requireSize("a request id", OrderedText.encode(id), TableLimits.KEY_BYTES_MAX));
        byte[] content = OrderedText.encode(Objects.requireNonNull(fingerprint, "fingerprint"));
        this.hash = Arrays.copyOf(Sha256.of(content), HASH_BYTES);
        this.results = Objects.requireNonNull(results, "results");
    }

    /** Returns a function that returns the stored result, or else runs the given one and stores its result. */
    Function<Rows, R> around(Function<Rows, R> function, UpdateAttempt attempt) {
        return rows -> {
            byte[] stored = attempt.get(key);
            if (stored != null) {
                return resultIn(stored);
            }
            R result = function.apply(rows);
            attempt.put(key, rowOf(result));
            return result;
        };
    }

    private byte[] rowOf(R result) {
        byte[] head = Arrays.copyOf(hash, HASH_BYTES + 1);
        if (result == null) {
            return head;
        }
        head[HASH_BYTES] = 1;
        byte[] encoded = CallFailures.requireSize(
                "a stored result",
                JsonCodecs.encodeReadable(results, result),
                TableLimits.VALUE_BYTES_MAX - head.length);
        return RowKeys.concat(head, encoded);
    }

    @SuppressWarnings("NullAway") // The first run has returned null.
    private R resultIn(byte[] stored) {
        if (stored.length <= HASH_BYTES || !Arrays.equals(stored, 0, HASH_BYTES, hash, 0, HASH_BYTES)) {
            throw new TableException(
                    TableException.Reason.REQUEST_ID_REUSED,
                    "an earlier request had the same id, but another fingerprint; use a new id for a new request");
        }
        try {
            return stored[HASH_BYTES] == 0
                    ? null
                    : results.decode(Arrays.copyOfRange(stored, HASH_BYTES + 1, stored.length));
        } catch (IllegalArgumentException refused) {
            PaxosException committed = CallFailures.of(new Outcome.DoneResultGone(Optional.empty()));
            committed.initCause(refused);
            throw committed;
        }
    }
}

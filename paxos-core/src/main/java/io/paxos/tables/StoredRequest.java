// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.ResultGoneException;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.Sha256;
import io.paxos.internal.json.TableJson;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.codec.OrderedText;
import io.paxos.internal.tables.state.CompactRequests;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.TableLimits;
import io.paxos.typed.Codec;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * The id of an update that runs once. The id is a row like any other, so two nodes that both find it absent conflict.
 * The row holds a hash of the fingerprint, a byte that is 0 for a null result, and the result.
 *
 * <p>After the switch of formats, the row is one of the {@link CompactRequests}. Each run reads both keys, because the
 * nodes do not all see the switch at the same time.
 */
final class StoredRequest<R extends @Nullable Object> {
    private static final int HASH_BYTES = 16;

    private static final int COMPACT_HASH_BYTES = 8;

    private final byte[] key;
    private final byte[] compactKey;
    private final byte[] hash;
    private final Codec<@NonNull R> results;

    StoredRequest(String id, String fingerprint, Codec<@NonNull R> results) {
        checkArgument(!Objects.requireNonNull(id, "requestId").isBlank(), "the request id is blank");
        this.key = RowKeys.requestOf(
                CallFailures.requireSize("a request id", OrderedText.encode(id), TableLimits.KEY_BYTES_MAX));
        this.compactKey = RowKeys.compactRequestOf(Arrays.copyOf(Sha256.of(key), HASH_BYTES));
        byte[] content = OrderedText.encode(Objects.requireNonNull(fingerprint, "fingerprint"));
        this.hash = Arrays.copyOf(Sha256.of(content), HASH_BYTES);
        this.results = Objects.requireNonNull(results, "results");
    }

    /** Returns a function that returns the stored result, or else runs the given one and stores its result. */
    Function<Rows, R> around(Function<Rows, R> function, UpdateAttempt attempt, boolean isCompact) {
        return rows -> {
            if (attempt.isRemote()) {
                attempt.expect(KeySpan.of(compactKey));
            }
            byte[] stored = attempt.get(key);
            if (stored != null) {
                return resultIn(stored, 0, HASH_BYTES);
            }
            stored = attempt.get(compactKey);
            if (stored != null) {
                return resultIn(stored, CompactRequests.EXPIRY_BYTES, COMPACT_HASH_BYTES);
            }
            R result = function.apply(rows);
            if (isCompact) {
                attempt.put(compactKey, rowOf(result, CompactRequests.EXPIRY_BYTES, COMPACT_HASH_BYTES));
            } else {
                attempt.put(key, rowOf(result, 0, HASH_BYTES));
            }
            return result;
        };
    }

    private byte[] rowOf(R result, int hashStart, int hashBytes) {
        byte[] head = new byte[hashStart + hashBytes + 1];
        System.arraycopy(hash, 0, head, hashStart, hashBytes);
        if (result == null) {
            return head;
        }
        head[head.length - 1] = 1;
        byte[] encoded = CallFailures.requireSize(
                "a stored result",
                JsonCodecs.encodeReadable(results, result),
                TableLimits.VALUE_BYTES_MAX - head.length);
        return RowKeys.concat(head, encoded);
    }

    @SuppressWarnings("NullAway") // The first run has returned null.
    private R resultIn(byte[] stored, int hashStart, int hashBytes) {
        int hashEnd = hashStart + hashBytes;
        if (stored.length <= hashEnd || !Arrays.equals(stored, hashStart, hashEnd, hash, 0, hashBytes)) {
            throw new TableException(
                    TableException.Reason.REQUEST_ID_REUSED,
                    "an earlier request had the same id, but another fingerprint; use a new id for a new request");
        }
        try {
            return stored[hashEnd] == 0 ? null : decode(Arrays.copyOfRange(stored, hashEnd + 1, stored.length));
        } catch (IllegalArgumentException refused) {
            throw new ResultGoneException(
                    "an earlier request with this id has committed, but this code cannot decode its stored result;"
                            + " repeat it with the result class or codec of that request: "
                            + PlainText.oneLine(String.valueOf(refused.getMessage())),
                    refused);
        }
    }

    /** JSON would read the result of another class as a record whose fields are all null. */
    private R decode(byte[] result) {
        TableJson<@NonNull R> json = JsonCodecs.formatOf(results);
        return json == null ? results.decode(result) : json.decodeUnlessRenamed(result);
    }
}

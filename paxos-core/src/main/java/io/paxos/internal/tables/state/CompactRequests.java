// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The requests that take only one row. Its key is a hash of the id, and its value begins with the end of its retention.
 * Such a request stays until the quota is tight. Each batch then searches a part of them for expired ones.
 */
public final class CompactRequests {
    /** The sender leaves this many bytes at the start of the value for {@code apply}. */
    public static final int EXPIRY_BYTES = Long.BYTES;

    private static final int VISITS_MIN = 1_024;

    /** A batch visits about 16 requests for each one that it could add. */
    private static final int BYTES_PER_VISIT = 8;

    /** Spreads consecutive versions evenly over the keys. */
    private static final long GOLDEN_RATIO = 0x9e37_79b9_7f4a_7c15L;

    private CompactRequests() {}

    static byte[] withExpiry(byte[] value, long expiryMillis) {
        byte[] stored = Arrays.copyOf(value, Math.max(value.length, EXPIRY_BYTES));
        ByteBuffer.wrap(stored).putLong(expiryMillis);
        return stored;
    }

    /** Removes expired requests if the batch needs their space. The version selects the part to search. */
    static void makeSpace(TableState state, UpdateBatch batch, long nowMillis) {
        if (state.rows.requestBytes() == 0) {
            return;
        }
        long moreBytes = 0;
        for (UpdateRecord update : batch.updates()) {
            moreBytes += QuotaRules.sizeOf(update.writes());
        }
        if (!state.quota().isTight(moreBytes)) {
            return;
        }
        KeySpan all = KeySpan.startingWith(RowKeys.compactRequestOf(new byte[0]));
        byte[] start = RowKeys.compactRequestOf(ByteBuffer.allocate(Long.BYTES)
                .putLong(state.version * GOLDEN_RATIO)
                .array());
        long[] visitsLeft = {VISITS_MIN + moreBytes / BYTES_PER_VISIT};
        List<byte[]> expired = new ArrayList<>();
        for (KeySpan part : List.of(all.atLeast(start), all.before(start))) {
            state.rows.tree().visitRange(part.from(), part.to(), (key, stored) -> {
                if (ByteBuffer.wrap(stored).getLong() <= nowMillis) {
                    expired.add(key);
                }
                return --visitsLeft[0] > 0;
            });
        }
        for (int i = 0; i < expired.size() && state.quota().isTight(moreBytes); i++) {
            state.removeRequest(expired.get(i));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.catalog.IndexDefinition;
import io.paxos.internal.tables.catalog.TextRule;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Guards the index of another build whose constructor normalizes a text. That build reads {@code Bob} as {@code bob}.
 * So its lookup would miss the entry {@code Bob}, and a unique index would accept both.
 */
final class NormalizedTexts {
    private NormalizedTexts() {}

    /** @throws TableException if the put gives such an index new values, and one of them is not normalized */
    static void require(OpenTable<?, ?> open, UpdateAttempt update, byte[] key, byte[] value) {
        for (IndexDefinition index : open.fit.normalizedByOthers) {
            byte[] after = valuesOf(index, value);
            TextRule broken = after == null ? null : index.findBrokenRule(value).orElse(null);
            if (broken != null && !Arrays.equals(after, valuesOf(index, update.get(key)))) {
                throw new TableException(
                        TableException.Reason.INCOMPATIBLE,
                        open.fit.stored.describe(index) + " cannot hold " + open.describe(key)
                                + ": the code that declares it stores a text " + broken.description()
                                + ". Do the same, or call Tables.dropIndex");
            }
        }
    }

    private static byte @Nullable [] valuesOf(IndexDefinition index, byte @Nullable [] row) {
        return row == null
                ? null
                : index.findValues(row).map(IndexDefinition.Values::bytes).orElse(null);
    }
}

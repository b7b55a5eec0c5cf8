// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import io.paxos.internal.tables.state.UpdateRecord.Write;
import io.paxos.internal.tables.state.UpdateVerdict.Kind;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Decides whether writes fit into the quota. Requests may use half of it.
 *
 * @param bytes the estimated heap of all rows and stored requests
 * @param requestBytes the part for the requests
 */
record QuotaRules(long bytes, long requestBytes, long quotaBytes) {
    /** Lies below the level of the health's warning, so that only needed data causes one. */
    private static final int TIGHT_PERCENT = 80;

    /** Returns the size of the writes, without regard to the rows that they replace. */
    static long sizeOf(List<Write> writes) {
        long size = 0;
        for (Write write : writes) {
            size += sizeOf(write);
        }
        return size;
    }

    private static long sizeOf(Write write) {
        byte[] value = write.value();
        long size = value == null ? 0 : RowStore.sizeOf(write.key(), value.length);
        return RowKeys.hasExpiryRow(write.key()) ? size + RowStore.sizeOf(RowKeys.expiryOf(0, write.key()), 0) : size;
    }

    /** Returns whether the requests that have outlasted their retention must give way to these further bytes. */
    boolean isTight(long moreBytes) {
        long tightBytes = quotaBytes / 100 * TIGHT_PERCENT;
        return bytes + moreBytes > tightBytes || requestBytes + moreBytes > tightBytes / 2;
    }

    /**
     * An update that frees as much as it adds passes even beyond the quota. So does a change of a catalog, because
     * it precedes each drop.
     *
     * @param sizes returns the size of a present row, or 0
     */
    Kind verdictOn(List<Write> writes, ToLongFunction<byte[]> sizes) {
        long growth = 0;
        long requestGrowth = 0;
        for (Write write : writes) {
            long size = CatalogKeys.isCatalog(write.key()) ? 0 : sizeOf(write);
            requestGrowth += RowKeys.isRequest(write.key()) ? size : 0;
            growth += size;
        }
        if (requestGrowth > 0 && requestBytes + requestGrowth > quotaBytes / 2) {
            return Kind.REQUESTS_FULL;
        }
        if (bytes + growth <= quotaBytes) {
            return Kind.COMMITTED;
        }
        for (Write write : writes) {
            growth -= CatalogKeys.isCatalog(write.key()) ? 0 : sizes.applyAsLong(write.key());
        }
        return growth <= 0 || bytes + growth <= quotaBytes ? Kind.COMMITTED : Kind.FULL;
    }
}

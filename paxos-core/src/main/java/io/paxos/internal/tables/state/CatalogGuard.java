// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.util.Arrays;
import java.util.Objects;

/**
 * Lets an update lose if the catalog of one of its tables is newer than its capture. It could miss a new index.
 *
 * <p>A batch lists no read for that. So the rule also covers a late batch of library 0.6.0, which knows no catalog. And
 * the turns of two rows do not overlap merely because they share a catalog.
 */
final class CatalogGuard {
    static final int NONE = -1;

    private CatalogGuard() {}

    /** Returns the first {@linkplain UpdateRecord#keyAt item} whose catalog has changed, or {@link #NONE}. */
    static int findOutdated(UpdateRecord update, long captureVersion, TableState state) {
        if (state.catalogVersionMax <= captureVersion) {
            return NONE;
        }
        byte[] checked = null;
        int items =
                update.reads().size() + update.scans().size() + update.writes().size();
        for (int item = 0; item < items; item++) {
            byte[] key = Objects.requireNonNull(update.keyAt(item));
            byte[] catalog = CatalogKeys.hasCatalog(key) ? CatalogKeys.catalogOf(key) : null;
            if (catalog != null && !Arrays.equals(catalog, checked)) {
                byte[] stored = state.rows.tree().get(catalog);
                if (stored != null && RowStore.versionOf(stored) > captureVersion && !hasRead(update, catalog)) {
                    return item;
                }
                checked = catalog;
            }
        }
        return NONE;
    }

    /** Such a read is validated like any other. It can come from an earlier update of the batch. */
    private static boolean hasRead(UpdateRecord update, byte[] catalog) {
        return update.reads().stream().anyMatch(read -> Arrays.equals(read.key(), catalog));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a {@link Scan}. It stays usable after its function has returned.
 *
 * @param items the rows of this page
 * @param next the cursor for the next page, or null after the last row. It is safe in a URL. It is not encrypted, and
 *     holds the key and the indexed values of the last row
 * @param <T> the type of the items
 */
public record Page<T>(List<T> items, @Nullable String next) {
    /** Copies the list. */
    public Page {
        items = List.copyOf(items);
    }
}

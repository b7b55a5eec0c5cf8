// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The options of one read, which Jackson carries as an attribute.
 *
 * @param unknownNames receives the name of each field that has a value, and that the type lacks
 */
record ReadOptions(Missing missing, Set<String> unknownNames) {

    /** What a constructor gets for a field that the text lacks. */
    enum Missing {
        /** Null, 0, false or an empty {@code Optional}. */
        ZERO,

        /** The same, but a collection or map is empty. */
        EMPTY_COLLECTION,

        /** Nothing. The read fails, and names the field. */
        REFUSED
    }

    static boolean fillsCollections(@Nullable Object attribute) {
        return attribute instanceof ReadOptions options && options.missing == Missing.EMPTY_COLLECTION;
    }
}

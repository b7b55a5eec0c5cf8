// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

/**
 * An index in the catalog.
 *
 * <pre>
 *   BUILDING ──all rows are covered──▶ READY
 *       └──────────▶ DROPPING ◀──────────┘      then, without entries, it leaves the catalog
 * </pre>
 *
 * @param id 0 to 255. It is free again when the index has left the catalog
 */
public record StoredIndex(int id, State state, IndexDefinition definition) {
    /** The names are stored. */
    public enum State {
        /** Writers maintain it, but it lacks some older rows. */
        BUILDING,
        READY,
        /** No writer maintains it. */
        DROPPING
    }

    public boolean isMaintained() {
        return state != State.DROPPING;
    }
}

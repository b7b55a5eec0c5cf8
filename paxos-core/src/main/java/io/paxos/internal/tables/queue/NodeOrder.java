// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

/**
 * The place of this node among those that may have workers. Each item prefers the nodes in another order. The views of
 * two nodes may differ, which only causes conflicts.
 */
public record NodeOrder(int index, int count) {
    /** Returns 0 if this node is the item's first choice. A further attempt prefers the next node. */
    int rankFor(ItemPlace place, int attempts) {
        int hash = (place.id().hashCode() * 0x9e37_79b9) >>> Byte.SIZE;
        return Math.floorMod((long) index - hash - attempts, count);
    }
}

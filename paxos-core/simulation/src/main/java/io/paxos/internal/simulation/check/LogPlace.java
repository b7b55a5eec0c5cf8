// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import io.paxos.model.Position;

/**
 * Where an operation took effect in the log. A query follows all commands of its slot.
 *
 * @param agreedTimeMillis the agreed time of a command; 0 for a query
 */
record LogPlace(long slot, int index, long agreedTimeMillis) implements Comparable<LogPlace> {

    private static final int QUERY_INDEX = Integer.MAX_VALUE;

    static LogPlace ofCommand(Position position, long agreedTimeMillis) {
        return new LogPlace(position.slot(), position.index(), agreedTimeMillis);
    }

    static LogPlace ofQuery(long slot) {
        return new LogPlace(slot, QUERY_INDEX, 0);
    }

    /** Queries of one slot compare as equal. */
    @Override
    public int compareTo(LogPlace other) {
        return slot != other.slot ? Long.compare(slot, other.slot) : Integer.compare(index, other.index);
    }
}

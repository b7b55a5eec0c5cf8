// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.model.Position;

/**
 * Identifies a transaction in a group that takes part in it.
 *
 * @param coordinator the coordinating group, or {@link ExchangeCommand#OWN_GROUP}
 * @param position the position of the submission in the coordinator's log
 */
public record TransactionId(int coordinator, Position position) implements Comparable<TransactionId> {
    /** Returns the lowest id of the coordinator. */
    static TransactionId firstOf(int coordinator) {
        return new TransactionId(coordinator, Position.FIRST);
    }

    @Override
    public int compareTo(TransactionId other) {
        int byGroup = Integer.compare(coordinator, other.coordinator);
        return byGroup != 0 ? byGroup : position.compareTo(other.position);
    }

    void writeTo(FieldBuffer out) {
        out.putInt(coordinator).putPosition(position);
    }

    static TransactionId readFrom(FieldBuffer in) {
        return new TransactionId(in.getInt(), in.getPosition());
    }
}

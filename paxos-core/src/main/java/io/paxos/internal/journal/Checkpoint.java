// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Slots;
import java.nio.ByteBuffer;

/**
 * The state that results from all journal records before some point, without their values. The header of each log file
 * (segment) holds one, so earlier files can be deleted.
 *
 * @param promised the highest ballot that the node has promised
 * @param attempt the random id of the election attempt to which the node made that promise, or 0
 * @param floor the highest slot that was trimmed from the log
 * @param knownChosen the slot up to which all slots are known to be chosen (the commit index)
 * @param highestSlot the highest slot of any vote or chosen value
 */
record Checkpoint(Ballot promised, long attempt, long floor, long knownChosen, long highestSlot) {

    static final Checkpoint EMPTY = new Checkpoint(Ballot.NONE, 0, 0, 0, 0);

    Checkpoint {
        Slots.requirePrefix(floor);
        Slots.requirePrefix(knownChosen);
        Slots.requirePrefix(highestSlot);
    }

    void encode(ByteBuffer out) {
        RecordHeader.encode(promised, out);
        out.putLong(attempt).putLong(floor).putLong(knownChosen).putLong(highestSlot);
    }

    /** Throws {@link IllegalArgumentException} if a field is out of range. */
    static Checkpoint decode(ByteBuffer in) {
        Ballot promised = RecordHeader.decodeBallot(in);
        return new Checkpoint(promised, in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }
}

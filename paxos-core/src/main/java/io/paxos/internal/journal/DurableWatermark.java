// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Slots;
import java.nio.ByteBuffer;

/**
 * The last record that was known to be forced to disk at some moment. {@link SegmentHeader} and {@link Identity} each
 * store one. Recovery can therefore see that a record was durable even if the record itself is damaged.
 *
 * @param record sequence number of that record, or 0
 * @param promised the highest promised ballot as of that record
 * @param highestSlot the highest slot of any vote or chosen value up to that record
 */
record DurableWatermark(long record, Ballot promised, long highestSlot) {

    static final DurableWatermark NOTHING = new DurableWatermark(0, Ballot.NONE, 0);

    DurableWatermark {
        if (record < 0 || record > RecordHeader.SEQUENCE_MAX) {
            throw new IllegalArgumentException("forced: record " + record + " is out of range");
        }
        Slots.requirePrefix(highestSlot);
    }

    void encode(ByteBuffer out) {
        out.putLong(record);
        RecordHeader.encode(promised, out);
        out.putLong(highestSlot);
    }

    /** Throws {@link IllegalArgumentException} if a field is out of range. */
    static DurableWatermark decode(ByteBuffer in) {
        long record = in.getLong();
        Ballot promised = RecordHeader.decodeBallot(in);
        return new DurableWatermark(record, promised, in.getLong());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import java.util.ArrayDeque;
import java.util.List;

/** Tracks the size and age of writes that are not yet forced (fsynced). The driver judges the disk's health by them. */
final class UnforcedWrites {

    /** Rough size of a record without its value. */
    private static final int RECORD_BYTES = 64;

    private final ArrayDeque<Write> writes = new ArrayDeque<>(1);
    private long bytes;

    void onWrite(long sequence, List<DurableRecord> records, long nowMillis) {
        long size = 0;
        for (DurableRecord record : records) {
            size += RECORD_BYTES + valueBytes(record);
        }
        bytes += size;
        writes.addLast(new Write(sequence, size, nowMillis));
    }

    private static int valueBytes(DurableRecord record) {
        Proposal proposal = null;
        if (record instanceof DurableRecord.Accepted accepted) {
            proposal = accepted.proposal();
        } else if (record instanceof DurableRecord.Chosen chosen) {
            proposal = chosen.proposal();
        }
        return proposal == null ? 0 : proposal.value().length();
    }

    void onForced(long sequence) {
        Write first = writes.peekFirst();
        while (first != null && first.sequence <= sequence) {
            bytes -= first.bytes;
            writes.removeFirst();
            first = writes.peekFirst();
        }
    }

    long bytes() {
        return bytes;
    }

    /** Age of the oldest write that is not forced, in milliseconds; 0 if there is none. */
    long oldestAgeMillis(long nowMillis) {
        Write first = writes.peekFirst();
        return first == null ? 0 : nowMillis - first.sinceMillis;
    }

    private record Write(long sequence, long bytes, long sinceMillis) {}
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The state of the {@link KeyedCommand}s in one replica. */
final class KeyCounts {

    private final KeyHistories histories;
    private final ClusterId group;
    private final int[] counts = new int[KeyedCommand.KEYS];

    KeyCounts(KeyHistories histories, ClusterId group) {
        this.histories = histories;
        this.group = group;
    }

    KeyCounts newEmpty() {
        return new KeyCounts(histories, group);
    }

    int countOf(int key) {
        return counts[key];
    }

    /** Returns the new count. */
    byte[] apply(KeyedCommand command, Entry entry) {
        histories.onApplied(group, command, counts[command.key()], entry);
        return ByteBuffer.allocate(Integer.BYTES)
                .putInt(++counts[command.key()])
                .array();
    }

    void retain(HashSlotRange range) {
        for (int key = 0; key < counts.length; key++) {
            counts[key] = range.contains(KeyedCommand.hashSlotOf(key)) ? counts[key] : 0;
        }
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate((1 + counts.length) * Integer.BYTES);
        out.asIntBuffer().put(group.name().hashCode()).put(counts);
        return out.array();
    }

    /** Reads the output of {@link #encode}. Returns whether another group has written it. */
    boolean read(DataInput in) throws IOException {
        boolean isInherited = in.readInt() != group.name().hashCode();
        for (int key = 0; key < counts.length; key++) {
            counts[key] = in.readInt();
        }
        return isInherited;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes and reads the fields of variable length in a snapshot of tables. */
final class SnapshotFields {
    private SnapshotFields() {}

    static int readCount(DataInput in, String field, int max) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > max) {
            throw new IOException(field + ": " + count + " is outside the allowed range 0.." + max);
        }
        return count;
    }

    static void writeBytes(DataOutput out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static byte[] readBytes(DataInput in, String field, int lengthMax) throws IOException {
        byte[] bytes = new byte[readCount(in, field, lengthMax)];
        in.readFully(bytes);
        return bytes;
    }

    static void writeByNode(DataOutput out, SortedMap<Integer, Long> numbers) throws IOException {
        out.writeInt(numbers.size());
        for (Map.Entry<Integer, Long> entry : numbers.entrySet()) {
            out.writeInt(entry.getKey());
            out.writeLong(entry.getValue());
        }
    }

    static SortedMap<Integer, Long> readByNode(DataInput in) throws IOException {
        SortedMap<Integer, Long> numbers = new TreeMap<>();
        for (int left = readCount(in, "nodes", MemberBudgets.NODES_MAX); left > 0; left--) {
            numbers.put(in.readInt(), in.readLong());
        }
        return numbers;
    }
}

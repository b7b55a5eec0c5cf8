// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.internal.store.CapturableMap;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The format of a {@link CapturableMap} in a snapshot, with big-endian numbers:
 * <pre>
 *   number of entries (int) · { key length (int) · key · value length (int) · value } for each entry, in key order
 * </pre>
 */
final class MapCodec {

    private MapCodec() {}

    static void write(CapturableMap.Contents contents, DataOutput out) throws IOException {
        out.writeInt(contents.size());
        contents.forEach((key, value) -> {
            out.writeInt(key.length);
            out.write(key);
            out.writeInt(value.length);
            out.write(value);
        });
    }

    /** Replaces the entries of the map. The length of each value must be in the given range. */
    static void read(DataInput in, CapturableMap map, int valueBytesMin, int valueBytesMax) throws IOException {
        map.restore(readLength(in, "entries", 0, Integer.MAX_VALUE), new CapturableMap.Source() {
            @Override
            public byte[] nextKey() throws IOException {
                return readBytes(in, readLength(in, "key", 0, KvCommand.KEY_BYTES_MAX));
            }

            @Override
            public byte[] nextValue() throws IOException {
                return readBytes(in, readLength(in, "value", valueBytesMin, valueBytesMax));
            }
        });
    }

    /** Passes each entry to the visitor, and keeps none. The length of each value must be in the given range. */
    static void visit(DataInput in, int valueBytesMin, int valueBytesMax, CapturableMap.Visitor visitor)
            throws IOException {
        for (int left = readLength(in, "entries", 0, Integer.MAX_VALUE); left > 0; left--) {
            byte[] key = readBytes(in, readLength(in, "key", 0, KvCommand.KEY_BYTES_MAX));
            visitor.visit(key, readBytes(in, readLength(in, "value", valueBytesMin, valueBytesMax)));
        }
    }

    private static byte[] readBytes(DataInput in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    private static int readLength(DataInput in, String field, int min, int max) throws IOException {
        int length = in.readInt();
        if (length < min || length > max) {
            throw new IOException(field + ": " + length + " is outside the allowed range " + min + ".." + max);
        }
        return length;
    }
}

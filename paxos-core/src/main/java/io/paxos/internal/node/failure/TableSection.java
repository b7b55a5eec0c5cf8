// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The frame of an optional section of a snapshot's tables: {@code marker i32 | length u32 | content}. */
final class TableSection {
    private TableSection() {}

    static void write(int marker, byte[] content, DataOutput out) throws IOException {
        out.writeInt(marker);
        out.writeInt(content.length);
        out.write(content);
    }

    /** Returns the content of the section at the buffer's position, or null if that has another marker. */
    static @Nullable ByteBuffer read(int marker, ByteBuffer in) throws IOException {
        if (in.remaining() < 2 * Integer.BYTES || in.getInt(in.position()) != marker) {
            return null;
        }
        int length = in.position(in.position() + Integer.BYTES).getInt();
        if (length < 0 || length > in.remaining()) {
            throw new IOException("section " + marker + " claims " + length + " of " + in.remaining() + " bytes");
        }
        ByteBuffer content = in.slice().limit(length);
        in.position(in.position() + length);
        return content;
    }
}

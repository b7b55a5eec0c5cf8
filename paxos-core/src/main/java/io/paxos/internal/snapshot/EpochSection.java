// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.EpochList;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The {@link EpochList}, as a section of the tables. Only tables after the {@link FormatSection} can have one. */
public final class EpochSection {
    private static final int MARKER = -30;

    private EpochSection() {}

    /** Reads the section at the buffer's position. Without one, the list is empty. */
    public static EpochList read(ByteBuffer in) throws IOException {
        if (in.remaining() < Integer.BYTES || in.getInt(in.position()) != MARKER) {
            return EpochList.EMPTY;
        }
        try {
            return EpochList.decode(in.position(in.position() + Integer.BYTES));
        } catch (IllegalArgumentException malformed) {
            throw new IOException("tables: " + malformed.getMessage(), malformed);
        }
    }

    public static void write(EpochList epochs, DataOutput out) throws IOException {
        if (!epochs.isEmpty()) {
            out.writeInt(MARKER);
            out.write(epochs.encode());
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.model.Batch;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The switch to the formats of version 0.7, as a section of the tables. Tables from before the switch have none.
 * Internal: applications must not depend on this class.
 */
public final class FormatSection {
    /** Precedes the section. Version 0.6.0 refuses it as an unknown session table. */
    private static final int MARKER = -21;

    private FormatSection() {}

    /** Reads the section at the buffer's position. Returns whether there is one. */
    public static boolean read(ByteBuffer in) throws IOException {
        if (in.remaining() < 2 * Integer.BYTES || in.getInt(in.position()) != MARKER) {
            return false;
        }
        int level = in.position(in.position() + Integer.BYTES).getInt();
        checkIo(level == Batch.NEW_FORMATS_LEVEL, "tables: feature level " + level + " is unknown to this version");
        return true;
    }

    public static void write(boolean usesNewFormats, DataOutput out) throws IOException {
        if (usesNewFormats) {
            out.writeInt(MARKER);
            out.writeInt(Batch.NEW_FORMATS_LEVEL);
        }
    }
}

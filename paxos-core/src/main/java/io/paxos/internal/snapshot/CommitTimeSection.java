// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.model.CommitTimes;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The commit time in the tables of a snapshot. Internal: applications must not depend on this class. */
public final class CommitTimeSection {
    /** Precedes the commit time. Earlier releases refuse it as an unknown session table. */
    private static final int MARKER = -8;

    private CommitTimeSection() {}

    /** Reads the section at the buffer's position. Returns 0 if there is none. */
    public static long read(ByteBuffer in) throws IOException {
        if (in.remaining() < Integer.BYTES + Long.BYTES || in.getInt(in.position()) != MARKER) {
            return 0;
        }
        long micros = in.position(in.position() + Integer.BYTES).getLong();
        checkIo(micros >= 1 && micros <= CommitTimes.MICROS_MAX, "the tables claim the commit time " + micros);
        return micros;
    }

    /** Writes nothing for the time 0. */
    public static void write(long micros, DataOutput out) throws IOException {
        if (micros > 0) {
            out.writeInt(MARKER);
            out.writeLong(micros);
        }
    }
}

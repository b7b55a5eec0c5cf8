// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.model.CorruptValueException;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The agreed release as the payload of a command, and as a section of the tables. Release 1 has neither. */
public final class ReleaseCodec {
    /** Precedes the section. Version 0.4.0 refuses it as an unknown session table. */
    private static final int MARKER = -10;

    private ReleaseCodec() {}

    public static byte[] payloadOf(int release) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(release).array();
    }

    public static int releaseOf(byte[] payload) {
        int release = payload.length == Integer.BYTES ? ByteBuffer.wrap(payload).getInt() : 0;
        if (release <= 1) {
            throw new CorruptValueException("agreed release: the command holds no number above 1");
        }
        return release;
    }

    /** Reads the section at the buffer's position. Returns 1 if there is none. */
    public static int readSection(ByteBuffer in) throws IOException {
        if (in.remaining() < 2 * Integer.BYTES || in.getInt(in.position()) != MARKER) {
            return 1;
        }
        int release = in.position(in.position() + Integer.BYTES).getInt();
        checkIo(release > 1, "the tables claim the agreed release " + release);
        return release;
    }

    public static void writeSection(int release, DataOutput out) throws IOException {
        if (release > 1) {
            out.writeInt(MARKER);
            out.writeInt(release);
        }
    }
}

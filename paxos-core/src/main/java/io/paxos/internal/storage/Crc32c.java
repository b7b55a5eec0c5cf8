// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Computes CRC32C checksums for the log and snapshot formats. */
public final class Crc32c {

    private Crc32c() {}

    /** Returns the checksum of a range, with {@code to} exclusive. The buffer's position is unchanged. */
    public static int of(ByteBuffer buffer, int from, int to) {
        return of(null, buffer, from, to);
    }

    /** Returns the checksum of the salt, followed by the range. */
    public static int of(byte @Nullable [] salt, ByteBuffer buffer, int from, int to) {
        CRC32C crc = new CRC32C();
        if (salt != null) {
            crc.update(salt, 0, salt.length);
        }
        ByteBuffer view = buffer.duplicate();
        view.limit(to).position(from);
        crc.update(view);
        return (int) crc.getValue();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Storage}. Closing the file does not make its bytes durable; {@link #force} does. */
public interface StorageFile extends Closeable {

    /**
     * Writes some or all of the buffer's remaining bytes.
     *
     * @param position offset in the file, which grows as needed
     * @return the number of bytes written
     */
    int write(ByteBuffer source, long position) throws IOException;

    /**
     * Returns the required alignment of each write's position, length and buffer address. It is a power of two from 1
     * to 4,096.
     */
    default int blockBytes() {
        return 1;
    }

    /**
     * Reads bytes into the buffer, possibly fewer than fit.
     *
     * @param position offset in the file
     * @return the number of bytes read, or -1 at or after the end
     */
    int read(ByteBuffer target, long position) throws IOException;

    /** Returns the length in bytes. */
    long size() throws IOException;

    /**
     * Makes all written bytes durable, with the metadata that is needed to read them.
     *
     * @throws IOException if the force fails. It is then unknown which bytes are durable, even if a retry succeeds
     */
    void force() throws IOException;
}

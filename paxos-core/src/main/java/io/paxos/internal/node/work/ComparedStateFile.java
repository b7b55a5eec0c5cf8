// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.node.driver.state.StateDifference;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes an encoded state for the operator, and deletes the previous one. No node reads the file.
 *
 * <p>The hash of the same bytes must not depend on the disk. So only {@link #finish} throws a failure of the file.
 */
final class ComparedStateFile extends OutputStream {
    private static final String PARTIAL = StateDifference.FILE_PREFIX + "partial";
    private static final int STEP_BYTES = 1 << 20;

    /** The file must leave this much of the volume free, or a tenth of a small volume. */
    private static final long FREE_BYTES_MIN = 1L << 30;

    private final Storage directory;
    private final WriteThrottle throttle;
    private @Nullable StorageFile file;
    private @Nullable IOException failure;
    private long length;

    /** @param expectedBytes the size of the state at the last comparison */
    ComparedStateFile(Storage directory, long expectedBytes, WriteThrottle throttle) {
        this.directory = directory;
        this.throttle = throttle;
        try {
            for (String name : directory.list()) {
                if (name.startsWith(StateDifference.FILE_PREFIX)) {
                    directory.delete(name);
                }
            }
            long usableBytes = directory.usableBytes();
            long neededBytes = 2 * expectedBytes + Math.min(FREE_BYTES_MIN, directory.totalBytes() / 10);
            checkIo(
                    usableBytes == Storage.UNKNOWN_BYTES || usableBytes >= neededBytes,
                    "the file of the compared state needs " + neededBytes + " free bytes");
            file = directory.create(PARTIAL);
        } catch (IOException failed) {
            failure = failed;
        }
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
        try {
            for (int done = 0; done < count && file != null && failure == null; ) {
                int piece = (int) Math.min(count - done, STEP_BYTES - length % STEP_BYTES);
                StorageIo.writeFully(file, ByteBuffer.wrap(bytes, offset + done, piece), length);
                done += piece;
                length += piece;
                if (length % STEP_BYTES == 0) {
                    file.force(); // Many dirty pages would delay the journal's next force.
                    throttle.stepDone();
                }
            }
        } catch (IOException failed) {
            failure = failed;
        }
    }

    /** Gives the complete file its name, and returns that. */
    String finish(long slot) throws IOException {
        if (failure != null) {
            throw failure;
        }
        closeFile();
        String name = StateDifference.FILE_PREFIX + slot;
        directory.rename(PARTIAL, name);
        return name;
    }

    private void closeFile() throws IOException {
        StorageFile open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }

    /** Deletes an unfinished file. */
    @Override
    public void close() throws IOException {
        if (file != null) {
            closeFile();
            directory.delete(PARTIAL);
        }
    }
}

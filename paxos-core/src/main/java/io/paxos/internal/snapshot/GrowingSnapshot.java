// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.SnapshotId;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * Lets a second thread read a snapshot while an {@link IncomingSnapshot} stores it. A read waits until its bytes are
 * stored and verified. The file stays readable when it gets its final name. Internal: applications must not depend on
 * this class.
 */
public final class GrowingSnapshot implements Closeable {

    private final SnapshotFile file;
    private final SnapshotId id;

    // Guarded by this object.
    private long verifiedBytes;
    private boolean isClosed;

    GrowingSnapshot(SnapshotFile file, SnapshotId id) {
        this.file = file;
        this.id = id;
    }

    public SnapshotId id() {
        return id;
    }

    synchronized void onVerified(long bytes) {
        verifiedBytes = bytes;
        notifyAll();
    }

    /** Returns whether all bytes are stored and verified. */
    public synchronized boolean isComplete() {
        return verifiedBytes == id.bytes();
    }

    /**
     * Waits for the header and the session table, and returns the single reader.
     *
     * @param progress receives the number of bytes read so far
     */
    public SnapshotReader read(LongConsumer progress) throws SnapshotException {
        return new SnapshotReader(new WaitingSource(), this::close, id, progress);
    }

    /** Fails the waiting read and all later ones. Any thread may call this. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
        file.close();
    }

    private synchronized void awaitVerified(long bytes) throws SnapshotException {
        try {
            while (!isClosed && verifiedBytes < bytes) {
                wait();
            }
        } catch (InterruptedException byApplication) {
            throw new SnapshotException(
                    SnapshotException.Kind.FAILED, file.path(), bytes, "the wait was interrupted", byApplication);
        }
        if (isClosed) {
            throw new SnapshotException(SnapshotException.Kind.GONE, file.path(), "the transfer has ended");
        }
    }

    private final class WaitingSource implements ChunkSource {

        @Override
        public void read(ByteBuffer target, long position) throws SnapshotException {
            awaitVerified(position + target.remaining());
            file.read(target, position);
        }

        @Override
        public String path() {
            return file.path();
        }
    }
}

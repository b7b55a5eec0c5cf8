// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.SnapshotId;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes one snapshot to a temporary file. A failure leaves the other snapshots intact, so the node can continue.
 * Internal: applications must not depend on this class.
 * <pre>
 * open ── finish ──▶ done                     the store keeps the snapshot
 * open ── failure, abandon, close ──▶ done    the file is deleted
 * </pre>
 *
 * <p>{@link SnapshotStore#create} creates instances. They buffer one chunk and are not thread-safe.
 */
public final class SnapshotWriter implements Closeable {

    private final SnapshotStore store;
    private final SnapshotFile file;
    private final String temporaryName;
    private final WriteThrottle throttle;
    private final ChunkWriter chunks;
    private final DataOutputStream state = new DataOutputStream(new StateStream());
    private volatile boolean isOpen = true;
    private @Nullable IOException failure;

    /** Writes the header and the session table. If this fails, the caller deletes the file. */
    SnapshotWriter(
            SnapshotStore store,
            SnapshotFile file,
            String temporaryName,
            SnapshotMeta meta,
            byte[] sessions,
            WriteThrottle throttle)
            throws SnapshotException {
        this.store = store;
        this.file = file;
        this.temporaryName = temporaryName;
        this.throttle = throttle;
        chunks = new ChunkWriter(file::write, meta);
        chunks.append(SnapshotLayout.KIND_SESSIONS, sessions, 0, sessions.length);
        chunks.flush();
    }

    /**
     * Returns the single, buffered stream for the application's state. After a failed write, all calls throw
     * {@link SnapshotException}. Closing the stream has no effect.
     */
    public DataOutputStream state() {
        return state;
    }

    /**
     * Makes the file durable under its final name, and verifies it. Then deletes obsolete snapshots.
     *
     * @throws SnapshotException if a step fails; the file is then deleted, and the other snapshots remain
     */
    public SnapshotId finish() throws SnapshotException {
        requireOpen();
        SnapshotId id;
        try {
            id = chunks.end();
            file.force();
        } catch (SnapshotException failed) {
            throw abandonAfter(failed);
        }
        isOpen = false;
        file.close();
        store.publish(id, temporaryName, throttle);
        return id;
    }

    /** Deletes the file, unless the snapshot is finished. Idempotent. */
    public void abandon() {
        if (isOpen) {
            isOpen = false;
            file.close();
            store.deleteLeftover(temporaryName);
        }
    }

    /** Calls {@link #abandon}. */
    @Override
    public void close() {
        abandon();
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Discards the file, because its content is unknown after a failed write or force. */
    private SnapshotException abandonAfter(SnapshotException failed) {
        failure = failed;
        abandon();
        return failed;
    }

    private void requireOpen() throws SnapshotException {
        if (failure != null) {
            throw SnapshotException.failed(file.path(), "was discarded after an earlier failure", failure);
        }
        if (!isOpen) {
            throw new IllegalStateException("snapshot file " + file.path() + ": the writer is finished or abandoned");
        }
    }

    private final class StateStream extends OutputStream {

        private final byte[] singleByte = new byte[1];

        @Override
        public void write(int b) throws IOException {
            singleByte[0] = (byte) b;
            write(singleByte, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, bytes.length);
            requireOpen();
            try {
                chunks.appendState(bytes, from, length);
            } catch (SnapshotException failed) {
                throw abandonAfter(failed);
            }
        }
    }
}

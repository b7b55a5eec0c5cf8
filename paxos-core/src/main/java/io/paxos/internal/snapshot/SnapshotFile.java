// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFailureException;
import io.paxos.internal.storage.StorageFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An open snapshot file. Reads and writes transfer the whole buffer, and errors name the path. It forces written bytes
 * to disk at intervals, so that an fsync of the journal never waits for a whole snapshot. Not thread-safe.
 */
final class SnapshotFile implements ChunkSource, Closeable {

    /**
     * Bytes that snapshots leave free for the log. This applies only to copy-on-write file systems, where the log
     * cannot reserve space in advance.
     */
    private static final long FREE_BYTES_MIN = 16 << 20;

    /** Bytes between two forces while the journal is idle. Small steps would make the forces the main cost. */
    private static final long IDLE_STEP_BYTES = 16 << 20;

    private final Storage storage;
    private final StorageFile file;
    private final String path;
    private final long forceEveryBytes;
    private final WriteThrottle throttle;
    private long unforcedBytes;

    private SnapshotFile(Storage storage, StorageFile file, String path, long forceEveryBytes, WriteThrottle throttle) {
        this.storage = storage;
        this.file = file;
        this.path = path;
        this.forceEveryBytes = forceEveryBytes;
        this.throttle = throttle;
    }

    static SnapshotFile create(Storage storage, String name, long forceEveryBytes, WriteThrottle throttle)
            throws SnapshotException {
        String path = storage + "/" + name;
        try {
            return new SnapshotFile(storage, storage.create(name), path, forceEveryBytes, throttle);
        } catch (IOException failed) {
            throw SnapshotException.failed(path, "cannot be created", failed);
        }
    }

    static SnapshotFile openToWrite(Storage storage, String name, long forceEveryBytes) throws SnapshotException {
        String path = storage + "/" + name;
        try {
            return new SnapshotFile(storage, storage.openToWrite(name), path, forceEveryBytes, WriteThrottle.NONE);
        } catch (IOException failed) {
            throw SnapshotException.failed(path, "cannot be opened to write", failed);
        }
    }

    static SnapshotFile open(Storage storage, String name) throws SnapshotException {
        String path = storage + "/" + name;
        try {
            return new SnapshotFile(storage, storage.open(name), path, Long.MAX_VALUE, WriteThrottle.NONE);
        } catch (IOException failed) {
            throw SnapshotException.failed(path, "cannot be opened", failed);
        }
    }

    @Override
    public String path() {
        return path;
    }

    long size() throws SnapshotException {
        try {
            return file.size();
        } catch (IOException failed) {
            throw SnapshotException.failed(path, "its length cannot be read", failed);
        }
    }

    /** Writes everything that remains in the buffer. */
    void write(ByteBuffer source, long position) throws SnapshotException {
        int length = source.remaining();
        long at = position;
        while (source.hasRemaining()) {
            int written;
            try {
                if (unforcedBytes == 0) {
                    requireSpaceForLog();
                }
                written = file.write(source, at);
            } catch (IOException failed) {
                throw new SnapshotException(
                        SnapshotException.Kind.FAILED, path, at, "cannot be written: " + failed, failed);
            }
            if (written <= 0) {
                throw new SnapshotException(
                        SnapshotException.Kind.FAILED,
                        path,
                        at,
                        "a write of " + source.remaining() + " bytes wrote nothing",
                        null);
            }
            at += written;
        }
        unforcedBytes += length;
        if (unforcedBytes >= forceEveryBytes && (unforcedBytes >= IDLE_STEP_BYTES || !throttle.isIdle())) {
            force();
            throttle.stepDone();
        }
    }

    /** Throws if further writes could use up the space that the log needs. */
    void requireSpaceForLog() throws IOException {
        if (storage.isCopyOnWrite() && storage.usableBytes() < FREE_BYTES_MIN) {
            throw StorageFailureException.noSpace(
                    "the last " + FREE_BYTES_MIN + " free bytes of the disk are kept for the log");
        }
    }

    void force() throws SnapshotException {
        unforcedBytes = 0;
        try {
            file.force();
        } catch (IOException failed) {
            throw SnapshotException.failed(path, "cannot be forced", failed);
        }
    }

    /**
     * Fills the buffer. Reports the file as damaged if it ends early. An I/O error does not count as damage, because
     * the file may be intact.
     */
    @Override
    public void read(ByteBuffer target, long position) throws SnapshotException {
        long at = position;
        while (target.hasRemaining()) {
            int read;
            try {
                read = file.read(target, at);
            } catch (IOException failed) {
                throw new SnapshotException(
                        SnapshotException.Kind.FAILED, path, at, "cannot be read: " + failed, failed);
            }
            if (read <= 0) {
                throw SnapshotException.damaged(path, at, "it ends " + target.remaining() + " bytes too early");
            }
            at += read;
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException ignored) {
            // Durability depends on the force alone, so a failed close changes nothing.
            return;
        }
    }
}

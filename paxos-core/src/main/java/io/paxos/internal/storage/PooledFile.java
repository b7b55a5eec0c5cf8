// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A writable file that its {@link FilePool} may <em>suspend</em>, which releases its descriptors. Thread-safe.
 *
 * <p>A suspension first forces any unforced writes. Without an open descriptor, the operating system may forget that
 * writing them back has failed, and report a later force as successful. If that force fails, all later ones fail.
 */
final class PooledFile implements StorageFile {
    private interface FileCall {
        long on(StorageFile open) throws IOException;
    }

    private final PooledStorage directory;
    private final int blockBytes;
    private final ReentrantLock lock = new ReentrantLock();

    /** Null once the file is deleted or replaced. It then stays open. */
    private volatile @Nullable String name;

    private @Nullable StorageFile file;
    private @Nullable Object keyAtSuspension;
    private long bytesAtSuspension;
    private boolean hasUnforcedWrites;
    private boolean isClosed;
    private @Nullable Exception failure;

    PooledFile(PooledStorage directory, String name, StorageFile file) {
        this.directory = directory;
        this.name = name;
        this.file = file;
        this.blockBytes = file.blockBytes();
    }

    /** @param to null if the file was deleted */
    void onRenamed(String from, @Nullable String to) {
        if (from.equals(name)) {
            name = to;
        }
    }

    /** Does nothing while a thread uses the file. That thread returns it to the pool. */
    void suspend() {
        if (!lock.tryLock()) {
            return;
        }
        try {
            StorageFile open = file;
            String current = name;
            FileStatus status = open == null || current == null ? null : directory.status(current);
            if (open != null && status != null) {
                file = null;
                try (open) {
                    keyAtSuspension = status.key();
                    bytesAtSuspension = open.size();
                    if (hasUnforcedWrites) {
                        open.force();
                    }
                }
                hasUnforcedWrites = false;
            }
        } catch (IOException | RuntimeException failed) {
            failure = failed;
        } finally {
            lock.unlock();
        }
    }

    private long call(FileCall call) throws IOException {
        lock.lock();
        try {
            if (isClosed) {
                throw new ClosedChannelException();
            }

            directory.pool().remove(this);
            if (file == null) {
                file = resume();
            }
            return call.on(file);
        } finally {
            boolean isOpen = file != null;
            lock.unlock();
            if (isOpen) {
                directory.pool().add(this);
            }
        }
    }

    private StorageFile resume() throws IOException {
        String current = name;
        FileStatus status = current == null ? null : directory.status(current);
        if (current == null
                || status == null
                || !Objects.equals(status.key(), keyAtSuspension)
                || status.bytes() != bytesAtSuspension) {
            throw new IOException("the file " + current + " was deleted, replaced or changed");
        }
        return directory.reopen(current, blockBytes > 1);
    }

    @Override
    public int blockBytes() {
        return blockBytes;
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        return (int) call(open -> {
            hasUnforcedWrites = true;
            return open.write(source, position);
        });
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return (int) call(open -> open.read(target, position));
    }

    @Override
    public long size() throws IOException {
        return call(StorageFile::size);
    }

    @Override
    public void force() throws IOException {
        var _ = call(open -> {
            if (failure != null) {
                throw new IOException("closing an unused file has failed: " + name + ": " + failure, failure);
            }
            open.force();
            hasUnforcedWrites = false;
            return 0;
        });
    }

    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            StorageFile open = file;
            file = null;
            isClosed = true;
            directory.forget(this);
            if (open != null) {
                open.close();
            }
        } finally {
            lock.unlock();
        }
    }
}

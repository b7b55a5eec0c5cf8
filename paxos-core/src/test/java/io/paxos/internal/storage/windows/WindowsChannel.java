// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage.windows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/** A handle of a file on a {@link WindowsVolume}. It enforces mandatory locks. */
final class WindowsChannel extends FileChannel {
    private final WindowsVolume volume;
    private final WindowsProcess process;
    private final WindowsVolume.OpenFile file;
    private final FileChannel content;

    final class RangeLock extends FileLock {
        private final WindowsChannel owner = WindowsChannel.this;

        RangeLock(long position, long size, boolean shared) {
            super(WindowsChannel.this, position, size, shared);
        }

        @Override
        public boolean isValid() {
            synchronized (volume) {
                return file.locks.contains(this);
            }
        }

        @Override
        public void release() {
            synchronized (volume) {
                file.locks.remove(this);
            }
        }
    }

    WindowsChannel(WindowsVolume volume, WindowsProcess process, WindowsVolume.OpenFile file, FileChannel content) {
        this.volume = volume;
        this.process = process;
        this.file = file;
        this.content = content;
    }

    @Override
    public @Nullable FileLock tryLock(long position, long size, boolean shared) throws IOException {
        synchronized (volume) {
            if (!isOpen()) {
                throw new ClosedChannelException();
            }
            var overlapping = file.locks.stream()
                    .filter(lock -> lock.overlaps(position, size))
                    .toList();
            if (overlapping.stream().anyMatch(lock -> lock.owner.process.equals(process))) {
                throw new OverlappingFileLockException();
            }
            if (overlapping.stream().anyMatch(lock -> !shared || !lock.isShared())) {
                return null;
            }
            RangeLock lock = new RangeLock(position, size, shared);
            file.locks.add(lock);
            return lock;
        }
    }

    /** An exclusive lock excludes all other handles. A shared lock excludes all writes. */
    private void requireAccess(long position, int bytes, boolean writes) throws IOException {
        synchronized (volume) {
            for (RangeLock lock : file.locks) {
                if (lock.overlaps(position, bytes) && (lock.isShared() ? writes : !lock.owner.equals(this))) {
                    throw new IOException("another process has locked a portion of the file");
                }
            }
        }
    }

    @Override
    protected void implCloseChannel() throws IOException {
        content.close();
        synchronized (volume) {
            file.locks.removeIf(lock -> lock.owner.equals(this));
            volume.release(file);
        }
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        requireAccess(position(), target.remaining(), false);
        return content.read(target);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        requireAccess(position, target.remaining(), false);
        return content.read(target, position);
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        requireAccess(position(), source.remaining(), true);
        return content.write(source);
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        requireAccess(position, source.remaining(), true);
        return content.write(source, position);
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long position() throws IOException {
        return content.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        content.position(position);
        return this;
    }

    @Override
    public long size() throws IOException {
        return content.size();
    }

    @Override
    public void force(boolean metadata) throws IOException {
        content.force(metadata);
    }

    @Override
    public FileChannel truncate(long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate((int) Math.min(count, 8_192));
        read(piece, position);
        return target.write(piece.flip());
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }
}

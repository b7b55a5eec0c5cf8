// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.storage.FileStatus;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Forwards calls to another storage. Subclasses observe or change some of them. */
public abstract class ForwardingStorage implements Storage {

    private final Storage storage;

    protected ForwardingStorage(Storage storage) {
        this.storage = storage;
    }

    @Override
    public List<String> list() throws IOException {
        return storage.list();
    }

    @Override
    public StorageFile create(String name) throws IOException {
        return storage.create(name);
    }

    @Override
    public StorageFile open(String name) throws IOException {
        return storage.open(name);
    }

    @Override
    public StorageFile openToWrite(String name) throws IOException {
        return storage.openToWrite(name);
    }

    @Override
    public StorageFile openInBlocks(String name) throws IOException {
        return storage.openInBlocks(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        storage.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        storage.delete(name);
    }

    @Override
    public void force() throws IOException {
        storage.force();
    }

    @Override
    public Closeable lock(String name) throws IOException {
        return storage.lock(name);
    }

    @Override
    public void renewLock() throws IOException {
        storage.renewLock();
    }

    @Override
    public FileStatus status(String name) throws IOException {
        return storage.status(name);
    }

    @Override
    public boolean isCopyOnWrite() {
        return storage.isCopyOnWrite();
    }

    @Override
    public long usableBytes() throws IOException {
        return storage.usableBytes();
    }

    @Override
    public String toString() {
        return storage.toString();
    }

    /** Forwards calls to another file. */
    public abstract static class ForwardingFile implements StorageFile {

        private final StorageFile file;

        protected ForwardingFile(StorageFile file) {
            this.file = file;
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            return file.write(source, position);
        }

        @Override
        public int blockBytes() {
            return file.blockBytes();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}

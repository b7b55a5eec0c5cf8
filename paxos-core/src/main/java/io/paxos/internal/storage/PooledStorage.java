// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A directory whose writable files belong to a {@link FilePool}. It follows their names, to open them again. */
final class PooledStorage extends StorageView {

    private final FilePool pool;
    private final List<PooledFile> files = new CopyOnWriteArrayList<>();

    PooledStorage(Storage storage, FilePool pool) {
        super(storage);
        this.pool = pool;
    }

    FilePool pool() {
        return pool;
    }

    private StorageFile add(String name, StorageFile open) {
        PooledFile file = new PooledFile(this, name, open);
        files.add(file);
        pool.add(file);
        return file;
    }

    void forget(PooledFile file) {
        files.remove(file);
        pool.remove(file);
    }

    StorageFile reopen(String name, boolean inBlocks) throws IOException {
        pool.beforeOpen();
        try {
            return openUnpooled(name, inBlocks);
        } catch (IOException possibleShortage) {
            pool.onFailedOpen();
            return openUnpooled(name, inBlocks);
        }
    }

    private StorageFile openUnpooled(String name, boolean inBlocks) throws IOException {
        return inBlocks ? storage.openInBlocks(name) : storage.openToWrite(name);
    }

    @Override
    public StorageFile create(String name) throws IOException {
        pool.beforeOpen();
        return add(name, storage.create(name));
    }

    @Override
    public StorageFile openToWrite(String name) throws IOException {
        pool.beforeOpen();
        return add(name, storage.openToWrite(name));
    }

    @Override
    public StorageFile openInBlocks(String name) throws IOException {
        pool.beforeOpen();
        return add(name, storage.openInBlocks(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        storage.rename(from, to);
        onRenamed(from, to);
    }

    @Override
    public boolean tryRename(String from, String to) throws IOException {
        boolean isRenamed = storage.tryRename(from, to);
        if (isRenamed) {
            onRenamed(from, to);
        }
        return isRenamed;
    }

    private void onRenamed(String from, String to) {
        for (PooledFile file : files) {
            file.onRenamed(to, null);
            file.onRenamed(from, to);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        storage.delete(name);
        files.forEach(file -> file.onRenamed(name, null));
    }

    @Override
    public void discard(String name) throws IOException {
        storage.discard(name);
        files.forEach(file -> file.onRenamed(name, null));
    }

    @Override
    public StorageFile open(String name) throws IOException {
        return storage.open(name);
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
    public boolean isCopyOnWrite() {
        return storage.isCopyOnWrite();
    }

    @Override
    public long usableBytes() throws IOException {
        return storage.usableBytes();
    }

    @Override
    public long totalBytes() {
        return storage.totalBytes();
    }
}

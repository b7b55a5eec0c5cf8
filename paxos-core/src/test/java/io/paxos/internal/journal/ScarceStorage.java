// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.storage.ResourceShortageException;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A storage that can run out of one resource. Competitors take whatever the journal releases meanwhile. */
public final class ScarceStorage extends ForwardingStorage {

    /** What can run out. */
    public enum Resource {
        SPACE,
        SPACE_ON_COPY_ON_WRITE,
        INODES,
        DESCRIPTORS
    }

    private final Resource resource;
    private final AtomicInteger refusals = new AtomicInteger();
    private volatile boolean isExhausted;

    public ScarceStorage(Storage storage, Resource resource) {
        super(storage);
        this.resource = resource;
    }

    public void exhaust() {
        isExhausted = true;
    }

    public void replenish() {
        isExhausted = false;
    }

    /** Returns how many operations have failed. */
    public int refusals() {
        return refusals.get();
    }

    private void require(Resource needed) throws IOException {
        if (isExhausted && resource == needed) {
            refusals.incrementAndGet();
            IOException failure = new IOException("out of " + needed);
            throw needed == Resource.DESCRIPTORS ? new ResourceShortageException(failure) : failure;
        }
    }

    @Override
    public List<String> list() throws IOException {
        require(Resource.DESCRIPTORS);
        return super.list();
    }

    @Override
    public StorageFile create(String name) throws IOException {
        require(Resource.DESCRIPTORS);
        require(Resource.INODES);
        return limited(super.create(name));
    }

    @Override
    public StorageFile open(String name) throws IOException {
        require(Resource.DESCRIPTORS);
        return limited(super.open(name));
    }

    @Override
    public StorageFile openToWrite(String name) throws IOException {
        require(Resource.DESCRIPTORS);
        return limited(super.openToWrite(name));
    }

    @Override
    public StorageFile openInBlocks(String name) throws IOException {
        require(Resource.DESCRIPTORS);
        return limited(super.openInBlocks(name));
    }

    @Override
    public boolean isCopyOnWrite() {
        return resource == Resource.SPACE_ON_COPY_ON_WRITE;
    }

    @Override
    public long usableBytes() {
        return isExhausted ? 0 : 100 << 20;
    }

    private StorageFile limited(StorageFile file) {
        return new ForwardingFile(file) {
            @Override
            public int write(ByteBuffer source, long position) throws IOException {
                require(Resource.SPACE_ON_COPY_ON_WRITE);
                if (blocks(position + source.remaining()) > blocks(size())) {
                    require(Resource.SPACE);
                }
                return super.write(source, position);
            }
        };
    }

    private static long blocks(long bytes) {
        return StorageIo.roundUpToBlocks(bytes, StorageIo.BLOCK_BYTES);
    }
}

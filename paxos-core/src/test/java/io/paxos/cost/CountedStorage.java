// SPDX-License-Identifier: Apache-2.0
package io.paxos.cost;

import io.paxos.internal.journal.ForwardingStorage;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.LongAdder;

/** Wraps a storage and counts its writes and forces. */
public final class CountedStorage extends ForwardingStorage {

    private final boolean forces;
    private final LongAdder forced = new LongAdder();
    private final LongAdder writes = new LongAdder();
    private final LongAdder bytesWritten = new LongAdder();

    public CountedStorage(Storage storage) {
        this(storage, true);
    }

    /**
     * Wraps the given storage.
     *
     * @param forces whether forces reach the storage; without them, writes are fast but not durable
     */
    public CountedStorage(Storage storage, boolean forces) {
        super(storage);
        this.forces = forces;
    }

    /** Returns the number of file forces. Directory forces are not counted. */
    public long forces() {
        return forced.sum();
    }

    /** Returns the number of write calls. */
    public long writes() {
        return writes.sum();
    }

    public long bytesWritten() {
        return bytesWritten.sum();
    }

    @Override
    public StorageFile create(String name) throws IOException {
        return new Counted(super.create(name));
    }

    @Override
    public StorageFile openToWrite(String name) throws IOException {
        return new Counted(super.openToWrite(name));
    }

    @Override
    public StorageFile openInBlocks(String name) throws IOException {
        return forces ? new Counted(super.openInBlocks(name)) : openToWrite(name);
    }

    @Override
    public void force() throws IOException {
        if (forces) {
            super.force();
        }
    }

    private final class Counted extends ForwardingFile {

        private Counted(StorageFile file) {
            super(file);
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            int taken = super.write(source, position);
            writes.increment();
            bytesWritten.add(taken);
            return taken;
        }

        @Override
        public void force() throws IOException {
            forced.increment();
            if (forces) {
                super.force();
            }
        }
    }
}

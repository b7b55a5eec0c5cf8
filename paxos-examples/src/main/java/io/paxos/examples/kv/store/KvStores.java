// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.internal.facade.EndpointStatus;
import io.paxos.internal.store.rocksdb.RocksMemory;
import io.paxos.internal.store.rocksdb.RocksStore;
import org.jspecify.annotations.Nullable;

/** Creates the state machines of a server, in memory or on disk. Thread-safe. */
public final class KvStores implements AutoCloseable {

    public static final KvStores IN_MEMORY = new KvStores(null);

    private final @Nullable RocksMemory rocksMemory;
    private final SpaceReclaimer reclaimer = new SpaceReclaimer(/* hasThread= */ true);

    /** @param rocksMemory null for stores on the heap */
    public KvStores(@Nullable RocksMemory rocksMemory) {
        this.rocksMemory = rocksMemory;
    }

    public KvStateMachine create() {
        return rocksMemory == null
                ? new KvStateMachine()
                : new DiskKvStateMachine(new RocksStore(rocksMemory), reclaimer);
    }

    /** Returns the problems of the background work, for the server's health. */
    public EndpointStatus status() {
        return reclaimer;
    }

    @Override
    public void close() {
        if (rocksMemory != null) {
            rocksMemory.close();
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.DiskStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state machine of {@code --store disk}. It executes the same commands on a {@link DiskKeyspace}. */
final class DiskKvStateMachine extends KvStateMachine implements DiskStateMachine {

    private final RocksStore store;
    private final DiskKeyspace keyspace;

    /** Creates a closed state machine. Load {@link RocksLibrary} before opening it. */
    DiskKvStateMachine(long cacheBytes) {
        this(new RocksStore(cacheBytes));
    }

    DiskKvStateMachine(RocksStore store) {
        this(store, new DiskKeyspace(store));
    }

    private DiskKvStateMachine(RocksStore store, DiskKeyspace keyspace) {
        super(keyspace);
        this.store = store;
        this.keyspace = keyspace;
    }

    @Override
    public void open(Path directory) throws IOException {
        keyspace.open(directory);
    }

    @Override
    public void commit(Map<Long, byte[]> metadata) throws IOException {
        keyspace.prepareCommit();
        metadata.forEach((key, value) -> {
            if (value.length == 0) {
                store.delete(RowKind.METADATA.row(key));
            } else {
                store.put(RowKind.METADATA.row(key), value);
            }
        });
        store.commit();
    }

    @Override
    public byte @Nullable [] metadata(long key) {
        return store.get(RowKind.METADATA.row(key));
    }

    @Override
    public void flush() throws IOException {
        store.flush();
    }

    @Override
    public void checkpoint(Path emptyDirectory) throws IOException {
        store.checkpoint(emptyDirectory);
    }

    @Override
    public void close() throws IOException {
        store.close();
    }

    /** Returns 0, so that {@link UpgradeGuard} takes no snapshot. That snapshot would copy the whole store. */
    @Override
    long firstExtendedSlot() {
        return 0;
    }
}

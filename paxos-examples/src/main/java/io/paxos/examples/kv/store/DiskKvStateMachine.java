// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.KeyedDiskStateMachine;
import io.paxos.internal.store.rocksdb.RocksStore;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of {@code --store disk}. It executes the same commands on a {@link DiskKeyspace}. Its lock lets the
 * {@link SpaceReclaimer} use the keyspace between two transactions.
 */
public final class DiskKvStateMachine extends KvStateMachine implements KeyedDiskStateMachine {

    private final RocksStore store;
    private final DiskKeyspace keyspace;
    private final @Nullable SpaceReclaimer reclaimer;

    /** Whether the store is open, and has committed all commands. */
    private boolean isBetweenTransactions;

    private @Nullable Exception reclaimFailure;

    /**
     * Creates a closed state machine. Load {@link RocksLibrary} before opening it.
     *
     * @param reclaimer null if only later commits free disk space
     */
    DiskKvStateMachine(RocksStore store, @Nullable SpaceReclaimer reclaimer) {
        this(store, new DiskKeyspace(store), reclaimer);
    }

    private DiskKvStateMachine(RocksStore store, DiskKeyspace keyspace, @Nullable SpaceReclaimer reclaimer) {
        super(keyspace);
        this.store = store;
        this.keyspace = keyspace;
        this.reclaimer = reclaimer;
    }

    @Override
    public synchronized void open(Path directory) throws IOException {
        keyspace.open(directory);
        isBetweenTransactions = true;
        reclaimFailure = null;
        if (reclaimer != null) {
            reclaimer.add(this);
        }
    }

    @Override
    public synchronized byte[] apply(Entry entry) {
        isBetweenTransactions = false;
        return super.apply(entry);
    }

    @Override
    public synchronized Optional<String> check(List<byte[]> commands) {
        return super.check(commands);
    }

    @Override
    public synchronized boolean holdsKeyOutside(HashSlotRange range) {
        return super.holdsKeyOutside(range);
    }

    @Override
    public synchronized void retain(HashSlotRange range) {
        isBetweenTransactions = false;
        super.retain(range);
    }

    @Override
    public synchronized byte[] read(KvCommand command, long estimatedMillis) {
        return super.read(command, estimatedMillis);
    }

    @Override
    public synchronized byte @Nullable [] readWithoutCopy(KvCommand command, long estimatedMillis) {
        return super.readWithoutCopy(command, estimatedMillis);
    }

    @Override
    public synchronized List<byte[]> keysThatDecide(KvCommand read) {
        return super.keysThatDecide(read);
    }

    @Override
    public synchronized byte[] scan(ScanPage.Cursors cursors, long cursor, KvCommand command) {
        return super.scan(cursors, cursor, command);
    }

    @Override
    public synchronized byte[] query(byte[] query) {
        return super.query(query);
    }

    @Override
    public synchronized void restore(DataInput in) throws IOException {
        isBetweenTransactions = false;
        super.restore(in);
    }

    @Override
    public synchronized void commit(Map<Long, byte[]> metadata) throws IOException {
        if (reclaimFailure != null) {
            throw new IOException("the deletion of expired keys has failed: " + reclaimFailure, reclaimFailure);
        }
        isBetweenTransactions = false;
        keyspace.commit(metadata);
        isBetweenTransactions = true;
    }

    /** Deletes some expired rows, which changes no reply. Returns false if there are none, or a transaction is open. */
    synchronized boolean reclaimExpired() throws IOException {
        if (!isBetweenTransactions || !keyspace.hasExpiredRows()) {
            return false;
        }
        try {
            commit(Map.of());
            return true;
        } catch (IOException | RuntimeException failed) {
            reclaimFailure = failed;
            throw failed;
        }
    }

    synchronized CompactionSchedule.Sizes sizes() throws IOException {
        return new CompactionSchedule.Sizes(
                keyspace.bytes(), keyspace.freedBytes(), store.fileBytes(), store.usableBytes());
    }

    /** Returns whether the store still frees the space of a split. It compacts itself then. */
    boolean hasDroppedRows() {
        return keyspace.hasDroppedRows();
    }

    /** Commands continue meanwhile. */
    void compact() throws IOException {
        store.compact();
    }

    @Override
    public synchronized byte @Nullable [] metadata(long key) {
        return store.metadata(key);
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
    public synchronized void fork(Path emptyDirectory) throws IOException {
        store.fork(emptyDirectory);
    }

    @Override
    public synchronized void close() throws IOException {
        isBetweenTransactions = false;
        if (reclaimer != null) {
            reclaimer.remove(this);
        }
        keyspace.close();
    }
}

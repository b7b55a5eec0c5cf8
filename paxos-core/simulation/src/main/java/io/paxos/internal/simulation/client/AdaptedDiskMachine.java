// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.DiskStateMachine;
import io.paxos.KeyedStateMachine;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.TransactionalStateMachine;
import io.paxos.internal.simulation.machine.GuardedStore;
import io.paxos.internal.simulation.machine.MachineCallException;
import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.internal.storage.FileTree;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.typed.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Presents a {@link DiskStateMachine} as an ordinary state machine, and opens its store at the first use.
 *
 * <p>A snapshot holds only the number of a checkpoint, because the files of a store differ between runs. A restore
 * opens a copy of that checkpoint.
 */
public final class AdaptedDiskMachine implements StateMachine {

    private static final int NO_CHECKPOINT = -1;

    private final DiskStateMachine machine;
    private final TemporaryStores stores;
    private final GuardedStore store;
    private final IntSupplier batchSizes;
    private int batchSize;
    private int uncommitted;
    private long commits;
    private boolean isSuspended;

    /** The checkpoint that holds the current state. */
    private int checkpoint = NO_CHECKPOINT;

    /** Callers tolerate a failed query. If its commit has failed, the next call must report that. */
    private @Nullable MachineCallException failure;

    /** @param batchSizes returns the number of commands before the next commit */
    public AdaptedDiskMachine(DiskStateMachine machine, TemporaryStores stores, IntSupplier batchSizes) {
        this.machine = machine;
        this.stores = stores;
        this.store = new GuardedStore(machine, stores);
        this.batchSizes = batchSizes;
        this.batchSize = batchSizes.getAsInt();
    }

    /** Returns the user's object, if the machine is an adapter. */
    public static StateMachine unwrap(StateMachine machine) {
        return machine instanceof AdaptedDiskMachine adapter ? adapter.machine : machine;
    }

    private void ensureOpen() {
        if (failure != null) {
            throw failure;
        }
        stores.onUse(this);
        if (isSuspended) {
            store.open(store.directory(), "a store that was flushed and closed");
            isSuspended = false;
        } else if (!store.isOpen()) {
            store.openEmpty();
        }
    }

    /** Closes the store without losing its state. */
    void suspend() {
        if (store.isOpen() && failure == null) {
            commit();
            store.flush();
            store.close();
            isSuspended = true;
        }
    }

    private void commit() {
        if (uncommitted == 0) {
            return;
        }
        try {
            store.commit(Map.of(0L, Codec.LONG.encode(++commits)));
        } catch (MachineCallException thrown) {
            failure = thrown;
            throw thrown;
        }
        uncommitted = 0;
        batchSize = batchSizes.getAsInt();
    }

    /** Commits a full batch only before the next command, so that {@link #digest} meets open transactions. */
    @Override
    public byte[] apply(Entry entry) {
        beginWrite();
        return machine.apply(entry);
    }

    public void retain(HashSlotRange range) {
        beginWrite();
        ((KeyedStateMachine) machine).retain(range);
    }

    /** Counts as a write, so that the next commit reveals anything that the check has left. */
    public Optional<String> check(List<byte[]> commands) {
        beginWrite();
        return ((TransactionalStateMachine) machine).check(commands);
    }

    private void beginWrite() {
        ensureOpen();
        if (uncommitted >= batchSize) {
            commit();
        }
        uncommitted++;
        checkpoint = NO_CHECKPOINT;
    }

    @Override
    public byte[] query(byte[] query) {
        ensureOpen();
        commit();
        return machine.query(query);
    }

    @Override
    public OptionalLong digest() {
        ensureOpen();
        return machine.digest();
    }

    @Override
    public Snapshot snapshot() {
        if (checkpoint == NO_CHECKPOINT) {
            ensureOpen();
            commit();
            Path directory = stores.newDirectory();
            store.checkpoint(directory);
            checkpoint = stores.addCheckpoint(directory);
        }
        int captured = checkpoint;
        return out -> out.writeInt(captured);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        int number = in.readInt();
        Path copy = stores.copyOf(stores.checkpoint(number));
        if (store.isOpen()) {
            store.close();
            DirectoryCopies.delete(store.directory());
        }
        stores.onUse(this);
        store.open(copy, "a checkpoint");
        isSuspended = false;
        uncommitted = 0;
        checkpoint = number;
    }

    /** Returns the files of a checkpoint as a {@link StoreArchive}. */
    public byte[] pack() throws IOException {
        snapshot();
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        StoreArchive.pack(new FileTree(stores.checkpoint(checkpoint)), ".", new DataOutputStream(archive));
        return archive.toByteArray();
    }

    /** Opens the output of {@link #pack}, and returns its directory. This must be the first use of the machine. */
    public Path unpack(byte[] archive) throws IOException {
        Path directory = stores.newDirectory();
        StoreArchive.unpack(new DataInputStream(new ByteArrayInputStream(archive)), new FileTree(directory), ".");
        store.open(directory, "a checkpoint");
        return directory;
    }

    @Override
    public void validate(byte[] command) {
        machine.validate(command);
    }

    @Override
    public int release() {
        return machine.release();
    }

    @Override
    public int requiredRelease(byte[] command) {
        return machine.requiredRelease(command);
    }
}

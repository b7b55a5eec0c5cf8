// SPDX-License-Identifier: Apache-2.0
package io.paxos.rocksdb;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.DiskStateMachine;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.store.RunningCommand;
import io.paxos.internal.store.rocksdb.RocksMemory;
import io.paxos.internal.store.rocksdb.RocksStore;
import io.paxos.model.Entry;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A state machine whose state consists of sorted tables in RocksDB. Declare each {@link #table} as a field, and
 * implement {@link #transact}. Keep no other state. This class commits, copies and hashes the tables. The application
 * supplies {@code org.rocksdb:rocksdbjni}. Extend {@link KeyedRocksStateMachine} if the group may have to be split.
 *
 * <p><b>Errors of the storage</b> in a command stop this node, even if the command catches them. A query fails alone,
 * unless it finds damage.
 *
 * <p><b>Transactions.</b> To take part, declare {@link io.paxos.typed.TransactionalTypedStateMachine}.
 *
 * <p><b>Other processes</b> cannot write to the open store. Each start and each copy compares the rows with the digest.
 * A difference stops the node, and marks the store as unusable.
 *
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public abstract class RocksStateMachine<C, R, Q, A> extends TypedStateMachine<C, R, Q, A> implements DiskStateMachine {

    private record MemoryBudget(int stores, long cacheBytes) {
        RocksMemory allocate() {
            return RocksMemory.sharedBy(stores, cacheBytes, RocksMemory.OPEN_FILES_MAX);
        }
    }

    /** Lasts as long as the process, because a host creates state machines at any time. */
    private static final Map<MemoryBudget, RocksMemory> MEMORIES = new ConcurrentHashMap<>();

    private final RunningCommand<R> running = new RunningCommand<>();
    private final Set<String> tableNames = new HashSet<>();
    private final DigestedRows rows;

    /** Creates a closed machine with the memory for 16 stores and a cache of 256 MiB. */
    protected RocksStateMachine(Codecs<C, R, Q, A> codecs) {
        this(codecs, 16, 256L << 20);
    }

    /**
     * Creates a closed machine. All machines of a process with the same two numbers share the cache, and 192 MiB of
     * write buffers. Both are outside the heap. They also share 1,024 open files, but each gets at least 20.
     *
     * @param stores the expected number of open stores, 1 to 1,000,000. If there are more, they flush earlier
     * @param cacheBytes the read cache, 8 MiB to 1 PiB
     */
    protected RocksStateMachine(Codecs<C, R, Q, A> codecs, int stores, long cacheBytes) {
        super(codecs);
        AllowedRange.require("stores", stores, 1, 1_000_000);
        AllowedRange.require("cacheBytes", cacheBytes, 8 << 20, 1L << 50);
        MemoryBudget budget = new MemoryBudget(stores, cacheBytes);
        this.rows = new DigestedRows(
                () -> new RocksStore(MEMORIES.computeIfAbsent(budget, MemoryBudget::allocate)),
                this instanceof KeyedRocksStateMachine);
    }

    DigestedRows digestedRows() {
        return rows;
    }

    /**
     * Applies one command to the tables. Must be deterministic. Return a business failure through {@link #refuse}.
     *
     * @param entry the command's position, agreed time and session
     * @return never null
     */
    protected abstract R transact(C command, Entry entry);

    /**
     * Ends the running command with this result, and undoes all its writes, events and messages. Never returns, so
     * write {@code return refuse(result)}.
     */
    @SuppressWarnings("DoNotCallSuggester") // A caller cannot forget to throw.
    protected final R refuse(R result) {
        throw running.refuse(result);
    }

    /**
     * Declares a table. A new one is empty, and takes no space.
     *
     * @param name 1 to 32 bytes of UTF-8, which each row stores
     * @throws IllegalArgumentException if this machine has declared the name before
     */
    protected final <K, V> RocksTable<K, V> table(String name, Codec<K> keys, Codec<V> values) {
        byte[] encoded = Codec.STRING.encode(name);
        AllowedRange.require("bytes of a table's name", encoded.length, 1, 32);
        checkArgument(tableNames.add(name), "the table '" + name + "' is declared twice; keep it in a field");
        return new RocksTable<>(rows, running, encoded, keys, values);
    }

    /**
     * Returns whether {@link #open} reads all rows, and compares them with the digest. The default is true. With false,
     * a large store starts faster, but only a copy reveals a row that changed while the node was stopped.
     */
    protected boolean verifiesAtStart() {
        return true;
    }

    /**
     * Checks the commands of a transaction, or a message. The default {@linkplain #tryInOrder tries them} with
     * {@link #transact}, and undoes them. It accepts unless one calls {@link #refuse}. Only a subclass that declares
     * {@link io.paxos.typed.TransactionalTypedStateMachine} gets this call.
     */
    public Optional<String> checkTogether(List<C> commands) {
        return tryInOrder(
                commands,
                (command, entry) -> Optional.of(requireLosslessResult(runCommand(command, entry)))
                        .filter(result -> running.isRefused()),
                () -> endCommand(true));
    }

    @Override
    protected final R execute(C command, Entry entry) {
        R result = runCommand(command, entry);
        endCommand(running.isRefused());
        return result;
    }

    /** Leaves the writes undoable, together with all others since {@link #endCommand}. */
    private R runCommand(C command, Entry entry) {
        beginCommand(command);
        try {
            return running.run(entry, () -> transact(command, entry));
        } catch (RuntimeException | Error failed) {
            undoAfter(failed, entry);
            throw failed;
        }
    }

    /** An error of the JVM can interrupt a write, so the store fails then. It also fails if it has caused the error. */
    private void undoAfter(Throwable failed, Entry entry) {
        if (failed instanceof VirtualMachineError || rows.hasFailed()) {
            rows.fail(failed);
        } else {
            endCommand(true);
            EmittedEvents.markUndone(entry.events(), this, failed);
        }
    }

    /** Lets a keyed machine limit the rows that the command may write. */
    void beginCommand(C command) {}

    private void endCommand(boolean undoes) {
        try {
            if (undoes) {
                rows.undoCommand();
            }
            rows.endCommand();
        } catch (RuntimeException | Error failed) {
            rows.fail(failed);
            throw failed;
        }
    }

    /** Returns the sum of the hashes of all rows. Each write updates it, and reads the old value for that. */
    @Override
    public final OptionalLong digest() {
        return OptionalLong.of(rows.digest());
    }

    @Override
    public final void open(Path directory) throws IOException {
        rows.open(directory, verifiesAtStart());
    }

    @Override
    public final void commit(Map<Long, byte[]> metadata) throws IOException {
        rows.commit(metadata);
    }

    @Override
    public final byte @Nullable [] metadata(long key) {
        return rows.metadata(key);
    }

    @Override
    public final void flush() throws IOException {
        rows.flush();
    }

    @Override
    public final void checkpoint(Path emptyDirectory) throws IOException {
        rows.checkpoint(emptyDirectory);
    }

    @Override
    public final void close() throws IOException {
        rows.close();
    }
}

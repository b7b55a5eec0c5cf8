// SPDX-License-Identifier: Apache-2.0
package io.paxos.rocksdb;

import io.paxos.KeyedDiskStateMachine;
import io.paxos.KeyedStateMachine;
import io.paxos.model.HashSlotRange;
import io.paxos.typed.Codecs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A {@link RocksStateMachine} whose group can be split. Implement {@link #keysOf} and {@link #keysOfQuery} besides
 * {@link #transact}.
 *
 * <p>Each row belongs to the hash slot of its encoded key, in every table. A command may use only the rows of its own
 * hash slot. So give related rows a common tag, as in <code>{ann}:cart</code>. A scan sees the rows of its group.
 *
 * <p>Writing another row throws an {@link IllegalArgumentException}, also in a cluster with one log. Unless the command
 * catches it, the command is undone and refused as invalid. A command without keys may write only the hash slots that
 * hold rows.
 *
 * <p>A split shares the files through hard links. Each group then deletes the other's rows in the background, and
 * compacts its store.
 *
 * <p>An existing machine can switch to this class, node by node, and keeps its store and its digest. The first start
 * reads all rows once more.
 *
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public abstract class KeyedRocksStateMachine<C, R, Q, A> extends RocksStateMachine<C, R, Q, A>
        implements KeyedDiskStateMachine {

    private final Codecs<C, R, Q, A> codecs;

    /** See {@link RocksStateMachine#RocksStateMachine(Codecs)}. */
    protected KeyedRocksStateMachine(Codecs<C, R, Q, A> codecs) {
        super(codecs);
        this.codecs = codecs;
    }

    /** See {@link RocksStateMachine#RocksStateMachine(Codecs, int, long)}. */
    protected KeyedRocksStateMachine(Codecs<C, R, Q, A> codecs, int stores, long cacheBytes) {
        super(codecs, stores, cacheBytes);
        this.codecs = codecs;
    }

    /**
     * Returns the keys that a command uses, encoded as in the tables. One key of their hash slot is enough. The rules
     * of {@link KeyedStateMachine#keys} apply.
     */
    protected abstract List<byte[]> keysOf(C command);

    /** Like {@link #keysOf}, for a query. */
    protected abstract List<byte[]> keysOfQuery(Q query);

    @Override
    public final List<byte[]> keys(byte[] command) {
        return keysOf(codecs.commands().decode(command));
    }

    @Override
    public final List<byte[]> queryKeys(byte[] query) {
        return keysOfQuery(codecs.queries().decode(query));
    }

    @Override
    final void beginCommand(C command) {
        List<byte[]> keys;
        try {
            keys = List.copyOf(keysOf(command));
        } catch (RuntimeException | AssertionError malformed) {
            keys = List.of(); // The group counts it as a command without keys too.
        }
        digestedRows().beginCommand(keys);
    }

    @Override
    public final void retain(HashSlotRange range) {
        digestedRows().retain(range);
    }

    @Override
    public final void fork(Path emptyDirectory) throws IOException {
        digestedRows().fork(emptyDirectory);
    }
}

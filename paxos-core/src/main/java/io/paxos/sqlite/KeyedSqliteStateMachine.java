// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import io.paxos.KeyedDiskStateMachine;
import io.paxos.KeyedStateMachine;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.EventOverflow;
import io.paxos.internal.base.log.Loggers;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.typed.Codecs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * A {@link SqliteStateMachine} whose group can be split. Declare the <em>key column</em> of each table, and implement
 * {@link #keysOf} and {@link #keysOfQuery}.
 *
 * <p>A row belongs to the hash slot of the bytes in its key column: UTF-8 for a text, and the decimal digits for an
 * integer. Both groups keep a row whose key is {@code NULL}. A command may use only those rows, and the rows of its own
 * hash slot. That includes foreign keys, triggers and unique constraints.
 *
 * <p>A command that writes a row of another hash slot is undone and refused as invalid, also in a cluster with one log.
 * A command without keys may write only the hash slots that hold rows. If it adds rows, that check reads all keys.
 *
 * <p><b>The whole group waits</b> while a split copies the database, and again while it deletes the other group's rows.
 * Both take longer as the database grows, so split early. A split needs free space of four times the database.
 *
 * <p><b>A split only moves rows.</b> It runs no trigger and no action of a foreign key, so a table that both groups
 * keep stays unchanged. The copy first tries the deletion, and an error cancels the split. If a migration adds a table
 * without a key column during the split, the parent keeps that table whole.
 *
 * <p><b>Virtual tables</b> with a key column are divided too, but no check keeps a command from writing a row of
 * another hash slot there. Two kinds need no declaration. A full-text index with external content is rebuilt. If a
 * trigger removes a deleted row from any other virtual table, the split runs that one statement of the trigger.
 *
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public abstract class KeyedSqliteStateMachine<C, R, Q, A> extends SqliteStateMachine<C, R, Q, A>
        implements KeyedDiskStateMachine {

    private static final Logger LOG = Loggers.of(KeyedSqliteStateMachine.class);

    private final Codecs<C, R, Q, A> codecs;
    private final KeyColumns keyColumns;

    /**
     * Creates a closed machine.
     *
     * @param keyColumns the key column by the name of each table, or an empty name if both groups keep the whole table.
     *     A split is cancelled if a table is missing here, or if a foreign key connects two hash slots
     * @param scripts see {@link SqliteStateMachine#SqliteStateMachine(Codecs, String...)}
     */
    protected KeyedSqliteStateMachine(Codecs<C, R, Q, A> codecs, Map<String, String> keyColumns, String... scripts) {
        super(codecs, scripts);
        this.codecs = codecs;
        this.keyColumns = new KeyColumns(keyColumns);
    }

    /** Returns the keys that a command uses. The rules of {@link KeyedStateMachine#keys} apply. */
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
    final KeyColumns keyColumns() {
        return keyColumns;
    }

    @Override
    final Runnable beginCommand(C command) {
        Set<Integer> writable = hashSlotsOf(command);
        database().clearWrittenKeys();
        return () -> {
            String misplaced = database().findMisplacedRow(writable);
            if (misplaced != null) {
                throw new EmittedEvents.LimitException(
                        misplaced + ", which no key of the command has; return its key from keysOf, and give related"
                                + " keys a common tag, as in {ann}:cart",
                        EventOverflow.MISPLACED_ROW);
            }
        };
    }

    private Set<Integer> hashSlotsOf(C command) {
        try {
            return keysOf(command).stream().map(HashSlots::of).collect(Collectors.toSet());
        } catch (RuntimeException | AssertionError malformed) {
            return Set.of(); // The group counts it as a command without keys too.
        }
    }

    @Override
    public final void retain(HashSlotRange range) {
        for (String obstacle : database().retain(range)) {
            LOG.warn("a split has kept rows of the other group, and a command must delete them: {}", obstacle);
        }
    }

    @Override
    public final void fork(Path emptyDirectory) throws IOException {
        SqlErrors.asIo(() -> database().fork(keyColumns, emptyDirectory));
    }
}

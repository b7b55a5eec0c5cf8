// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.rocksdb.RocksStateMachine;
import io.paxos.rocksdb.RocksTable;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.sqlite.SqliteStateMachine;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.io.DataInput;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Compares the bundled stores with the same writes through plain JDBC and RocksDB. */
record StoreCases(Workbench bench) {
    private static final Codecs<byte[], Long, byte[], Long> CODECS = Codecs.of(Codec.BYTES, Codec.LONG);
    private static final String CREATE = "CREATE TABLE notes(key BLOB PRIMARY KEY, note BLOB) STRICT";
    private static final String REPLACE = "REPLACE INTO notes VALUES(?, ?)";

    private static byte[] keyOf(byte[] command) {
        return Arrays.copyOf(command, NoteSource.KEY_BYTES);
    }

    private static final class SqliteNotes extends SqliteStateMachine<byte[], Long, byte[], Long> {
        SqliteNotes() {
            super(CODECS, CREATE);
        }

        @Override
        protected Long transact(byte[] command, Entry entry) {
            return update(REPLACE, keyOf(command), command);
        }

        @Override
        protected Long onDataError(byte[] command, SqliteDataException error) {
            throw error;
        }
    }

    private static final class RocksNotes extends RocksStateMachine<byte[], Long, byte[], Long> {
        private final RocksTable<byte[], byte[]> notes = table("notes", Codec.BYTES, Codec.BYTES);

        RocksNotes() {
            super(CODECS);
        }

        @Override
        protected Long transact(byte[] command, Entry entry) {
            notes.put(keyOf(command), command);
            return 1L;
        }
    }

    /** Writes into a database, and commits once for each slot. Its empty snapshots let the node trim its log. */
    private abstract static class PlainStore implements StateMachine {
        private long slot;

        abstract void put(byte[] key, byte[] note) throws Exception;

        abstract void commit() throws Exception;

        abstract void close() throws SQLException;

        @Override
        public byte[] apply(Entry entry) {
            try {
                if (entry.position().slot() != slot) {
                    slot = entry.position().slot();
                    commit();
                }
                put(keyOf(entry.command()), entry.command());
                return Codec.LONG.encode(1L);
            } catch (Exception failure) {
                throw new IllegalStateException(failure);
            }
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    private static final class PlainSqlite extends PlainStore {
        private final Connection connection;
        private final PreparedStatement replace;

        PlainSqlite(Path file) {
            try {
                connection =
                        DriverManager.getConnection("jdbc:sqlite:" + file + "?journal_mode=WAL&synchronous=NORMAL");
                try (Statement statement = connection.createStatement()) {
                    statement.execute(CREATE);
                }
                connection.setAutoCommit(false);
                replace = connection.prepareStatement(REPLACE);
            } catch (SQLException failure) {
                throw new IllegalStateException(failure);
            }
        }

        @Override
        void put(byte[] key, byte[] note) throws SQLException {
            replace.setBytes(1, key);
            replace.setBytes(2, note);
            replace.executeUpdate();
        }

        @Override
        void commit() throws SQLException {
            connection.commit();
        }

        @Override
        void close() throws SQLException {
            connection.close();
        }
    }

    private static final class PlainRocks extends PlainStore {
        private final RocksDB database;
        private final WriteOptions options;
        private final WriteBatch batch;

        PlainRocks(Path directory) {
            try {
                database = RocksDB.open(directory.toString());
            } catch (RocksDBException failure) {
                throw new IllegalStateException(failure);
            }
            options = new WriteOptions().setDisableWAL(true);
            batch = new WriteBatch();
        }

        @Override
        void put(byte[] key, byte[] note) throws RocksDBException {
            batch.put(key, note);
        }

        @Override
        void commit() throws RocksDBException {
            database.write(options, batch);
            batch.clear();
        }

        @Override
        void close() {
            batch.close();
            options.close();
            database.close();
        }
    }

    void sqlite() throws Exception {
        compare("SQLite", SqliteNotes::new, PlainSqlite::new);
    }

    void rocksdb() throws Exception {
        compare("RocksDB", RocksNotes::new, PlainRocks::new);
    }

    private void compare(String name, Supplier<StateMachine> subject, Function<Path, PlainStore> floor)
            throws Exception {
        List<PlainStore> stores;
        try (var cluster = bench.start(subject);
                var plain = bench.start(() -> floor.apply(bench.newPath()))) {
            stores = plain.machines();
            bench.rounds.compare(
                    name,
                    bench.writes(Workbench.rawWrite(cluster.leader())),
                    bench.writes(Workbench.rawWrite(plain.leader())));
        }
        for (PlainStore store : stores) {
            store.close();
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.sqlite;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors, other processes and disk space. Each test begins with one committed row. */
class SqliteStateMachineTest {

    private static final String COUNT = "SELECT count(*) FROM item";
    private static final byte[] POSITION = {1};

    @TempDir
    Path directory;

    private final Items items = new Items(List.of(
            "CREATE TABLE IF NOT EXISTS item(id INTEGER PRIMARY KEY, body CHECK(json_extract(body, '$.n') >= 0))",
            "CREATE TABLE IF NOT EXISTS file(id INTEGER PRIMARY KEY, content BLOB)"));

    /** A command adds a row, and then runs the given statement. A query is a statement. */
    private static final class Items extends SqliteStateMachine<String, String, String, String> {
        boolean isOpen;

        Items(List<String> schema) {
            super(Codecs.of(Codec.STRING, Codec.STRING), schema);
        }

        @Override
        protected String execute(String statement, Entry entry) {
            try {
                return atomically(() -> {
                    sql("INSERT INTO item(body) VALUES('{}')");
                    sql(statement);
                    return "done";
                });
            } catch (SQLDataException refused) {
                return "refused";
            }
        }

        @Override
        protected String answer(String statement) {
            try {
                return String.valueOf(sql(statement));
            } catch (SQLDataException refused) {
                return "refused";
            }
        }

        @Override
        public void open(Path directory) throws SQLException, IOException {
            super.open(directory);
            isOpen = true;
        }

        @Override
        public void close() throws SQLException, IOException {
            isOpen = false;
            super.close();
        }
    }

    @BeforeEach
    void open() throws Exception {
        items.open(directory);
        execute("SELECT 1");
        items.commit(Map.of());
    }

    @AfterEach
    void close() throws Exception {
        if (items.isOpen) {
            items.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO item(body) VALUES('{\"n\": -1}')",
                "INSERT INTO item(body) VALUES('{malformed')",
                "INSERT INTO item VALUES(50, '{}'), ('no number', '{}')",
                "INSERT OR FAIL INTO item VALUES(50, '{}'), (1, '{}')",
                "SELECT sum(column1) FROM (VALUES(9223372036854775807), (1))",
                "INSERT INTO file(content) VALUES(zeroblob(2000000000))",
                "SELECT missing FROM item",
                "INSERT OR ROLLBACK INTO item VALUES(1, '{}')",
                "COMMIT",
                "/* a comment */ ; end transaction",
                "ROLLBACK -- to",
                "PRAGMA defer_foreign_keys = ON",
                "ATTACH ':memory:' AS other"
            })
    void errorOfTheDataUndoesOnlyItsCommand(String statement) throws Exception {
        assertEquals("done", execute("SELECT 1"));
        assertEquals("refused", execute(statement));
        assertEquals("done", execute("SELECT 'COMMIT', 'OR ROLLBACK'"));
        assertEquals("1", query(COUNT), "nothing is committed before the metadata");

        items.commit(Map.of(0L, POSITION));

        reopen();
        assertEquals("3", query(COUNT));
        assertArrayEquals(POSITION, items.metadata(0));
    }

    @Test
    void commandMayUseItsOwnSavepoints() throws Exception {
        items.sql("SAVEPOINT mine");
        items.sql("DELETE FROM item");
        items.sql("ROLLBACK TRANSACTION TO mine");
        assertEquals(1, items.sql(COUNT));
    }

    /** SQLite ends the transaction by itself. Without a check, each later statement would commit alone. */
    @Test
    void caughtErrorOfTheStorageFailsEveryLaterStatementAndTheCommit() throws Exception {
        execute("SELECT 1");
        items.sql("PRAGMA max_page_count = 1");
        assertThrows(IllegalStateException.class, () -> items.sql("INSERT INTO file VALUES(1, zeroblob(100000))"));

        assertThrows(IllegalStateException.class, () -> items.sql("DELETE FROM item"));
        assertThrows(IllegalStateException.class, () -> query(COUNT));
        assertThrows(IllegalStateException.class, () -> items.commit(Map.of()));
        var thrown = assertThrows(IllegalStateException.class, () -> items.commit(Map.of(0L, POSITION)));

        assertTrue(thrown.getMessage().contains("SQLITE_FULL"), thrown::toString);
        reopen();
        assertEquals("1", query(COUNT));
        assertNull(items.metadata(0));
    }

    @Test
    void failedQueryChangesNothingAndStopsNothing() throws Exception {
        for (String statement : List.of("DELETE FROM item", "SAVEPOINT old", "PRAGMA query_only = OFF", "SELECT x")) {
            assertEquals("refused", query(statement));
        }
        var thrown = assertThrows(IllegalStateException.class, () -> query("WITH t AS (SELECT 1) DELETE FROM item"));
        assertTrue(thrown.getMessage().contains("SQLITE_READONLY"), thrown::toString);
        assertEquals("1", query(COUNT));

        assertEquals("done", execute("SELECT 1"));
        items.commit(Map.of());

        assertEquals("2", query(COUNT));
    }

    @Test
    void anotherConnectionCanReadButNotWriteBetweenBatches() throws Exception {
        try (Connection other = connect();
                Statement statement = other.createStatement()) {
            statement.execute("PRAGMA busy_timeout = 0");
            var thrown = assertThrows(SQLException.class, () -> statement.execute("DELETE FROM item"));
            assertTrue(thrown.getMessage().contains("SQLITE_BUSY"), thrown::toString);
            assertEquals(1, statement.executeQuery(COUNT).getInt(1));
        }
        items.commit(Map.of());
        assertEquals("1", query(COUNT));
    }

    @Test
    @Timeout(60)
    void writeDuringACommitStopsTheNodeAndPreventsItsRestart(@TempDir Path copy) throws Exception {
        CompletableFuture<Void> write = CompletableFuture.runAsync(this::deleteAsSoonAsPossible);

        var thrown = assertThrows(SQLException.class, () -> {
            while (!Thread.currentThread().isInterrupted()) {
                assertEquals("1", query(COUNT));
                items.commit(Map.of());
            }
        });

        write.join();
        assertTrue(thrown.getMessage().contains("because another process"), thrown::toString);
        assertThrows(IllegalStateException.class, () -> query(COUNT));
        assertThrows(IllegalStateException.class, () -> items.checkpoint(copy));
        assertEquals(
                thrown.getMessage(),
                assertThrows(SQLException.class, this::reopen).getMessage());
    }

    @Test
    void deletedRowsAndALargeBatchLeaveNoLargeFile() throws Exception {
        execute("INSERT INTO file VALUES(1, zeroblob(12000000))");
        items.commit(Map.of());
        assertTrue(Files.size(directory.resolve("state.db-wal")) > 12_000_000);

        execute("DELETE FROM file");
        items.commit(Map.of());
        execute("SELECT 1");
        items.commit(Map.of());

        assertEquals(4 << 20, Files.size(directory.resolve("state.db-wal")));
        assertTrue((Integer) items.sql("PRAGMA page_count") < 10);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE job(state TEXT DEFAULT 'deferred' CHECK(state <> 'it''s on conflict rollback'))",
                "CREATE TABLE job(deferred INTEGER, \"or rollback\" TEXT, [pragma] TEXT) -- initially deferred",
                "CREATE TRIGGER guard BEFORE DELETE ON job BEGIN SELECT RAISE(ABORT, 'no rollback'); END"
            })
    void schemaMayContainKeywordsAsTextAndNames(String statement) {
        assertDoesNotThrow(() -> new Items(List.of(statement)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE job(a DEFAULT '--' REFERENCES b DEFERRABLE INITIALLY /* it's */ DEFERRED)",
                "CREATE TRIGGER guard BEFORE DELETE ON job BEGIN SELECT RAISE (ROLLBACK, 'no'); END",
                "-- faster\npragma synchronous = OFF",
                "COMMIT"
            })
    void schemaMustNotControlTheTransaction(String statement) {
        assertThrows(IllegalArgumentException.class, () -> new Items(List.of(statement)));
    }

    private void deleteAsSoonAsPossible() {
        try (Connection other = connect();
                Statement statement = other.createStatement()) {
            statement.execute("PRAGMA busy_timeout = 50000");
            statement.execute("DELETE FROM item");
        } catch (SQLException failed) {
            throw new AssertionError(failed);
        }
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("state.db"));
    }

    private void reopen() throws Exception {
        items.close();
        items.open(directory);
    }

    private String execute(String statement) {
        byte[] command = Codec.STRING.encode(statement);
        return Codec.STRING.decode(items.apply(new Entry(new Position(1, 0), 0, new SessionId(1, 1), command)));
    }

    private String query(String statement) {
        return Codec.STRING.decode(items.query(Codec.STRING.encode(statement)));
    }
}

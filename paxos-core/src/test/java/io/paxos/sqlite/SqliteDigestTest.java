// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.store.UnusableMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The digest equals a scan of the rows, whatever triggers and foreign keys do. A start and a copy compare the two. */
class SqliteDigestTest {
    private static final String SHELVES = """
            CREATE TABLE shelf(id INTEGER PRIMARY KEY, books INTEGER);
            CREATE TABLE book(id INTEGER PRIMARY KEY, shelf INTEGER);
            CREATE TRIGGER clear BEFORE DELETE ON shelf BEGIN DELETE FROM book WHERE shelf = OLD.id; END;
            CREATE TRIGGER recount AFTER DELETE ON book BEGIN UPDATE shelf SET books = books - 1; END;
            INSERT INTO shelf VALUES(1, 1); INSERT INTO book VALUES(1, 1)""";

    @TempDir
    Path directory;

    private SqlScripts machine = new SqlScripts("");

    @AfterEach
    void close() throws IOException {
        machine.close();
    }

    @Test
    void triggerMayChangeTheRowThatIsAboutToBeDeleted(@TempDir Path copy) throws IOException {
        open(directory, SHELVES);
        run("DELETE FROM shelf");
        machine.commit(Map.of());
        OptionalLong digest = machine.digest();

        machine.checkpoint(copy);
        open(directory, SHELVES);

        assertEquals(digest, machine.digest());
        assertEquals(0, machine.number("SELECT count(*) FROM shelf"));
    }

    @Test
    void updateMayReplaceTheRowToWhichItsOwnRowRefers() throws IOException {
        String schema = "CREATE TABLE part(id INTEGER PRIMARY KEY, name UNIQUE, whole REFERENCES part ON DELETE SET"
                + " NULL); INSERT INTO part VALUES(1, 'a', NULL), (2, 'b', 1)";
        open(directory, schema);
        run("UPDATE OR REPLACE part SET id = 1 WHERE id = 2");
        machine.commit(Map.of());

        open(directory, schema);

        assertEquals(
                "b", machine.rows("SELECT name FROM part WHERE id = 1").get(0).text("name"));
    }

    @Test
    void digestMatchesTheRowsUnderRandomTriggersAndForeignKeys() throws IOException {
        long first = Long.getLong("sqlite.seed", 1);
        for (long seed = first; seed < first + Long.getLong("sqlite.seeds", 40); seed++) {
            OddSchemas odd = new OddSchemas(seed);
            String schema = odd.schema();
            open(Files.createDirectory(directory.resolve("store" + seed)), schema);
            for (int i = 0; i < 100; i++) {
                run("UPDATE fuel SET n = 3");
                run(odd.statement());
                if (i % 7 == 0) {
                    machine.digest();
                }
            }
            machine.commit(Map.of());
            Path copy = Files.createDirectory(directory.resolve("copy" + seed));
            assertDoesNotThrow(() -> machine.checkpoint(copy), "replay with -Dsqlite.seed=" + seed + ": " + schema);
        }
    }

    @Test
    void operatorCanAcceptTheRowsOfAStoreWithAWrongDigestOnce() throws Exception {
        open(directory, SHELVES);
        OptionalLong right = machine.digest();
        spoilDigest();
        UnusableMark.write(directory, UnusableMark.WRONG_ROWS);
        assertThrows(IOException.class, () -> open(directory, SHELVES));

        Files.move(directory.resolve("unusable"), directory.resolve("rehash"));
        open(directory, SHELVES);
        open(directory, SHELVES);

        assertEquals(right, machine.digest());
        spoilDigest();
        String message =
                assertThrows(IOException.class, () -> open(directory, SHELVES)).getMessage();
        assertTrue(message.contains("rename the file unusable to rehash"), message);
    }

    private void spoilDigest() throws Exception {
        machine.close();
        try (SqlConnection other = new SqlConnection(directory)) {
            other.run("UPDATE paxos_state SET digest = 7");
        }
    }

    private void open(Path store, String schema) throws IOException {
        machine.close();
        machine = new SqlScripts(schema);
        machine.open(store);
    }

    /** Catches errors, so that the changes before a conflict with {@code FAIL} stay. */
    private void run(String statement) {
        machine.run(running -> {
            try {
                return running.update(statement) + " rows";
            } catch (SqliteDataException refused) {
                return "failed";
            }
        });
    }
}

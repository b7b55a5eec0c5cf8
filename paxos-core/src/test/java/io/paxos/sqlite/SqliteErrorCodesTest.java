// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SQLite reports some errors of the data with the codes of the storage. Only real damage may stop a node. */
class SqliteErrorCodesTest {
    private static final String SCHEMA = """
            CREATE TABLE done(id INTEGER PRIMARY KEY, content);
            CREATE TABLE post(id INTEGER PRIMARY KEY, text TEXT);
            INSERT INTO post VALUES(1, 'not indexed');
            CREATE VIRTUAL TABLE words USING fts5(text, content = post, content_rowid = id);
            CREATE TRIGGER unindex AFTER DELETE ON post BEGIN
                INSERT INTO words(words, rowid, text) VALUES('delete', OLD.id, OLD.text);
            END;
            CREATE VIRTUAL TABLE terms USING fts5(text, content = '');
            CREATE VIRTUAL TABLE letter USING fts5(text);
            INSERT INTO letter VALUES('dear reader');
            CREATE VIRTUAL TABLE area USING rtree(id, low, high);
            INSERT INTO area VALUES(1, 0, 1), (2, 0, 2);
            CREATE TRIGGER claim AFTER INSERT ON done WHEN NEW.content = 'area' BEGIN DELETE FROM area; END;
            CREATE TABLE ticket(id INTEGER PRIMARY KEY AUTOINCREMENT);
            CREATE TABLE spent(id INTEGER PRIMARY KEY AUTOINCREMENT);
            INSERT INTO spent VALUES(9223372036854775807);
            DELETE FROM spent""";

    @TempDir
    Path directory;

    private final SqlScripts machine = new SqlScripts(SCHEMA, "INSERT INTO spent VALUES(NULL)");

    @AfterEach
    void close() throws IOException {
        machine.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM post",
                "INSERT INTO terms(terms, rowid, text) VALUES('delete', 1, 'never added')",
                "INSERT INTO spent VALUES(NULL)",
                "INSERT INTO spent DEFAULT VALUES",
                "INSERT INTO ticket VALUES(9223372036854775807), (NULL)",
                "UPDATE area SET high = 9 WHERE id = 1 AND EXISTS (SELECT 1 FROM area WHERE low < 5)"
            })
    void errorInTheContentUndoesOnlyItsCommand(String statement, @TempDir Path copy) throws IOException {
        machine.open(directory);
        machine.runStatement(1, "INSERT INTO done VALUES(1, NULL)");

        assertEquals("refused", machine.run(running -> {
            running.update("INSERT INTO done VALUES(2, NULL)");
            return running.update(statement) + " rows";
        }));

        assertEquals("done", machine.runStatement(1, "INSERT INTO done VALUES(4, NULL)"));
        machine.commit(Map.of());
        machine.checkpoint(copy);
        assertEquals(5, machine.number("SELECT sum(id) FROM done"));
    }

    @Test
    void migrationWithoutAnIdLeftIsUndone() throws IOException {
        machine.open(directory);
        machine.runStatement(1, "INSERT INTO done VALUES(1, NULL)");

        assertEquals("refused", machine.runStatement(2, "SELECT 1"));

        assertEquals("done", machine.runStatement(1, "INSERT INTO done VALUES(2, NULL)"));
        machine.commit(Map.of());
        assertEquals(3, machine.number("SELECT sum(id) FROM done"));
    }

    @Test
    void indexThatTheApplicationHasMadeInconsistentIsNoDamage(@TempDir Path copy) throws IOException {
        machine.open(directory);
        machine.runStatement(1, "INSERT INTO words(rowid, text) VALUES(7, 'no such post'), (8, 'nor this one')");
        assertEquals("done", machine.runStatement(1, "DELETE FROM post"));
        assertEquals("refused", machine.runStatement(1, "SELECT text FROM words('such')"));
        machine.commit(Map.of());

        machine.checkpoint(copy);

        assertEquals(1, machine.number("SELECT count(*) FROM words('such')"));
    }

    @Test
    void damagedVirtualTableStopsTheNode(@TempDir Path copy) throws Exception {
        machine.open(directory);
        machine.close();
        try (SqlConnection other = new SqlConnection(directory)) {
            other.run("DELETE FROM letter_content");
        }
        machine.open(directory);

        assertThrows(IllegalStateException.class, () -> machine.runStatement(1, "SELECT text FROM letter('dear')"));

        assertThrows(IllegalStateException.class, () -> machine.commit(Map.of()));
        machine.close();
        machine.open(directory);
        assertThrows(IOException.class, () -> machine.checkpoint(copy));
    }

    @Test
    void fullDiskStopsTheNodeAlsoAfterATableHasRunOutOfIds() throws IOException {
        machine.open(directory);
        assertEquals("refused", machine.runStatement(1, "INSERT INTO spent VALUES(NULL)"));
        machine.database().control("PRAGMA max_page_count = 1");

        var thrown = assertThrows(
                IllegalStateException.class,
                () -> machine.runStatement(1, "INSERT INTO done VALUES(1, zeroblob(1e5))"));

        assertTrue(thrown.getMessage().contains("SQLITE_FULL"), thrown::toString);
    }
}

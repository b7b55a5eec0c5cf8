// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.simulation.StateMachineCheck;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migrations and the digest. Each {@link #reopen} also compares the digest with a scan of the rows. */
class SqliteSchemaTest {
    private static final String FIRST = "CREATE TABLE item(id INTEGER PRIMARY KEY, name TEXT UNIQUE, old REAL)";
    private static final String SECOND = "ALTER TABLE item DROP COLUMN old; ALTER TABLE item ADD price DEFAULT 7";
    private static final String TEA = "INSERT INTO item(id, name) VALUES(1, 'tea')";

    @TempDir
    Path directory;

    private SqlScripts machine = new SqlScripts("");

    @AfterEach
    void close() throws IOException {
        machine.close();
    }

    @Test
    void digestFollowsEveryKindOfWrite() throws Exception {
        String schema = FIRST + """
                ; CREATE TABLE "a ""part"(item REFERENCES item ON DELETE CASCADE ON UPDATE SET NULL, "any value",
                    twice AS (2 * item));
                CREATE TABLE audit(name TEXT PRIMARY KEY, times INTEGER NOT NULL ON CONFLICT REPLACE DEFAULT 1)
                    WITHOUT ROWID;
                CREATE TRIGGER audited AFTER DELETE ON item BEGIN
                    INSERT INTO audit VALUES(CASE WHEN OLD.id > 0 THEN OLD.name END, NULL) ON CONFLICT DO NOTHING;
                    SELECT RAISE(IGNORE) WHERE OLD.name = 'last';
                END;
                CREATE VIRTUAL TABLE words USING fts5(text);""";
        reopen(schema);
        for (String statement : List.of(
                "INSERT INTO item VALUES(NULL, 1, 5), ('2', 'a' || char(0) || 'b', '0.1'), (3, 'last', 1e300)",
                "INSERT INTO item VALUES(4, CAST(x'ff' AS TEXT), 9007199254740993), (5, 'five', -0.0)",
                "INSERT INTO \"a \"\"part\" VALUES(1, x''), (1, x''), (2, 1.0), (2, NULL), (4, zeroblob(9))",
                "UPDATE item SET id = 20, old = 3 WHERE id = 2",
                "REPLACE INTO item VALUES(9, '1', NULL)",
                "INSERT INTO item VALUES(9, 'x', 0) ON CONFLICT DO UPDATE SET old = 2 RETURNING id",
                "UPDATE OR REPLACE item SET id = 4 WHERE id = 5",
                "DELETE FROM item WHERE name = 'last'",
                "INSERT INTO words VALUES('not hashed'); DELETE FROM audit")) {
            OptionalLong before = machine.digest();
            SqlText.split(statement).forEach(each -> assertEquals("done", run(0, each.text()), each.text()));
            OptionalLong after = machine.digest();
            assertNotEquals(before, after, statement);
            machine.commit(Map.of());
            reopen(schema);
            assertEquals(after, machine.digest(), statement);
        }
        assertEquals("refused", run(0, "INSERT INTO \"a \"\"part\" VALUES(777, 'has no item')"));
    }

    /** Stores keep the digest, and members of different versions compare it. */
    @Test
    void digestDependsOnlyOnTheRowsAndNeverChanges() throws Exception {
        reopen(FIRST);
        OptionalLong empty = machine.digest();
        run(0, "INSERT INTO item VALUES(1, 'tea', 0.5), (2, x'00', NULL)");
        assertEquals(OptionalLong.of(4005484056481271278L), machine.digest());
        run(0, "DELETE FROM item");
        assertEquals(empty, machine.digest());
    }

    @Test
    void scriptRunsBeforeTheFirstCommandThatNeedsItAndOnlyOnce() throws Exception {
        reopen(FIRST, SECOND, "");
        assertEquals(3, machine.release());
        run(1, TEA);
        machine.commit(Map.of());
        assertEquals(1, machine.schemaVersion());
        assertTrue(machine.rows("SELECT * FROM item").get(0).isNull("old"));

        assertEquals("done", run(2, "UPDATE item SET price = price + 1"));
        assertEquals("done", run(2, "UPDATE item SET price = price + 1"));
        machine.commit(Map.of());

        assertEquals(9, machine.rows("SELECT * FROM item").get(0).number("price"));
        assertEquals("refused", run(3, TEA));
        OptionalLong digest = machine.digest();
        machine.commit(Map.of());
        reopen(FIRST, SECOND, "");
        assertEquals(3, machine.schemaVersion());
        assertEquals(digest, machine.digest());
    }

    @Test
    void repeatedQuerySeesTheColumnThatAMigrationHasAdded() throws Exception {
        reopen(FIRST, "ALTER TABLE item ADD price DEFAULT 7");
        run(1, TEA);
        machine.commit(Map.of());
        assertEquals("tea", machine.rows("SELECT * FROM item").get(0).text("name"));

        run(2, "SELECT 1");
        machine.commit(Map.of());

        assertEquals(7, machine.rows("SELECT * FROM item").get(0).number("price"));
    }

    @Test
    void preparedStatementsOfCommandsAndQueriesFollowDroppedRenamedAndAddedColumns() throws Exception {
        String select = "SELECT * FROM item WHERE id = ?";
        reopen(
                FIRST,
                "ALTER TABLE item DROP COLUMN old",
                "ALTER TABLE item RENAME name TO title; ALTER TABLE item ADD price DEFAULT 7");
        run(1, TEA);
        List<String> columns = List.of("name", "name", "title");
        for (int release = 1; release <= 3; release++) {
            String column = columns.get(release - 1);
            assertEquals(
                    "tea",
                    machine.run(
                            release, running -> running.rows(select, 1).get(0).text(column)));
            machine.commit(Map.of());
            assertEquals("tea", machine.rows(select, 1).get(0).text(column));

            // The last use of each statement before a migration has no row.
            assertEquals(
                    "[]",
                    machine.run(release, running -> running.rows(select, 2).toString()));
            assertEquals(List.of(), machine.rows(select, 2));
        }
        assertEquals(7, machine.rows(select, 1).get(0).number("price"));
    }

    @Test
    void machineWithAMigrationSurvivesCrashes() {
        StateMachineCheck.of(SqliteSchemaTest::newCounter, Codec.LONG, random -> random.nextInt(40) == 0 ? 2L : 1L)
                .strict()
                .assertRecovers();
    }

    private static SqlScripts newCounter() {
        SqlScripts counter = new SqlScripts(FIRST, SECOND);
        counter.code = running ->
                running.schemaVersion() + " " + running.number("INSERT INTO item(name) VALUES(NULL) RETURNING id");
        return counter;
    }

    @Test
    void migrationThatIsNotCommittedIsLostAsAWhole() throws Exception {
        reopen(FIRST, SECOND);
        run(2, TEA);
        reopen(FIRST, SECOND);
        assertEquals(1, machine.schemaVersion());
        assertEquals(0, machine.number("SELECT count(old) FROM item"));
    }

    @Test
    void migrationThatMeetsAnErrorOfTheDataIsUndoneAndCanBeRepeated() throws Exception {
        String second = SECOND + "; CREATE UNIQUE INDEX prices ON item(price)";
        reopen(FIRST, second);
        run(0, TEA + ", (2, 'rice')");
        OptionalLong digest = machine.digest();

        assertEquals("refused", run(2, "DELETE FROM item"));

        assertEquals(1, machine.schemaVersion());
        assertEquals(digest, machine.digest());
        assertEquals("done", run(0, "DELETE FROM item WHERE id = 2 AND old IS NULL"));
        assertNotEquals(digest, machine.digest());
        assertEquals("done", run(2, "UPDATE item SET price = 8"));
        machine.commit(Map.of());
        reopen(FIRST, second);
        assertEquals(8, machine.number("SELECT sum(price) FROM item"));
    }

    /** This is SQLite's recipe for changing a table. It expects that foreign keys are off. */
    @Test
    void migrationThatReplacesATableLosesNoRowThatRefersToIt() throws Exception {
        String first = FIRST + "; CREATE TABLE part(id INTEGER PRIMARY KEY, item REFERENCES Item ON DELETE CASCADE)";
        String copyItems = "CREATE TABLE item2(id INTEGER PRIMARY KEY); INSERT INTO item2 SELECT id FROM item;";
        String replaceItems = "DROP TABLE item; ALTER TABLE item2 RENAME TO item";
        reopen(first, copyItems + replaceItems);
        run(0, TEA);
        run(0, "INSERT INTO part VALUES(1, 1)");

        String result = run(2, "SELECT 1");

        machine.commit(Map.of());
        assertEquals(1, machine.number("SELECT count(*) FROM part"));
        assertEquals("refused", result);

        reopen(first, copyItems + """
                CREATE TABLE part2(id INTEGER PRIMARY KEY, item REFERENCES item2 ON DELETE CASCADE);
                INSERT INTO part2 SELECT * FROM part; DROP TABLE part; ALTER TABLE part2 RENAME TO part;
                """ + replaceItems);
        assertEquals("done", run(2, "SELECT 1"));
        machine.commit(Map.of());
        assertEquals(1, machine.number("SELECT count(*) FROM part"));
    }

    @Test
    void commandOfALaterReleaseIsRefusedAtItsSubmissionAndStopsThisNodeInTheLog() throws Exception {
        reopen(FIRST);
        assertEquals(
                "cannot decode 8 bytes: the command needs release 2, but the schema ends with script 1",
                assertThrows(IllegalArgumentException.class, () -> machine.validate(Codec.LONG.encode(2L)))
                        .getMessage());
        assertEquals(
                "cannot decode 1 bytes: a long has 8 bytes",
                assertThrows(IllegalArgumentException.class, () -> machine.validate(new byte[1]))
                        .getMessage());
        assertEquals(2, new SqlScripts(FIRST, SECOND).requiredRelease(Codec.LONG.encode(2L)));
        assertThrows(IllegalStateException.class, () -> run(2, TEA));
    }

    @Test
    void olderReleaseOpensTheDatabaseOnlyBeforeTheMigration() throws Exception {
        reopen(FIRST, SECOND);
        reopen(FIRST);
        reopen(FIRST, SECOND);
        run(2, TEA);
        machine.commit(Map.of());

        assertRefused("has version 2 of the schema, but the state machine has only 1", FIRST);
    }

    @Test
    void changedScriptIsRefusedButItsLayoutMayChange() throws Exception {
        reopen(FIRST);
        assertRefused("built with other scripts", FIRST.replace("REAL", "TEXT"));
        reopen("-- Items\n" + FIRST.replace(", ", ",\n    ") + ";");
    }

    @Test
    void databaseOfTheFormerExampleKeepsItsRowsAndMetadata() throws Exception {
        writeAsAnotherProcess("CREATE TABLE paxos(key INTEGER PRIMARY KEY, value BLOB NOT NULL)");
        writeAsAnotherProcess("INSERT INTO paxos VALUES(0, x'07')");
        writeAsAnotherProcess(FIRST);
        writeAsAnotherProcess(TEA);

        reopen(FIRST.replace("TABLE", "TABLE IF NOT EXISTS"), "");

        assertEquals(1, machine.number("SELECT count(*) FROM item"));
        assertEquals(7, machine.metadata(0)[0]);
    }

    @Test
    void rowThatChangedWhileTheNodeWasStoppedPreventsTheStart() throws Exception {
        reopen(FIRST);
        machine.close();
        writeAsAnotherProcess(TEA);

        assertRefused("its rows were changed or are damaged", FIRST);
    }

    @Test
    void changedRowThatTheStartHasSkippedReachesNoCopyAndStopsTheNode(@TempDir Path copy) throws Exception {
        reopen(FIRST);
        machine.close();
        writeAsAnotherProcess(TEA);
        machine.verifiesAtStart = false;
        machine.open(directory);

        assertThrows(IOException.class, () -> machine.checkpoint(copy));

        assertThrows(IllegalStateException.class, () -> machine.number("SELECT 1"));
        assertThrows(IllegalStateException.class, () -> machine.commit(Map.of()));
        machine.close();
        assertThrows(IOException.class, () -> machine.open(directory));
    }

    private void writeAsAnotherProcess(String statement) throws Exception {
        try (SqlConnection other = new SqlConnection(directory)) {
            other.run(statement);
        }
    }

    private void assertRefused(String reason, String... scripts) {
        String message = assertThrows(IOException.class, () -> reopen(scripts)).getMessage();
        assertTrue(message.contains(reason), message);
    }

    private void reopen(String... scripts) throws IOException {
        machine.close();
        machine = new SqlScripts(scripts);
        machine.open(directory);
    }

    private String run(int release, String statement) {
        return machine.run(release, running -> {
            running.update(statement);
            return "done";
        });
    }
}

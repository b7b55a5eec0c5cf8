// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No value lets a command read the node's clock or time zone. */
class SqliteClockTest {
    private final SqlScripts machine = new SqlScripts("""
            CREATE TABLE note(id INTEGER PRIMARY KEY, due, seen);
            CREATE VIEW days AS SELECT date(due) AS day FROM note;
            CREATE TRIGGER marked AFTER UPDATE OF due ON note BEGIN UPDATE note SET seen = time(NEW.due); END;
            CREATE TABLE meeting(id INTEGER PRIMARY KEY, at CHECK(date(at) NOT NULL), month AS (strftime('%m', at)));
            CREATE INDEX meetings ON meeting(unixepoch(at))""", "UPDATE note SET seen = date(due)");

    @TempDir
    Path directory;

    @BeforeEach
    void open() throws IOException {
        machine.open(directory);
    }

    @AfterEach
    void close() throws IOException {
        machine.close();
    }

    private String run(String statement, Object... arguments) {
        return machine.run(running -> running.update(statement, arguments) + " rows");
    }

    @Test
    void boundValuesThatMeanTheClockOrTheZoneAreRefused() {
        for (String call : List.of(
                "date(?)",
                "time(?)",
                "datetime(?, '+1 day')",
                "julianday(?)",
                "unixepoch(?)",
                "strftime('%s', ?)",
                "timediff(?, 0)",
                "timediff(0, ?)")) {
            for (Object time : List.of("now", "NoW", "now\0 or later", "now".getBytes(UTF_8), "subsec", "subsecond")) {
                assertEquals("refused", run("SELECT " + call, time), call + " with " + time);
            }
        }
        for (String call : List.of("datetime(0, ?)", "strftime('%H', 0, 'unixepoch', ?)")) {
            assertEquals("refused", run("SELECT " + call, "LocalTime"), call);
            assertEquals("refused", run("SELECT " + call, "utc"), call);
        }
    }

    @Test
    void storedValuesAndQuotedNamesAreRefusedToo() {
        assertEquals("1 rows", run("INSERT INTO note VALUES(1, ?, NULL)", "now"));

        for (String statement : List.of(
                "SELECT * FROM days",
                "UPDATE note SET due = due",
                "SELECT date('n' || 'ow')",
                "SELECT \"date\"()",
                "SELECT [strftime]('%s')",
                "SELECT \"current_timestamp\"()",
                "SELECT \"random\"()",
                "SELECT \"randomblob\"(4)")) {
            assertEquals("refused", run(statement), statement);
        }
        assertEquals("refused", machine.run(2, running -> "migrated"));
    }

    @Test
    void theRefusalNamesItsCauseAndUndoesItsStatement() {
        run("INSERT INTO note VALUES(1, '2020-01-01', NULL), (2, ?, NULL)", "now");

        assertEquals("0 seen", machine.run(running -> {
            String message = assertThrows(
                            SqliteDataException.class, () -> running.update("UPDATE note SET seen = date(due)"))
                    .getMessage();
            assertTrue(message.contains("date() would read the node's clock or time zone"), message);
            return running.number("SELECT count(seen) FROM note") + " seen";
        }));
    }

    @Test
    void otherValuesGetSqlitesOwnResultsAndQueriesMayReadTheClock(@TempDir Path copy) throws IOException {
        String select = """
                SELECT quote(date(?1, ?2)) || quote(time(?1)) || quote(datetime(?1, ?2)) || quote(julianday(?1))
                || quote(unixepoch(?1)) || quote(unixepoch(?1, 'subsec')) || quote(strftime(?2, ?1))
                || quote(timediff(?1, '2000-01-01')) AS result""";
        Object[] times = {"2024-02-29 10:11:12.5+02:00", 2_460_000L, 2_460_000.25, "12:00", "", "nowhere", "utc", null};
        for (Object time : times) {
            for (String modifier : List.of("+1 year", "unixepoch", "subsec", "now", "%Y \uD83C\uDF75", "")) {
                assertEquals(
                        machine.rows(select, time, modifier).get(0).text("result"),
                        machine.run(running ->
                                running.rows(select, time, modifier).get(0).text("result")));
            }
        }
        assertEquals("1 rows", run("INSERT INTO meeting VALUES(1, ?)", "2024-02-29"));
        machine.commit(Map.of());
        machine.checkpoint(copy); // SQLite's own functions check the index.

        assertEquals(1, machine.number("SELECT count(*) FROM meeting WHERE month = '02' AND date(?) NOT NULL", "now"));
    }
}

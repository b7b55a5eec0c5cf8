// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A split moves rows, and does nothing else. Each test keeps the hash slot of ann. */
class SqliteSplitTest {
    private static final HashSlotRange OF_ANN = rangeOf("ann");
    private static final Map<String, String> KEYS = Map.of("post", "owner", "extra", "owner", "shared", "");
    private static final String POSTS = """
            CREATE TABLE shared(n); INSERT INTO shared VALUES(2);
            CREATE TABLE post(id INTEGER PRIMARY KEY, owner TEXT, text TEXT);
            INSERT INTO post VALUES(1, 'ann', 'tea'), (2, 'bob', 'tea');
            """;

    @TempDir
    Path directory;

    private Statements machine = new Statements(KEYS, "");
    private int directories;

    /** A command is a statement with the key ann. It needs the last script. */
    private static final class Statements extends KeyedSqliteStateMachine<String, String, String, String> {
        Statements(Map<String, String> keyColumns, String... scripts) {
            super(Codecs.of(Codec.STRING, Codec.STRING), keyColumns, scripts);
        }

        @Override
        protected String transact(String statement, Entry entry) {
            return update(statement) + " rows";
        }

        @Override
        protected String onDataError(String statement, SqliteDataException error) {
            return "refused";
        }

        @Override
        protected int releaseFor(String statement) {
            return release();
        }

        @Override
        protected List<byte[]> keysOf(String statement) {
            return List.of(Codec.STRING.encode("ann"));
        }

        @Override
        protected List<byte[]> keysOfQuery(String query) {
            return List.of();
        }

        String run(String statement) {
            return Codec.STRING.decode(
                    apply(new Entry(new Position(1, 0), 0, SessionId.NONE, Codec.STRING.encode(statement))));
        }

        List<String> texts(String query) {
            return rows(query).stream().map(row -> String.valueOf(row.value(0))).toList();
        }
    }

    @AfterEach
    void close() throws IOException {
        machine.close();
    }

    @Test
    void splitDoesNotHideARowThatAnotherProcessHasChanged() throws Exception {
        try (SqlConnection writer = new SqlConnection(directory);
                SqlConnection other = new SqlConnection(directory)) {
            SchemaState state = new SchemaState(writer, new Schema(POSTS), new KeyColumns(KEYS));
            assertTrue(SchemaState.isIntact(writer));
            other.run("UPDATE shared SET n = 3");
            writer.begin();

            assertEquals(List.of(), state.retain(OF_ANN));
            state.save();

            assertFalse(SchemaState.isIntact(writer));
        }
    }

    @Test
    void chainThatIsDeeperThanACascadeMayBeIsDivided() throws IOException {
        split(POSTS + """
                CREATE TABLE extra(id INTEGER PRIMARY KEY, owner TEXT, earlier REFERENCES extra ON DELETE CASCADE);
                CREATE INDEX later ON extra(earlier);
                WITH RECURSIVE n(i) AS (VALUES(1) UNION ALL SELECT i + 1 FROM n WHERE i < 2200)
                INSERT INTO extra SELECT i, iif(i % 2, 'ann', 'bob'), iif(i > 2, i - 2, NULL) FROM n""");

        assertEquals(List.of("ann 1100"), machine.texts("SELECT owner || ' ' || count(*) FROM extra GROUP BY owner"));
        assertEquals("refused", machine.run("INSERT INTO extra VALUES(2, 'ann', 4)"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TRIGGER t AFTER DELETE ON post BEGIN UPDATE shared SET n = n - 1; END",
                "CREATE TRIGGER t BEFORE DELETE ON POST BEGIN SELECT RAISE(ABORT, 'append only'); END",
                "CREATE TRIGGER t BEFORE DELETE ON post BEGIN SELECT RAISE(IGNORE); END",
                "CREATE TRIGGER t AFTER DELETE ON post BEGIN DELETE FROM post; END",
                "CREATE TABLE extra(id PRIMARY KEY, owner, up REFERENCES extra ON DELETE SET NULL CHECK(up NOT NULL));"
                        + " INSERT INTO extra VALUES(1, 'bob', 1), (2, 'bob', 1)",
                "CREATE TABLE extra(owner REFERENCES post(owner))",
                "CREATE TABLE extra(owner REFERENCES missing)",
                "CREATE TABLE extra(owner, a$references DEFAULT 'REFERENCES x', CONSTRAINT \"c\" FOREIGN KEY(owner)"
                        + " REFERENCES/**/[post](\"text\")MATCH FULL ON UPDATE NO ACTION NOT DEFERRABLE"
                        + " FOREIGN KEY(owner) REFERENCES 'post'(owner) ON DELETE SET DEFAULT)"
            })
    void ruleOfTheSchemaNeitherStopsNorChangesASplit(String rule) throws IOException {
        split(POSTS + rule);
        assertOnlyThePostOfAnnRemains();

        splitWithMigration(rule);
        assertOnlyThePostOfAnnRemains();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE undeclared(id)",
                "CREATE TABLE extra(renamed)",
                "CREATE VIRTUAL TABLE undeclared USING rtree(id, low, high)",
                "CREATE VIRTUAL TABLE extra USING fts5(owner, content = '')",
                "CREATE VIRTUAL TABLE undeclared USING fts5(text, content = missing)",
                "CREATE VIRTUAL TABLE undeclared USING fts5(text, content = ''); CREATE TRIGGER t AFTER DELETE ON post"
                        + " BEGIN INSERT INTO undeclared(undeclared, rowid, text) VALUES('delete',"
                        + " OLD.id, OLD.text); END"
            })
    void obstacleCancelsTheForkButCannotFailALaterRetain(String obstacle) throws IOException {
        String message =
                assertThrows(IOException.class, () -> split(POSTS + obstacle)).getMessage();
        assertTrue(message.matches("the (virtual )?table (undeclared|extra|post) .*"), message);

        splitWithMigration(obstacle);
        assertOnlyThePostOfAnnRemains();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "extra USING fts5(owner UNINDEXED, text); INSERT INTO extra SELECT owner, text FROM post",
                "extra USING fts4(owner, text); INSERT INTO extra SELECT owner, text FROM post",
                "words USING fts5(text, content = 'post', content_rowid = 'id'); INSERT INTO words(words)"
                        + " VALUES('rebuild'); INSERT INTO post VALUES(3, 'ann', 'tea')",
                "words USING fts4(text, content=\"post\"); INSERT INTO words(words) VALUES('rebuild')",
                "words USING fts5(text, content = ''); INSERT INTO words(rowid, text) SELECT id, text FROM post;"
                        + " CREATE VIRTUAL TABLE vocabulary USING fts5vocab(words, row);"
                        + " CREATE TRIGGER t AFTER DELETE ON post BEGIN UPDATE shared SET n = 0;"
                        + " INSERT INTO \"Words\"(words, rowid, text) VALUES('delete', OLD.id, OLD.text); END"
            })
    void searchFindsOnlyTheRowsOfItsGroup(String index) throws IOException {
        String name = index.substring(0, index.indexOf(' '));

        split(POSTS + "CREATE VIRTUAL TABLE " + index);

        assertEquals(List.of("1"), machine.texts("SELECT rowid FROM " + name + " WHERE " + name + " MATCH 'tea'"));
        assertEquals(2, machine.number("SELECT n FROM shared"));
    }

    @Test
    void treeIsDividedByItsKeyColumnOrByItsTrigger() throws IOException {
        split(POSTS + """
                CREATE VIRTUAL TABLE extra USING rtree(id, low, high, +owner);
                CREATE VIRTUAL TABLE area USING rtree(id, low, high);
                INSERT INTO extra SELECT id, 0, 1, owner FROM post;
                INSERT INTO area SELECT id, 0, 1 FROM post;
                CREATE TRIGGER t AFTER DELETE ON post BEGIN DELETE FROM area WHERE id = OLD.id; END""");

        assertEquals(List.of("1", "1"), machine.texts("SELECT id FROM extra UNION ALL SELECT id FROM area"));
    }

    @Test
    void retainKeepsTheUncommittedWritesOfAnIndexAndItsTriggers() throws IOException {
        open(KEYS, POSTS + """
                CREATE VIRTUAL TABLE extra USING fts5(owner, text);
                CREATE TRIGGER t AFTER INSERT ON post BEGIN INSERT INTO extra VALUES(NEW.owner, NEW.text); END""");
        machine.run("INSERT INTO extra VALUES('ann', 'tea'), ('bob', 'tea')");

        machine.retain(OF_ANN);

        machine.run("INSERT INTO post VALUES(3, 'ann', 'tea')");
        machine.commit(Map.of());
        machine.checkpoint(newDirectory());
        assertEquals(List.of("ann", "ann"), machine.texts("SELECT owner FROM extra('tea')"));
    }

    @Test
    void retainKeepsExactlyTheRowsOfItsRangeUnderRandomTriggersAndForeignKeys() throws IOException {
        long first = Long.getLong("sqlite.seed", 1);
        for (long seed = first; seed < first + Long.getLong("sqlite.seeds", 20); seed++) {
            OddSchemas odd = new OddSchemas(seed);
            String schema = odd.schema();
            Path store = newDirectory();
            SqlScripts writer = new SqlScripts(schema);
            writer.open(store);
            for (int i = 0; i < 60; i++) {
                writer.runStatement(1, odd.statement());
            }
            writer.runStatement(1, "UPDATE fuel SET n = 9");
            writer.commit(Map.of());
            writer.close();
            machine.close();
            machine = new Statements(OddSchemas.KEY_COLUMNS, schema);
            machine.open(store);
            HashSlotRange range = rangeOf("2");
            List<String> expected = rowsIn(range);

            machine.retain(range);

            machine.commit(Map.of());
            assertEquals(expected, rowsIn(HashSlotRange.ALL), "replay with -Dsqlite.seed=" + seed + ": " + schema);
            machine.checkpoint(newDirectory());
        }
    }

    private List<String> rowsIn(HashSlotRange range) {
        List<String> found = new ArrayList<>(machine.texts("SELECT sql FROM sqlite_schema"));
        found.addAll(machine.texts("SELECT n FROM fuel"));
        OddSchemas.KEY_COLUMNS.forEach((table, key) -> machine
                .rows("SELECT CAST(" + (key.isEmpty() ? "NULL" : key) + " AS BLOB) AS key,"
                        + " quote(id) || quote(link) || quote(code) || quote(n) AS text FROM " + table)
                .stream()
                .filter(row -> row.isNull("key") || range.contains(HashSlots.of(row.bytes("key"))))
                .forEach(row -> found.add(table + row.text("text"))));
        return found.stream().sorted().toList();
    }

    @Test
    void temporaryFilesAreNextToAnOpenStore() throws Exception {
        open(KEYS, POSTS);
        try (SqlConnection other = SqlConnection.inMemory()) {
            assertTrue(other.run("PRAGMA temp_store_directory") instanceof String);

            machine.close();

            assertFalse(directory.toString().equals(other.run("PRAGMA temp_store_directory")));
        }
    }

    private void assertOnlyThePostOfAnnRemains() {
        assertEquals(List.of("ann", "2"), machine.texts("SELECT owner FROM post UNION ALL SELECT n FROM shared"));
    }

    /** Continues with the child. */
    private void split(String schema) throws IOException {
        open(KEYS, schema);
        Path child = newDirectory();
        machine.fork(child);
        machine.close();
        machine.open(child);
        retain();
    }

    /** Continues with the parent, whose schema changes after the fork. */
    private void splitWithMigration(String script) throws IOException {
        open(KEYS, POSTS, script);
        machine.fork(newDirectory());
        assertEquals("0 rows", machine.run("SELECT 1"));
        retain();
    }

    private void retain() throws IOException {
        machine.retain(OF_ANN);
        machine.commit(Map.of());
        machine.checkpoint(newDirectory()); // Compares the digest with the rows.
    }

    private void open(Map<String, String> keyColumns, String... scripts) throws IOException {
        machine.close();
        machine = new Statements(keyColumns, scripts);
        machine.open(newDirectory());
    }

    private Path newDirectory() throws IOException {
        return Files.createDirectory(directory.resolve("store" + directories++));
    }

    private static HashSlotRange rangeOf(String key) {
        int hashSlot = HashSlots.of(Codec.STRING.encode(key));
        return new HashSlotRange(hashSlot, 1);
    }
}

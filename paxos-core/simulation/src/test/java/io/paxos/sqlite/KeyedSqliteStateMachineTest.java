// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.InvalidCommandException;
import io.paxos.PaxosHost;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.testing.CountingSplit;
import io.paxos.testing.TestHostCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class KeyedSqliteStateMachineTest {
    private static final Map<String, String> KEYS = Map.of("guest", "name", "Visit", "guest", "room", "");
    private static final String SCHEMA = """
            CREATE TABLE room(id INTEGER PRIMARY KEY);
            CREATE TABLE guest(name TEXT PRIMARY KEY);
            CREATE TABLE visit(guest TEXT REFERENCES guest ON DELETE RESTRICT, number INTEGER,
                room INTEGER REFERENCES room(id), PRIMARY KEY(guest, number));
            INSERT INTO room VALUES(1)""";

    @TempDir
    Path directory;

    /** The machine of {@link CountingSplit}. A name that begins with ! gets no row, so its visit is refused. */
    private static final class Hotel extends KeyedSqliteStateMachine<String, Long, String, Long> {
        Hotel(Map<String, String> keyColumns) {
            this(keyColumns, SCHEMA);
        }

        Hotel(Map<String, String> keyColumns, String schema) {
            super(Codecs.of(Codec.STRING, Codec.LONG), keyColumns, schema);
        }

        @Override
        protected Long transact(String guest, Entry entry) {
            if (!guest.startsWith("!")) {
                update("INSERT OR IGNORE INTO guest VALUES(?)", guest);
            }
            long count = answer("?" + guest) + 1;
            update("INSERT INTO visit VALUES(?, ?, 1)", guest, count);
            return count;
        }

        @Override
        protected Long onDataError(String guest, SqliteDataException error) {
            return -1L;
        }

        @Override
        protected Long answer(String query) {
            return query.equals("?")
                    ? number("SELECT count(*) FROM visit")
                    : number("SELECT count(*) FROM visit WHERE guest = ?", query.substring(1));
        }

        @Override
        protected List<byte[]> keysOf(String guest) {
            return List.of(Codec.STRING.encode(guest));
        }

        @Override
        protected List<byte[]> keysOfQuery(String query) {
            return CountingSplit.keysOfQuery(query);
        }

        long visit(String guest) {
            return Codec.LONG.decode(
                    apply(new Entry(new Position(1, 0), 0, SessionId.NONE, Codec.STRING.encode(guest))));
        }
    }

    @Test
    void groupSplitsBeforeAndAfterARestart() throws InterruptedException {
        CountingSplit.run(() -> new Hotel(KEYS), true);
    }

    @Test
    void passesTheCheckOfSplits() {
        StateMachineCheck.of(() -> new Hotel(KEYS), Codec.STRING, random -> "guest" + random.nextInt(50))
                .strict()
                .assertSplits();
    }

    /** A command is a key, which may be empty, a bar and a statement. */
    private static final class Notes extends KeyedSqliteStateMachine<String, Long, String, Long> {
        Notes() {
            super(Codecs.of(Codec.STRING, Codec.LONG), Map.of("note", "owner", "tag", "owner"), """
                    CREATE TABLE note(id INTEGER PRIMARY KEY, owner TEXT);
                    CREATE TABLE tag(name TEXT PRIMARY KEY, owner TEXT AS (lower(name)))""");
        }

        @Override
        protected Long transact(String command, Entry entry) {
            return update(command.substring(command.indexOf('|') + 1));
        }

        @Override
        protected Long onDataError(String command, SqliteDataException error) {
            return -1L;
        }

        @Override
        protected List<byte[]> keysOf(String command) {
            String key = command.substring(0, command.indexOf('|'));
            return key.isEmpty() ? List.of() : List.of(Codec.STRING.encode(key));
        }

        @Override
        protected List<byte[]> keysOfQuery(String query) {
            return List.of();
        }
    }

    @Test
    void aCommandThatWritesARowOfAnotherHashSlotIsUndoneAndRefused() {
        try (var hosts = TestHostCluster.of(1, 1, group -> new Notes())) {
            var log = Codecs.of(Codec.STRING, Codec.LONG).on(hosts.host(1).log(1));
            Duration timeout = Duration.ofSeconds(30);
            assertEquals(
                    3, log.submitAndWait("ann|INSERT INTO note VALUES(1, 'ann'), (2, '{ann}x'), (3, NULL)", timeout));
            assertEquals(1, log.submitAndWait("|INSERT INTO tag VALUES('ANN')", timeout));

            for (String misplaced : List.of(
                    "ann|INSERT INTO note VALUES(4, 'ann'), (5, 'bob')",
                    "ann|INSERT INTO note VALUES(4, '')",
                    "ann|INSERT INTO tag VALUES('BOB')",
                    "ann|UPDATE note SET owner = 'bob' WHERE id = 1",
                    "bob|DELETE FROM note",
                    "bob|REPLACE INTO note VALUES(1, 'bob')",
                    "|INSERT INTO note VALUES(4, 'bob'), (5, 'bob')",
                    "|UPDATE note SET owner = 'bob'")) {
                String message = assertThrows(
                                InvalidCommandException.class, () -> log.submitAndWait(misplaced, timeout), misplaced)
                        .getMessage();
                assertTrue(message.contains("outside the hash slot of its keys"), message);
            }

            assertEquals(3, log.submitAndWait("|DELETE FROM note WHERE owner IS NOT 'bob'", timeout));
            assertEquals(0, log.submitAndWait("|DELETE FROM note", timeout));
        }
    }

    @Test
    void foreignKeysAreEnforcedRightAfterRetain() throws IOException {
        Hotel hotel = new Hotel(KEYS);
        hotel.open(directory);
        try {
            hotel.visit("ann");

            hotel.retain(HashSlotRange.ALL);
            hotel.retain(HashSlotRange.EMPTY);

            assertEquals(-1, hotel.visit("!unknown"));
            assertEquals(1, hotel.visit("ann"));
            hotel.commit(Map.of());
        } finally {
            hotel.close();
        }
    }

    @Test
    void retainDeletesARowWhoseKeyAForeignKeyWouldSetToNull() throws IOException {
        Hotel hotel = new Hotel(KEYS, SCHEMA.replace("RESTRICT", "SET NULL"));
        hotel.open(directory);
        try {
            hotel.visit("ann");

            hotel.retain(HashSlotRange.EMPTY);
            hotel.commit(Map.of());

            assertEquals(0, hotel.answer("?"));
        } finally {
            hotel.close();
        }
    }

    @Test
    void virtualTableWithoutAKeyColumnCancelsTheSplit() {
        String schema = SCHEMA + "; CREATE VIRTUAL TABLE review USING fts5(guest, text)";
        try (var hosts = TestHostCluster.of(1, 1, group -> new Hotel(KEYS, schema))) {
            PaxosHost<?> host = hosts.host(1);
            byte[] ann = Codec.STRING.encode("ann");
            host.submit(ann).join();

            String message = assertThrows(IllegalStateException.class, () -> host.splitGroup(1, Duration.ofSeconds(30)))
                    .getMessage();

            assertTrue(message.contains("the virtual table review stores no key column"), message);
            assertEquals(2, Codec.LONG.decode(host.submit(ann).join()));
        }
    }

    @Test
    void forkOfASchemaWithTriggersKeepsAllRows(@TempDir Path fork) throws IOException {
        String schema = SCHEMA + "; CREATE TRIGGER free AFTER DELETE ON visit BEGIN INSERT INTO room VALUES(NULL); END";
        Hotel hotel = new Hotel(KEYS, schema);
        hotel.open(directory);
        try {
            hotel.visit("ann");
            hotel.commit(Map.of());
            hotel.fork(fork);
        } finally {
            hotel.close();
        }
        hotel.open(fork);
        try {
            assertEquals(1, hotel.answer("?"));
        } finally {
            hotel.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "room, , the table room has no key column",
        "guest, nme, the table guest lacks its key column nme",
        "Visit, number, a row of the table visit refers to a row of guest in another hash slot",
        "Visit, '', a row of the table visit refers to a row of guest in another hash slot"
    })
    void wrongKeyColumnCancelsTheForkAndKeepsTheStore(String table, String column, String reason, @TempDir Path fork)
            throws IOException {
        Map<String, String> keyColumns = new HashMap<>(KEYS);
        keyColumns.compute(table, (name, old) -> column);
        Hotel hotel = new Hotel(
                keyColumns,
                SCHEMA + "; INSERT INTO guest VALUES('1'); INSERT INTO guest VALUES('ann');"
                        + " INSERT INTO visit VALUES('ann', 1, 1)");
        hotel.open(directory);
        try {
            IOException refusal = assertThrows(IOException.class, () -> hotel.fork(fork));

            assertTrue(refusal.getMessage().startsWith(reason), refusal::toString);
            assertEquals(1, hotel.visit("1")); // Its row is in place with each of the key columns.
            hotel.commit(Map.of());
            assertEquals(2, hotel.answer("?"));
        } finally {
            hotel.close();
        }
    }
}

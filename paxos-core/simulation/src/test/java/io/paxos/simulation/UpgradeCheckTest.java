// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.model.Entry;
import io.paxos.rocksdb.RocksStateMachine;
import io.paxos.rocksdb.RocksTable;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.sqlite.SqliteStateMachine;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Upgrades state machines on bytes, with keys and on disk. The examples have the tests with JSON. */
@Tag("slow")
final class UpgradeCheckTest {

    private static final Codecs<String, Long, String, Long> TEXT = Codecs.of(Codec.STRING, Codec.LONG);
    private static final String TABLE = "CREATE TABLE visit (id INTEGER PRIMARY KEY, guest TEXT NOT NULL);";

    @TempDir
    Path directory;

    private int recordings;

    enum Change {
        NONE,
        EARLY_FORMAT,
        EARLY_SUFFIX,
        NO_RESET,
        ONLY_NEW_FORMAT,
        UNDECLARED,
        EARLY_MAXIMUM,
        LOWER_RELEASE
    }

    /** Release 1 adds to a sum. Release 2 also keeps the maximum, which command 2 returns, in a new format. */
    private static final class Sum implements StateMachine {
        private final int release;
        private final Change change;
        private long sum;
        private int maximum;

        Sum(int release, Change change) {
            this.release = release;
            this.change = change;
        }

        @Override
        public void validate(byte[] command) {
            if (command.length != 2 || command[0] < 1 || command[0] > release) {
                throw new IllegalArgumentException("unknown command");
            }
        }

        @Override
        public byte[] apply(Entry entry) {
            byte[] command = entry.command();
            validate(command);
            sum += command[1];
            if (entry.agreedRelease() >= 2 || change == Change.EARLY_MAXIMUM) {
                maximum = Math.max(maximum, command[1] + (int) (sum % 1_000));
            }
            return Codec.LONG.encode(command[0] == 1 ? sum : maximum);
        }

        @Override
        public int release() {
            return change == Change.LOWER_RELEASE ? 0 : release;
        }

        @Override
        public int requiredRelease(byte[] command) {
            return change == Change.UNDECLARED ? 1 : command[0];
        }

        @Override
        public Snapshot snapshot(int agreedRelease) {
            boolean isNew = agreedRelease >= 2 || change == Change.EARLY_FORMAT;
            long savedSum = sum;
            int savedMaximum = maximum;
            return out -> {
                out.writeByte(isNew ? 2 : 1);
                out.writeLong(savedSum);
                if (isNew || change == Change.EARLY_SUFFIX) {
                    out.writeInt(savedMaximum);
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            int format = in.readByte();
            if (format > release || (format == 1 && change == Change.ONLY_NEW_FORMAT)) {
                throw new IOException("unknown format " + format);
            }
            sum = in.readLong();
            if (format == 2) {
                maximum = in.readInt();
            } else if (change != Change.NO_RESET) {
                maximum = 0;
                in.skipBytes(change == Change.EARLY_SUFFIX ? Integer.BYTES : 0);
            }
        }
    }

    private static StateMachineCheck<Sum> sums(int release, Change change) {
        return StateMachineCheck.of(() -> new Sum(release, change), Codec.BYTES, random ->
                new byte[] {(byte) random.nextInt(1, release + 1), (byte) random.nextInt(100)});
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, good",
        "EARLY_FORMAT, the new code writes a new format too early",
        "EARLY_SUFFIX, the new code writes a new format too early",
        "NO_RESET, restore keeps new state when it reads the old format",
        "ONLY_NEW_FORMAT, the new code cannot read old data",
        "UNDECLARED, a new command or field is not declared",
        "EARLY_MAXIMUM, the new code cannot read old data",
        "LOWER_RELEASE, a release has the wrong number"
    })
    void mistakesOfAMachineOnBytesAreNamed(Change change, String verdict) {
        assertVerdict(verdict, sums(1, Change.NONE), sums(2, change));
    }

    @Test
    void theMessageHasTheRuleTheCommandTheSeedAndTheRemedy() {
        AssertionError failure = assertThrows(
                AssertionError.class, () -> sums(2, Change.UNDECLARED).assertUpgradesFrom(sums(1, Change.NONE)));

        assertTrue(
                failure.getMessage()
                        .matches(
                                "a new command or field is not declared: in the old code, apply threw .*unknown command"
                                        + " for command \\d+, .* encoded as .* \\| seed 1 \\| raise release\\(\\), .*"),
                failure.getMessage());
        assertEquals("unknown command", failure.getCause().getMessage());
    }

    @Test
    void theCommittedSampleIsReplayed() {
        Path sample = Path.of("src/test/resources/recordings/sum-format-1.txt");

        sums(2, Change.NONE).strict().assertUpgradesFrom(sample);
        assertThrows(AssertionError.class, () -> sums(2, Change.EARLY_FORMAT).assertUpgradesFrom(sample));
    }

    @Test
    void theOrdinaryCheckRunsAtTheReleaseOfTheMachine() {
        assertEquals(
                "good",
                verdictOf(() -> sums(2, Change.NONE).strict().withSeeds(1, 2).assertGoodInClusters()));
        assertEquals("good", verdictOf(() -> sums(2, Change.ONLY_NEW_FORMAT).assertRestorable()));
    }

    @Test
    void aDigestMayChangeOnlyWithTheRelease() {
        record Constant(int release, long hash) implements StateMachine {
            @Override
            public byte[] apply(Entry entry) {
                return new byte[0];
            }

            @Override
            public OptionalLong digest() {
                return OptionalLong.of(hash);
            }
        }
        StateMachineCheck<?> old = guests(() -> new Constant(0, 7), "ann");

        assertVerdict("good", old, guests(() -> new Constant(0, 7), "ann"));
        assertVerdict("good", old, guests(() -> new Constant(1, 8), "ann"));
        assertVerdict("a release has the wrong number", old, guests(() -> new Constant(0, 8), "ann"));
    }

    @Test
    void theQueriesOfAWorkloadMustKeepTheirAnswers() {
        KeyValueWorkload workload = new KeyValueWorkload(4);
        Supplier<StateMachine> withoutQueries = () -> {
            StateMachine machine = workload.newStateMachine();
            return entry -> machine.apply(entry).clone();
        };
        StateMachineCheck<?> old = StateMachineCheck.of(workload::newStateMachine, workload);

        assertVerdict("good", old, old);
        AssertionError failure = assertThrows(
                AssertionError.class,
                () -> StateMachineCheck.of(withoutQueries, workload).assertUpgradesFrom(old));
        assertTrue(failure.getMessage().contains("the answer of query to"), failure.getMessage());
    }

    @Test
    void theKeysOfACommandMustStay() {
        StateMachineCheck<?> old = guests(() -> perKey(guest -> guest), "ann", "bob");

        assertVerdict("good", old, guests(() -> perKey(guest -> guest), "ann", "bob"));
        assertVerdict("an old command has a new effect", old, guests(() -> perKey(guest -> "g" + guest), "ann", "bob"));
    }

    private static StateMachine perKey(UnaryOperator<String> keys) {
        return ValueMachine.of(TEXT, 0L, Codec.LONG, (count, guest) -> new Transition<>(count + 1, count))
                .withTransactions(count -> count > 50)
                .perKey(keys, query -> "");
    }

    @Test
    void anUnknownFirstWordCausesOnlyAWarningIfTheNewCodeTakesAnyText() {
        Path file = directory.resolve("old");
        guests(() -> perKey(guest -> guest), "ann").recordTo(file);
        List<String> warnings = new ArrayList<>();

        guests(() -> perKey(guest -> guest), "zoe").warningsTo(warnings::add).assertUpgradesFrom(file);

        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0)
                .startsWith("possibly a new command or field is not declared: no recorded command has \"zoe\""));
    }

    /** The command "vip" needs the second script. */
    private static final class SqlVisits extends SqliteStateMachine<String, Long, String, Long> {
        private final String insert;

        SqlVisits(String insert, String... scripts) {
            super(TEXT, scripts);
            this.insert = insert;
        }

        @Override
        protected int releaseFor(String guest) {
            return guest.equals("vip") ? 2 : 1;
        }

        @Override
        protected Long transact(String guest, Entry entry) {
            return update("INSERT INTO " + insert, entry.position().slot(), guest);
        }

        @Override
        protected Long onDataError(String guest, SqliteDataException error) {
            return -1L;
        }
    }

    @Test
    void aStoreIsReplayedFromItsRecording() {
        Path file = directory.resolve("old");
        guests(() -> new SqlVisits("visit VALUES (?, ?)", TABLE), "ann").recordTo(file);
        StateMachineCheck<?> next = guests(() -> new SqlVisits("visit VALUES (?, upper(?))", TABLE, ""), "ann");

        assertEquals("an old command has a new effect", verdictOf(() -> next.assertUpgradesFrom(file)));
    }

    @Tag("thorough")
    @Test
    void aMigrationPassesUnlessItBreaksAnOldStatement() {
        String column = "ALTER TABLE visit ADD COLUMN note TEXT";

        assertSqlVerdict("good", "visit (id, guest) VALUES (?, ?)", TABLE, column);
        assertSqlVerdict("the new code fails when the agreed release has risen", "visit VALUES (?, ?)", TABLE, column);
    }

    @Tag("thorough")
    @Test
    void mistakesOfSqliteAreNamed() {
        String insert = "visit (id, guest) VALUES (?, ?)";

        assertSqlVerdict(
                "the new code fails when the agreed release has risen",
                insert,
                TABLE,
                "CREATE UNIQUE INDEX one ON visit (guest)");
        assertSqlVerdict("the new code cannot read old data", insert, TABLE.replace(");", ", note TEXT);"), "");
        assertSqlVerdict("an old command has a new effect", "visit (id, guest) VALUES (?, upper(?))", TABLE, "");
        assertSqlVerdict(
                "an old command has a new effect",
                "visit (id, guest, note) VALUES (?, ?, '')",
                TABLE,
                "ALTER TABLE visit ADD COLUMN note TEXT");
    }

    private void assertSqlVerdict(String verdict, String insert, String... scripts) {
        assertVerdict(
                verdict,
                guests(() -> new SqlVisits("visit VALUES (?, ?)", TABLE), "ann", "bob"),
                guests(() -> new SqlVisits(insert, scripts), "ann", "bob", "vip"));
    }

    private static final class RocksVisits extends RocksStateMachine<String, Long, String, Long> {
        private final RocksTable<String, Long> visits;
        private final int release;

        RocksVisits(String table, int release) {
            super(TEXT);
            this.release = release;
            visits = table(table, Codec.STRING, Codec.LONG);
        }

        @Override
        protected Long transact(String guest, Entry entry) {
            visits.put(guest, entry.agreedTimeMillis());
            return 0L;
        }

        @Override
        public int release() {
            return release;
        }
    }

    @Tag("thorough")
    @Test
    void aRenamedTableOfRocksDbIsFound() {
        StateMachineCheck<?> old = guests(() -> new RocksVisits("visits", 1), "ann");

        assertVerdict("good", old, guests(() -> new RocksVisits("visits", 2), "ann"));
        assertVerdict("an old command has a new effect", old, guests(() -> new RocksVisits("guests", 2), "ann"));
    }

    private static StateMachineCheck<StateMachine> guests(Supplier<StateMachine> machines, String... guests) {
        return StateMachineCheck.of(machines, Codec.STRING, random -> guests[random.nextInt(guests.length)]);
    }

    /** Expects the same verdict for the old code and for its recording. */
    private void assertVerdict(String expected, StateMachineCheck<?> old, StateMachineCheck<?> next) {
        Path file = directory.resolve("recordings/" + ++recordings);
        old.recordTo(file);
        StateMachineCheck<?> check = next.withSeeds(1, 1).strict();

        assertEquals(expected, verdictOf(() -> check.assertUpgradesFrom(old)), "with the old code");
        assertEquals(expected, verdictOf(() -> check.assertUpgradesFrom(file)), "with the recording");
    }

    private static String verdictOf(Runnable check) {
        try {
            check.run();
            return "good";
        } catch (AssertionError failure) {
            return failure.getMessage().split(":", 2)[0];
        }
    }
}

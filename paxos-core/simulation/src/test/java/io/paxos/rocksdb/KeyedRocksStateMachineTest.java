// SPDX-License-Identifier: Apache-2.0
package io.paxos.rocksdb;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.InvalidCommandException;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class KeyedRocksStateMachineTest {
    private static final HashSlotRange LOWER = new HashSlotRange(0, 8_192);
    private static final HashSlotRange UPPER = new HashSlotRange(8_192, 8_192);

    @TempDir
    Path home;

    private final KeyedVisits parent = new KeyedVisits(500);
    private final KeyedVisits child = new KeyedVisits(500);

    @AfterEach
    void close() throws IOException {
        parent.close();
        child.close();
    }

    private static void visit(StateMachine machine, int firstGuest, int endGuest) {
        for (int i = firstGuest; i < endGuest; i++) {
            machine.apply(new Entry(new Position(1, 0), 0, SessionId.NONE, Codec.STRING.encode("guest" + i)));
        }
    }

    private static long totalOf(StateMachine machine) {
        return Codec.LONG.decode(machine.query(Codec.STRING.encode("?")));
    }

    private static long guestsIn(HashSlotRange range, int guests) {
        return IntStream.range(0, guests)
                .filter(i -> range.containsKey(Codec.STRING.encode("guest" + i)))
                .count();
    }

    private Path directory(String name) throws IOException {
        return Files.createDirectories(home.resolve(name));
    }

    @Test
    void groupSplitsBeforeAndAfterARestart() throws InterruptedException {
        CountingSplit.run(() -> new KeyedVisits(100), true);
    }

    @Test
    void passesTheCheckOfSplits() {
        StateMachineCheck.of(() -> new KeyedVisits(0), Codec.STRING, random -> "guest" + random.nextInt(150))
                .strict()
                .assertSplits();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no file keys, which show hard links")
    void bothPartsChangeAtOnceAndFreeTheirSpaceLater() throws IOException {
        parent.open(directory("parent"));
        for (int i = 0; i < 6_000; i += 4) { // More commits than the digests have rows.
            visit(parent, i, i + 4);
            parent.commit(Map.of());
        }
        parent.close();
        parent.open(directory("parent"));
        long digest = parent.digest().orElseThrow();
        long bytes = StoreFiles.bytesBelow(home);

        parent.fork(directory("child"));
        child.open(directory("child"));
        assertTrue(StoreFiles.bytesBelow(home) < 1.05 * bytes, "the fork shares no files");
        parent.retain(LOWER);
        child.retain(UPPER);

        assertEquals(guestsIn(LOWER, 6_000), totalOf(parent));
        assertEquals(guestsIn(UPPER, 6_000), totalOf(child));
        assertEquals(digest, parent.digest().orElseThrow() + child.digest().orElseThrow());
        assertFalse(Files.exists(home.resolve("child/forked")), "later starts would not verify the rows");
        parent.commit(Map.of());
        child.commit(Map.of());
        child.close();
        child.open(directory("child"));
        eventually(
                "each part has about half of the size",
                () -> StoreFiles.bytesBelow(home.resolve("parent")) < 0.6 * bytes
                        && StoreFiles.bytesBelow(home.resolve("child")) < 0.6 * bytes);
        parent.checkpoint(directory("verified"));
        assertEquals(6_000, totalOf(parent) + totalOf(child));
    }

    @Test
    void storeOfAMachineWithoutKeysSplitsEvenAfterARollback() throws IOException {
        Visits withoutKeys = new Visits();
        for (int first = 0; first < 200; first += 100) {
            withoutKeys.open(directory("parent"));
            visit(withoutKeys, first, first + 100);
            withoutKeys.commit(Map.of());
            OptionalLong digest = withoutKeys.digest();
            withoutKeys.close();
            parent.open(directory("parent"));
            assertEquals(digest, parent.digest());
            parent.commit(Map.of());
            parent.close();
        }
        parent.open(directory("parent"));

        parent.retain(LOWER);
        parent.commit(Map.of());

        assertEquals(guestsIn(LOWER, 200), totalOf(parent));
        parent.checkpoint(directory("verified"));
    }

    /** A command names its key, and then the rows that it deletes and writes again. The key - means none. */
    private static final class Writer extends KeyedRocksStateMachine<String, Long, String, Long> {
        private final RocksTable<String, Long> table = table("rows", Codec.STRING, Codec.LONG);

        Writer() {
            super(Codecs.of(Codec.STRING, Codec.LONG));
        }

        @Override
        protected Long transact(String command, Entry entry) {
            Stream.of(command.split(" ", -1)).skip(1).forEach(row -> {
                table.delete(row);
                table.put(row, 1L);
            });
            return (long) table.scan(null, null, 100).size();
        }

        @Override
        protected List<byte[]> keysOf(String command) {
            return command.startsWith("-") ? List.of() : List.of(Codec.STRING.encode(command.substring(0, 1)));
        }

        @Override
        protected List<byte[]> keysOfQuery(String query) {
            return List.of();
        }
    }

    @Test
    void commandThatWritesARowOfAnotherHashSlotIsUndoneAndRefused() throws InterruptedException {
        try (var hosts = TestHostCluster.of(1, 1, group -> new Writer())) {
            PaxosHost<Writer> host = hosts.host(1);
            Duration timeout = Duration.ofSeconds(30);
            ToLongFunction<String> write =
                    command -> Codec.LONG.decode(host.log(1).submitAndWait(Codec.STRING.encode(command), timeout));
            assertEquals(2, write.applyAsLong("a a {a}1"));
            assertEquals(3, write.applyAsLong("b b"));

            String message = assertThrows(InvalidCommandException.class, () -> write.applyAsLong("b {b}1 a"))
                    .getMessage();
            assertTrue(message.endsWith("outside the hash slot of its keys, so the command is undone"), message);
            PaxosNode replica = host.group(1).orElseThrow().node();
            assertThrows(
                    InvalidCommandException.class, () -> replica.submitAndWait(Codec.STRING.encode("b c"), timeout));
            assertEquals(3, write.applyAsLong("- a b"));

            host.splitGroup(1, timeout);

            assertThrows(InvalidCommandException.class, () -> write.applyAsLong("- a"));
            assertEquals(2, write.applyAsLong("- b {b}2"));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.rocksdb;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.testing.CountingSplit;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}

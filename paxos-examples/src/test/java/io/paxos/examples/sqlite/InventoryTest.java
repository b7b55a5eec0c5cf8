// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class InventoryTest {

    private static final List<String> ITEMS = List.of("tea", "green tea", "'; COMMIT; --", "", "007", "a\0b");
    private static final StateMachineCheck<Inventory> CHECK = StateMachineCheck.of(
                    Inventory::new,
                    StockChange.CODEC,
                    random -> new StockChange(ITEMS.get(random.nextInt(ITEMS.size())), random.nextInt(-9, 10)))
            .strict();

    @TempDir
    Path directory;

    @Test
    void survivesCrashesAndSimulatedClusters() {
        CHECK.assertRecovers();
        CHECK.withSeeds(1, 1).assertGoodInClusters();
    }

    @Test
    @Tag("thorough")
    void passesTheWholeCheck() {
        CHECK.withSeeds(1, 20).assertGood();
    }

    @Test
    void restartedAndJoiningMembersHaveTheData() {
        try (TestCluster<Inventory> cluster = TestCluster.builder(Inventory::new)
                .configure(node -> node.logRetainedBytes(0).snapshotEverySlots(16))
                .start()) {
            for (int i = 1; i <= 100; i++) {
                assertEquals(i + " in stock", change(cluster.node(1), 1));
            }
            cluster.kill(cluster.followers().get(0));
            assertEquals("refused", change(cluster.leader(), -101));
            assertEquals("99 in stock", change(cluster.leader(), -1));
            cluster.startAll();
            cluster.await(
                    "all logs are trimmed",
                    () -> cluster.nodes().stream()
                            .allMatch(node -> DetailedStatus.of(node.status()).floor() > 0));

            cluster.add();

            cluster.awaitEqualState();
            assertEquals(4, cluster.nodes().size());
            for (PaxosNode node : cluster.nodes()) {
                var answer = Inventory.CODECS.on(node).query(ReadLevel.LINEARIZABLE, "tea");
                assertEquals(99, answer.join().value());
            }
        }
    }

    @Test
    void refusalKeepsTheEarlierWritesOfItsTransaction() throws Exception {
        Inventory inventory = open(Files.createDirectory(directory.resolve("a b?c=%20#d")));
        assertEquals("5 in stock", apply(inventory, "tea", 5));
        OptionalLong digest = inventory.digest();

        assertEquals("refused", apply(inventory, "tea", -6));
        assertEquals("refused", apply(inventory, "tea", Integer.MAX_VALUE));
        inventory.commit(Map.of());

        assertEquals(5, inventory.answer("tea"));
        assertEquals(digest, inventory.digest());
        inventory.close();
    }

    @Test
    void damagedDatabaseIsRefusedAndKept() throws Exception {
        Path file = Files.writeString(directory.resolve("state.db"), "no database ".repeat(100));

        var thrown = assertThrows(IOException.class, () -> open(directory));

        assertTrue(thrown.getMessage().contains("SQLITE_NOTADB"), thrown::toString);
        assertEquals("no database ".repeat(100), Files.readString(file));
    }

    @Test
    void rowThatChangedWhileTheNodeWasStoppedPreventsTheStart() throws Exception {
        Inventory inventory = open(directory);
        apply(inventory, "tea", 5);
        inventory.commit(Map.of());
        inventory.close();
        try (Connection other = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("state.db"));
                Statement statement = other.createStatement()) {
            assertEquals(1, statement.executeUpdate("UPDATE stock SET count = 777"));
        }

        var thrown = assertThrows(IOException.class, () -> open(directory));

        assertTrue(thrown.getMessage().contains("its rows were changed or are damaged"), thrown::toString);
    }

    private static Inventory open(Path directory) throws Exception {
        Inventory inventory = new Inventory();
        inventory.open(directory);
        return inventory;
    }

    private static String apply(Inventory inventory, String item, int amount) {
        byte[] command = StockChange.CODEC.encode(new StockChange(item, amount));
        return Codec.STRING.decode(inventory.apply(new Entry(new Position(1, 0), 0, new SessionId(1, 1), command)));
    }

    private static String change(PaxosNode node, int amount) {
        return Inventory.CODECS.on(node).submit(new StockChange("tea", amount)).join();
    }
}

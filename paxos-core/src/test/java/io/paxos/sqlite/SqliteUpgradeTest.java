// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.InvalidCommandException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SqliteUpgradeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String FIRST = "CREATE TABLE item(name TEXT PRIMARY KEY)";
    private static final String SECOND = "ALTER TABLE item ADD price INTEGER DEFAULT 7";

    /** The command "raise" needs the second script. Any other command adds an item. */
    private static final class Catalog extends SqliteStateMachine<String, String, String, String> {
        Catalog(String... scripts) {
            super(Codecs.of(Codec.STRING, Codec.STRING).withQueries(Codec.STRING, Codec.STRING), scripts);
        }

        @Override
        protected int releaseFor(String command) {
            return command.equals("raise") ? 2 : 1;
        }

        @Override
        protected String transact(String command, Entry entry) {
            return command.equals("raise")
                    ? update("UPDATE item SET price = price + 1") + " raised"
                    : update("INSERT INTO item(name) VALUES(?)", command) + " added";
        }

        @Override
        protected String onDataError(String command, SqliteDataException error) {
            return "refused";
        }

        @Override
        protected String answer(String query) {
            return schemaVersion() == 1 ? "no prices" : "total " + number("SELECT sum(price) FROM item");
        }
    }

    private static Catalog newRelease() {
        return new Catalog(FIRST, SECOND);
    }

    private static String submit(PaxosNode node, String command) {
        return Codec.STRING.decode(node.submitAndWait(Codec.STRING.encode(command), TIMEOUT));
    }

    private static List<String> answers(TestCluster<Catalog> cluster) {
        return cluster.nodes().stream()
                .map(node -> node.query(ReadLevel.LINEARIZABLE, new byte[0], TIMEOUT))
                .map(read -> Codec.STRING.decode(read.join().value()))
                .toList();
    }

    @Test
    void aRollingUpgradeMigratesEveryDatabaseOnlyAfterTheLastNode() {
        try (var cluster = TestCluster.of(3, () -> new Catalog(FIRST))) {
            for (int number = 1; number <= 3; number++) {
                for (PaxosNode node : cluster.nodes()) {
                    cluster.await("the node knows of the old release", () -> refusesRaise(node));
                    assertThrows(InvalidCommandException.class, () -> submit(node, "raise"));
                }
                PaxosNode upgraded = cluster.restart(cluster.node(number), SqliteUpgradeTest::newRelease);
                assertEquals("1 added", submit(upgraded, "item " + number));
                assertEquals(List.of("no prices", "no prices", "no prices"), answers(cluster));
            }

            cluster.await("the node knows of all upgrades", () -> !refusesRaise(cluster.node(1)));
            cluster.stop(cluster.node(3)); // It migrates when it catches up.
            assertEquals("3 raised", submit(cluster.node(1), "raise"));
            assertEquals("1 added", submit(cluster.node(2), "item 4"));
            cluster.start(3, newRelease(), node -> {});
            cluster.restart(cluster.node(1), SqliteUpgradeTest::newRelease);

            assertEquals(List.of("total 31", "total 31", "total 31"), answers(cluster));
            cluster.awaitEqualState();
            assertTrue(cluster.nodes().stream().allMatch(node -> node.health().isLive()));
        }
    }

    private static boolean refusesRaise(PaxosNode node) {
        return SessionGateway.of(node.clients())
                .validate(Codec.STRING.encode("raise"))
                .isPresent();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.BackupListener;
import io.paxos.SkewedClock;
import io.paxos.examples.kv.node.InProcessKvNode;
import io.paxos.internal.facade.backup.DirectoryBackups;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Keys expire at the right time, despite a wrong clock or a restore. */
@Timeout(120)
class KeyLifetimesTest {

    @TempDir
    Path home;

    private final InProcessNetwork network = new InProcessNetwork();

    private InProcessKvNode start(int id, int members, Duration skew) throws IOException {
        SkewedClock clock = new SkewedClock();
        clock.setSkew(skew);
        return new InProcessKvNode(
                home,
                id,
                members,
                network.transport(new NodeId(id)),
                InProcessKvNode.TIMEOUT,
                node -> clock.installIn(node.commitTime(true)));
    }

    private static void assertTenMinutesLeft(InProcessKvNode node, String key) {
        long seconds = Long.parseLong(node.ask("TTL " + key).substring(1));
        assertTrue(seconds > 500 && seconds <= 602, key + " has " + seconds + " s left");
    }

    @Test
    void theFirstReadAfterARestoreMissesTheKeysThatHaveExpiredSinceTheBackup() throws Exception {
        Path backup = home.resolve("backup");
        try (InProcessKvNode yesterday = start(1, 1, Duration.ofDays(-1))) {
            assertEquals("+OK | +OK", yesterday.ask("SET token v EX 3600", "SET lasting v EX " + (86_400 + 600)));
            assertEquals(":1", yesterday.ask("ONCE me 1 INCR count"));
            yesterday.node.backup(backup);
        }
        Path next = home.resolve("next");
        Backup.restore(backup, next.resolve("n1"), new ClusterId("restored"), new NodeId(1));

        try (InProcessKvNode today = new InProcessKvNode(
                next,
                1,
                1,
                new InProcessNetwork().transport(new NodeId(1)),
                InProcessKvNode.TIMEOUT,
                node -> node.cluster("restored"))) {
            assertEquals("$-1 | :2", today.ask("GET token", "DBSIZE"));
            assertEquals(":2", today.ask("ONCE me 2 INCR count"));
            assertTenMinutesLeft(today, "lasting");
        }
    }

    @Test
    void nodesWithWrongClocksUseTheTimeOfTheMajority() throws Exception {
        try (InProcessKvNode right = start(1, 3, Duration.ZERO);
                InProcessKvNode ahead = start(2, 3, Duration.ofHours(1));
                InProcessKvNode alsoRight = start(3, 3, Duration.ZERO)) {
            List.of(right, ahead, alsoRight).forEach(each -> each.node.awaitReady(InProcessKvNode.TIMEOUT));
            KvCluster.await(
                    "the comparison", () -> ahead.node.health().toString().contains("ahead of the majority"));
            long at = Instant.now().plusSeconds(600).getEpochSecond();

            assertEquals(
                    "+OK | :1 | +OK | $1 v | :1 | +OK | +QUEUED | *1 :1",
                    ahead.ask(
                            "MSET a v c v d v e v",
                            "EXPIREAT a " + at,
                            "SET b v EXAT " + at,
                            "GETEX c EXAT " + at,
                            "ONCE me 1 EXPIREAT d " + at,
                            "MULTI",
                            "PEXPIREAT e " + 1_000 * at,
                            "EXEC"));
            List.of("a", "b", "c", "d", "e").forEach(key -> assertTenMinutesLeft(right, key));

            ahead.node.backup(home.resolve("backup"));
            Instant date = DirectoryBackups.inspect(home.resolve("backup"), new BackupListener() {})
                    .writtenAt();
            assertEquals(0, Duration.between(date, Instant.now()).toMinutes());
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Closes a plain cluster of the last release under load, with each mistake on the way. All nodes are processes. */
@Tag("upgrade")
class SecretUpgradeIT {
    private static final int LAST = KvCluster.NODES - 1;

    private final String secret = ClusterSecret.generate();
    private final String otherSecret = ClusterSecret.generate();
    private final List<String> released = ReleasedServer.program();

    @TempDir
    private Path home;

    private KvCluster cluster;
    private CountingClients clients;

    SecretUpgradeIT() throws IOException {}

    @BeforeEach
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void startTheRelease() {
        cluster = new KvCluster(home);
        IntStream.range(0, KvCluster.NODES).forEach(this::startReleased);
        IntStream.range(0, KvCluster.NODES).forEach(cluster::awaitReady);
        clients = CountingClients.start(cluster, "SecretUpgradeIT");
        clients.awaitProgress();
    }

    @AfterEach
    void stopAll() {
        try {
            clients.close();
        } finally {
            cluster.close();
        }
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void theUpgradeItsRollbackAndANewSecretLoseNoWrite() throws IOException {
        forgetTheSecret();
        for (int node = 0; node < LAST; node++) {
            restart(node, secret);
        }
        for (int node = 0; node < LAST; node++) {
            rollBack(node);
        }
        for (int node = 0; node < LAST; node++) {
            restart(node, secret);
        }
        leaveTheLastMemberDown();
        giveTheLastMemberAWrongSecret();
        restart(LAST, secret);
        KvCluster.await("the mark on every node", () -> marks() == KvCluster.NODES);
        refuseAPlainProcessUnderTheLastName();
        for (String round : List.of(secret + "\n" + otherSecret, otherSecret + "\n" + secret, otherSecret)) {
            for (int node = 0; node < KvCluster.NODES; node++) {
                restart(node, round);
            }
        }
        clients.stopAndCheck();

        cluster.stop(LAST);
        start(LAST, secret);
        awaitReason("has another secret");
    }

    private void forgetTheSecret() {
        cluster.stop(0);
        cluster.start(0, List.of(listen(0)));
        KvCluster.await("the refusal", () -> !cluster.isAlive(0));
        assertTrue(List.of(2, 4).contains(cluster.exitCode(0)), "the unit must not repeat this start");
        assertTrue(cluster.logText(0).contains(ClusterSecret.COMMAND), () -> cluster.logText(0));
        clients.awaitProgress();
        startReleased(0);
        awaitConnected(0);
    }

    private void leaveTheLastMemberDown() {
        cluster.stop(LAST);
        awaitReason("until [n3] connect with the secret");
        clients.awaitProgress();
        assertEquals(0, marks());
    }

    private void giveTheLastMemberAWrongSecret() throws IOException {
        start(LAST, otherSecret);
        awaitReason("the process at " + cluster.memberAddress(LAST) + " has another secret");
        clients.awaitProgress();
        assertEquals(0, marks());
        rollBack(LAST);
    }

    /** A restart of n1 in between shows that the mark, and not the memory, keeps its port closed. */
    private void refuseAPlainProcessUnderTheLastName() throws IOException {
        cluster.stop(LAST);
        cluster.stop(0);
        start(0, secret);
        cluster.awaitReady(0);
        Path real = Files.move(home.resolve("n3"), home.resolve("real"));
        cluster.start(LAST, released, List.of(listen(LAST), "--auto-join"));

        KvCluster.await(
                "the refusal", () -> cluster.logText(0).contains("it uses plain TCP, but this node requires TLS"));
        clients.awaitProgress();
        assertFalse(cluster.info(LAST, "ready").equals("yes"));

        cluster.stop(LAST);
        Files.move(home.resolve("n3"), home.resolve("stranger"));
        Files.move(real, home.resolve("n3"));
        start(LAST, secret);
        awaitConnected(LAST);
    }

    private void restart(int node, String content) throws IOException {
        cluster.stop(node);
        clients.awaitProgress();
        start(node, content);
        awaitConnected(node);
    }

    private void rollBack(int node) {
        cluster.stop(node);
        clients.awaitProgress();
        startReleased(node);
        awaitConnected(node);
    }

    private void start(int node, String content) throws IOException {
        Path file = Files.writeString(home.resolve(node + ".secret"), content + "\n");
        cluster.start(node, List.of(listen(node), "--cluster-secret-file=" + file));
    }

    private void startReleased(int node) {
        cluster.start(node, released, List.of(listen(node)));
    }

    private String listen(int node) {
        return "--listen=" + cluster.memberAddress(node).replace("127.0.0.1", "0.0.0.0");
    }

    private void awaitConnected(int node) {
        cluster.awaitReady(node);
        KvCluster.await(
                "all connections",
                () -> IntStream.range(0, KvCluster.NODES)
                        .filter(other -> other != node)
                        .allMatch(other ->
                                cluster.info(other, "peer_n" + (node + 1)).endsWith("=reachable")));
        clients.awaitProgress();
    }

    private void awaitReason(String part) {
        KvCluster.await(
                "reason '" + part + "'", () -> cluster.info(0, "reasons").contains(part));
    }

    private long marks() {
        return IntStream.rangeClosed(1, KvCluster.NODES)
                .filter(number -> Files.exists(home.resolve("n" + number).resolve("tls-only")))
                .count();
    }
}

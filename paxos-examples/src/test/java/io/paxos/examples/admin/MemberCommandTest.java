// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.CommandRun;
import io.paxos.examples.kv.KvCluster;
import io.paxos.examples.kv.RespSocket;
import io.paxos.examples.kv.redis.MemberAccess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code paxos-kv member} and {@code MEMBER} against servers in this JVM. */
class MemberCommandTest {

    @TempDir
    Path home;

    @Test
    void eachCommandReportsItsOutcome() throws IOException {
        try (KvCluster cluster = new KvCluster(home)) {
            cluster.embed(0, List.of());
            cluster.embed(1, List.of("--member-commands=off"));
            cluster.embed(2, List.of());
            IntStream.range(0, KvCluster.NODES).forEach(cluster::awaitReady);
            assertRefusals(cluster);

            String replace = "replace n3 n4 " + cluster.memberAddress(3) + " --quorums 3,1 --base-version 1";
            cluster.member(0, replace + " --wait 0").assertFailed(3, "not done");
            cluster.embed(3, cluster.joinOptions(3));
            assertEquals(
                    List.of("version 3 is complete", "n3 may be stopped now; delete its directory"),
                    cluster.member(2, replace).assertSucceeded().lines().toList());
            cluster.awaitRole(2, "removed");
            cluster.member(2, "remove n1").assertFailed(1, "this node was removed");
            cluster.stop(2);

            String servers = " --server 127.0.0.1:" + cluster.port(2) + ",127.0.0.1:" + cluster.port(0);
            assertEquals(
                    "version 3 is complete",
                    CommandRun.of(("member " + replace + servers).split(" ", -1))
                            .assertSucceeded()
                            .strip());
            cluster.member(0, "demote n1 --base-version 1").assertFailed(1, "based on version 1");
            cluster.member(0, "add n5 " + cluster.memberAddress(4) + " --learner")
                    .assertSucceeded();
            String list = cluster.member(1, "list").assertSucceeded().replaceAll(" +", " ");
            assertTrue(list.startsWith("version 4, quorums 3,1, leader "), list);
            assertTrue(list.contains("n4 voter " + cluster.memberAddress(3) + " yes"), list);
            assertTrue(list.contains("n5 learner " + cluster.memberAddress(4) + " no"), list);
        }
    }

    private static void assertRefusals(KvCluster cluster) throws IOException {
        cluster.member(1, "remove n1").assertFailed(1, "--member-commands off");
        cluster.member(0, "remove n9").assertFailed(1, "n9 is not a member");
        cluster.member(0, "promote n2").assertFailed(1, "n2 is not a learner");
        cluster.member(0, "quorums 2/1").assertFailed(1, "must exceed 3 voters");
        try (RespSocket client = new RespSocket(cluster.port(0))) {
            assertEquals("-ERR INVALID n9 is not a voter", client.ask("member demote n9"));
            assertEquals("-ERR INVALID the base version is missing", client.ask("MEMBER REPLACE n1 BASE"));
            assertEquals(
                    "+OK | -ERR Command not allowed inside a transaction", client.ask("MULTI", "MEMBER REMOVE n1"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "add n4 nowhere | 2 | not of the form host:port", "remove three | 2 | node id",
                        "replace n3 n4 | 2 | the address of n4 is missing",
                "set n4=localhost:1,n4=localhost:2 | 2 | n4 appears twice", "remove n1 --base-version 0 | 2 | below 1",
                        "remove n1 | 1 | --server must name the Redis port"
            })
    void mistakesAreNamedWithoutAServer(String arguments, int exitCode, String message) {
        try (KvCluster stopped = new KvCluster(home)) {
            stopped.member(0, arguments).assertFailed(exitCode, message);
        }
    }

    @Test
    void byDefaultOnlyClientsOnTheSameMachineMayChangeMembers() {
        InetSocketAddress server = new InetSocketAddress("192.0.2.1", 7001);
        InetSocketAddress remote = new InetSocketAddress("192.0.2.2", 5000);
        assertTrue(MemberAccess.LOCAL.allows(new InetSocketAddress("192.0.2.1", 5000), server));
        assertFalse(MemberAccess.LOCAL.allows(remote, server));
        assertTrue(MemberAccess.ANY.allows(remote, server));
    }
}

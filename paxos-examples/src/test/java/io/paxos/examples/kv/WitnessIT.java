// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A witness process with a small heap votes for the servers A and B. Each of the three is lost in turn. */
@Tag("slow")
class WitnessIT {

    private static final int A = 0;
    private static final int B = 1;
    private static final int W = 2;
    private static final List<String> OPTIONS = List.of("--snapshot-every", "65536");

    @TempDir
    Path home;

    private int writes;

    @Test
    void noWriteIsLostWithAnyOfTheThree() throws IOException {
        try (KvCluster cluster = new KvCluster(home);
                KvClient client = new KvClient()) {
            cluster.start(A, OPTIONS);
            cluster.embed(B, OPTIONS);
            cluster.startWitness(W);
            write(cluster, client, A);

            cluster.kill(W);
            write(cluster, client, B);
            cluster.wipe(W);
            int adminPort = KvCluster.freePorts(1)[0];
            cluster.startWitness(W, "--join", "--admin-port", Integer.toString(adminPort));
            CommandRun replace = cluster.member(A, "replace n3");
            assertEquals(0, replace.exitCode(), replace::toString);
            String members = cluster.member(A, "list").out();
            assertTrue(members.matches("(?s).*n3 +witness.*"), members);
            assertToolsNameTheWitness("http://127.0.0.1:" + adminPort);

            cluster.stop(B);
            write(cluster, client, A);
            cluster.kill(A);
            cluster.embed(B, OPTIONS);
            write(cluster, client, B);
            assertEquals(":" + writes, client.call(cluster.port(B), "DBSIZE").reply());
        }
    }

    private void assertToolsNameTheWitness(String adminPort) {
        KvCluster.await(
                "the role", () -> CommandRun.of("status", adminPort).out().matches("(?s).*n3 +witness.*"));
        String data = home.resolve("n3").toString();
        CommandRun.of("backup", "--data", data, "--to", data + ".backup", "--server", adminPort)
                .assertFailed(1, "is a witness, which has no state");
    }

    /** Sets enough new keys for several snapshots. A repeated command has no further effect. */
    private void write(KvCluster cluster, KvClient client, int node) {
        cluster.awaitReady(node);
        for (int i = 0; i < 40; i++) {
            String command = "SET key" + writes++ + " " + "x".repeat(8_000);
            KvCluster.await(
                    "a write",
                    () -> client.call(cluster.port(node), command).reply().equals("+OK"));
        }
    }
}

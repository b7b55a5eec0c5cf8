// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands that would leave a hold behind, or remove its node, report that. */
@Timeout(120)
class HeldMembersTest {

    @Test
    void releaseFailsIfItMissesAMemberAndRemovalNeedsConsent(@TempDir Path home) {
        try (KvCluster cluster = new KvCluster(home)) {
            for (int node = 0; node < KvCluster.NODES; node++) {
                List<String> options = new ArrayList<>(cluster.remoteOption(node));
                options.addAll(List.of("--log-reads", "--log-retained-age=1h"));
                cluster.embed(node, options);
            }
            IntStream.range(0, KvCluster.NODES).forEach(cluster::awaitReady);
            String servers = " --servers 127.0.0.1:" + cluster.remotePort(0) + ",127.0.0.1:" + cluster.remotePort(1);
            run("log copy " + home.resolve("copy") + " --hold audit" + servers).assertSucceeded();
            KvCluster.await(
                    "the hold in the listing", () -> listingOfFirst(cluster).contains("holds=audit"));

            String others = "n2=" + cluster.memberAddress(1) + ",n3=" + cluster.memberAddress(2);
            for (String change : List.of("remove n1", "replace 1 n4 " + cluster.memberAddress(3), "set " + others)) {
                cluster.member(0, change).assertFailed(1, "n1 keeps the log for the holds audit");
            }
            CommandRun removing = cluster.member(0, "remove n1 --ignore-holds");
            String removal = removing.assertSucceeded();
            assertTrue(removing.err().contains("warning: the retained log does not move"), removing.err());
            assertTrue(removal.contains("n1 may be stopped now"), removal);

            cluster.stop(2);
            run("log release audit" + servers).assertFailed(1, "n3; repeat the command");
        }
    }

    private static String listingOfFirst(KvCluster cluster) {
        try (RespSocket client = new RespSocket(cluster.port(0))) {
            return client.ask("MEMBER LIST");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static CommandRun run(String arguments) {
        return CommandRun.of(arguments.split(" ", -1));
    }
}

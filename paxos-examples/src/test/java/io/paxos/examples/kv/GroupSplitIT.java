// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.resp.RespProbe;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes split their only group under load. The host that runs the command is killed meanwhile. */
@Timeout(240)
class GroupSplitIT {

    @TempDir
    Path home;

    private static CommandRun group(KvHosts hosts, int host, String arguments) {
        return CommandRun.of(("group " + arguments + " --server=127.0.0.1:" + hosts.port(host)).split(" ", -1));
    }

    @Test
    void noWriteIsLostDoubledOrReorderedFromOneGroupToFour() throws Exception {
        // A long election timeout keeps a busy machine from electing leaders by itself.
        try (KvHosts hosts = new KvHosts(home, 3, "--groups=1", "--election-timeout=1000ms")) {
            for (int host = 1; host <= 3; host++) {
                hosts.spawn(host);
            }
            KvCluster.await(
                    "the first leader", () -> group(hosts, 1, "move 1 n2,n1,n3").exitCode() == 0);
            KvCluster.await(
                    "the slot map",
                    () -> RespProbe.ask(hosts.port(1), "CLUSTER NODES").split("master", -1).length == 4);
            try (SplitLoad load = new SplitLoad(hosts.port(1))) {
                load.awaitProgress();
                group(hosts, 1, "split 1").assertSucceeded();
                assertEquals(0, load.awaitProgress(), "errors during a split");

                assertEquals(3, group(hosts, 2, "split --to 4 --wait=0").exitCode());
                hosts.kill(2);
                load.awaitProgress();
                hosts.spawn(2);
                KvCluster.await(
                        "four groups", () -> group(hosts, 1, "split --to 4").exitCode() == 0);

                load.awaitProgress();
                load.stopAndCheck();
            }
            String listing = group(hosts, 3, "list").assertSucceeded();
            System.out.println(listing);
            assertTrue(listing.startsWith("4 groups") && listing.contains(" 12288-16383 "), listing);
        }
    }
}

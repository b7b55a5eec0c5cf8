// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.client.PaxosClient;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Real processes move their groups under load. No write may fail, be lost, or take effect twice. */
@Tag("thorough")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class GroupMovesIT {
    private static final int GROUPS = 12;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void aClusterGrowsAndDrainsEachHostWhileHostsAreKilled() throws Exception {
        SplittableRandom random = new SplittableRandom(44);
        var settings =
                new HostProcesses.Settings(3, GROUPS, 50, 0, List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        try (HostProcesses hosts = new HostProcesses(directory, settings)) {
            hosts.startAll();
            try (PaxosClient client = hosts.connect()) {
                CountingLoad load = new CountingLoad(client, GROUPS, 2, 20);
                for (int added = 4; added <= 6; added++) {
                    hosts.start(added);
                    hosts.run(1, "add n" + added);
                }
                killDuringMoves(hosts, random);
                hosts.awaitSpread(1);
                for (int drained = 1; drained <= 6; drained++) {
                    int operator = drained + 1;
                    if (drained > 3) { // Three hosts must remain.
                        hosts.start(drained + 3);
                        hosts.run(operator, "add n" + (drained + 3));
                    }
                    hosts.run(operator, "drain n" + drained);
                    killDuringMoves(hosts, random);
                    hosts.run(operator, "ready");
                    hosts.run(operator, "settle");
                    hosts.kill(drained);
                }
                assertEquals(List.of(7, 8, 9), hosts.hosts());
                load.stopAndVerify();
                assertTrue(load.answers() > 1_000, load.answers() + " answers");
                System.out.println(load.answers() + " writes, each exactly once");
            }
        }
    }

    private static void killDuringMoves(HostProcesses hosts, SplittableRandom random) throws Exception {
        TimeUnit.MILLISECONDS.sleep(random.nextInt(50, 500)); // The moves take longer than this.
        int victim = hosts.hosts().get(random.nextInt(hosts.hosts().size()));
        hosts.kill(victim);
        hosts.start(victim);
    }
}

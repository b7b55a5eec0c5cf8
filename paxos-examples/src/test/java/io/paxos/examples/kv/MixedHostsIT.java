// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades the hosts of the last release one by one under load, after a rollback before the last host. */
@Tag("upgrade")
class MixedHostsIT {

    private static final String GROUPS = "--groups=2";

    @TempDir
    Path home;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aRollingUpgradeAndItsRollbackLoseNothing() {
        try (KvCluster cluster = new KvCluster(home)) {
            GroupOperator operator = new GroupOperator(cluster, home);
            IntConsumer startCurrent = host -> cluster.embed(host, List.of(GROUPS));
            IntConsumer startReleased = host -> cluster.embedReleased(host, List.of(GROUPS));
            IntStream.range(0, KvCluster.NODES).forEach(startReleased);
            awaitHealthy(operator);
            // The hash tags belong to the groups 1 and 2.
            try (CountingClients first = CountingClients.start(cluster, "{b}");
                    CountingClients second = CountingClients.start(cluster, "{a}")) {
                List<CountingClients> clients = List.of(first, second);
                ObjIntConsumer<IntConsumer> replaceFirst = (start, hosts) ->
                        IntStream.range(0, hosts).forEach(host -> replace(operator, clients, host, start));
                replaceFirst.accept(startCurrent, KvCluster.NODES - 1);
                moveReplicasAndBack(operator, clients);
                replaceFirst.accept(startReleased, KvCluster.NODES - 1);
                // The release must still change the placement that this build has written.
                operator.run("group unpin 1 --server @1").assertSucceeded();
                awaitHealthy(operator);
                replaceFirst.accept(startCurrent, KvCluster.NODES);
                clients.forEach(CountingClients::awaitProgress);
                awaitHealthy(operator);
                clients.forEach(CountingClients::stopAndCheck);
            }
        }
    }

    /** While the second host is down, each quorum consists of one host of each version. */
    private static void replace(GroupOperator operator, List<CountingClients> clients, int host, IntConsumer start) {
        clients.forEach(CountingClients::awaitProgress);
        operator.cluster().stop(host);
        clients.forEach(CountingClients::awaitProgress);
        start.accept(host);
        awaitHealthy(operator);
    }

    /**
     * Only n3 runs the released program. It leads group 1 while that gets a replica on a new host. It also loses its
     * replica of group 2, and gets a new one. Both versions take the operator's commands.
     *
     * <p>No group is pinned to lead on n1 or n2, because a restarted host waits 30 seconds before it leads again.
     */
    private static void moveReplicasAndBack(GroupOperator operator, List<CountingClients> clients) {
        KvCluster cluster = operator.cluster();
        operator.run("group move 1 n3,n1,n2 --server @1").assertSucceeded();
        cluster.embed(3, cluster.joinOptions(3, GROUPS));
        operator.run("host add n4 " + cluster.memberAddress(3) + " --server @3").assertSucceeded();
        operator.run("group move 1 n3,n4,n2 --server @3").assertSucceeded();
        operator.run("group move 2 n4,n1,n2 --server @1").assertSucceeded();
        clients.forEach(CountingClients::awaitProgress);
        assertEquals(List.of("n2,n3,n4", "n1,n2,n4"), voters(operator, "@3"));

        operator.run("host drain n4 --server @1").assertSucceeded();
        cluster.stop(3);
        awaitHealthy(operator);
        assertEquals(List.of("n1,n2,n3", "n1,n2,n3"), voters(operator, "@1"));
    }

    private static List<String> voters(GroupOperator operator, String server) {
        return operator.run("group list --server " + server)
                .assertSucceeded()
                .lines()
                .filter(line -> line.matches(" *\\d+ +[a-z]+ +\\d+-\\d+ .*"))
                .map(line -> line.strip().split(" +", -1)[4])
                .toList();
    }

    private static void awaitHealthy(GroupOperator operator) {
        IntStream.range(0, KvCluster.NODES).forEach(operator.cluster()::awaitReady);
        operator.await("status @1,@2,@3", 0);
    }
}

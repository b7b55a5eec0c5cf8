// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transactions across the upgrade from the last release. The keys b, c and a belong to the groups 1, 2 and 3. */
@Tag("upgrade")
@Timeout(300)
class TransactionUpgradeIT {
    private static final String[] PAYMENT = {"MULTI", "DECRBY b 2", "INCR c", "INCR a", "EXEC"};
    private static final List<String> REPLICATED = List.of("--groups=3", "--cross-slot", "--timeout-millis=60000");

    @TempDir
    Path home;

    private int payments;

    /**
     * Group 3 lives on n3 alone. The others keep their locks while they wait five election timeouts for its vote.
     * {@link FourthReleaseLedgerIT} and {@link FifthReleaseShopIT} have the data of earlier versions.
     */
    @Test
    @Tag("thorough")
    void aTransactionThatKilledServersLeftOpenCommitsAfterTheUpgrade() throws IOException {
        List<String> options = List.of(
                "--groups=3", "--replicas=1", "--cross-slot", "--election-timeout=4s", "--timeout-millis=60000");
        try (KvCluster cluster = new KvCluster(home).withProgram(ReleasedServer.program());
                KvClient client = new KvClient()) {
            GroupOperator operator = new GroupOperator(cluster, home);
            cluster.restartStopped(options);
            payThroughEachHost(operator);
            cluster.kill(2);
            try (RespSocket payer = new RespSocket(cluster.port(0))) {
                payer.send(String.join("\r\n", PAYMENT));
                awaitListing(operator, "old locks 2, open transactions 1,");
                cluster.kill(0);
                cluster.kill(1);
            }

            IntStream.range(0, KvCluster.NODES).forEach(host -> cluster.embed(host, options));

            awaitListing(operator, "old locks 0, open transactions 0, outboxes in use 0, uncovered groups 0");
            payments++;
            assertEquals("4 4 -8", client.callUntilAnswered(cluster.port(2), "MGET a c b"));
            payThroughEachHost(operator);
        }
    }

    /** Every group has replicas of both versions, and hosts of both versions take transactions. */
    @Test
    void aMixedClusterCommitsAfterEachStepOfTheUpgradeAndOfItsRollback() throws IOException {
        try (KvCluster cluster = new KvCluster(home)) {
            GroupOperator operator = new GroupOperator(cluster, home);
            startAndUpgrade(operator, KvCluster.NODES - 1);
            replaceHosts(operator, KvCluster.NODES - 1, host -> cluster.embedReleased(host, REPLICATED));
            replaceHosts(operator, KvCluster.NODES, host -> cluster.embed(host, REPLICATED));
        }
    }

    private void startAndUpgrade(GroupOperator operator, int hosts) throws IOException {
        KvCluster cluster = operator.cluster();
        IntStream.range(0, KvCluster.NODES).forEach(host -> cluster.embedReleased(host, REPLICATED));
        payThroughEachHost(operator);
        replaceHosts(operator, hosts, host -> cluster.embed(host, REPLICATED));
    }

    private void replaceHosts(GroupOperator operator, int hosts, IntConsumer start) throws IOException {
        for (int host = 0; host < hosts; host++) {
            operator.cluster().stop(host);
            start.accept(host);
            payThroughEachHost(operator);
        }
    }

    private void payThroughEachHost(GroupOperator operator) throws IOException {
        operator.await("status @1,@2,@3", 0);
        for (int host = 0; host < KvCluster.NODES; host++) {
            try (RespSocket payer = new RespSocket(operator.cluster().port(host))) {
                String replies = payer.ask(PAYMENT);
                payments++;
                assertTrue(replies.endsWith("*3 :" + -2 * payments + " :" + payments + " :" + payments), replies);
                // Version 2 decides a transaction of two groups in another way.
                assertEquals("+OK | :2", payer.ask("MSET {b}note x {a}note x", "DEL {b}note {a}note"));
            }
        }
    }

    private static void awaitListing(GroupOperator operator, String totals) {
        KvCluster.await(totals, () -> {
            String listing = operator.run("transaction list --server @1").out();
            System.out.print(listing);
            return listing.startsWith(totals);
        });
    }
}

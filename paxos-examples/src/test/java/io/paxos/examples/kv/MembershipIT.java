// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes the membership of a cluster while Redis clients increment counters. The cluster starts as three processes, on
 * data of the first release. The new members run in this JVM.
 */
@Tag("slow")
class MembershipIT {

    /** Suits a busy machine. On an idle one, {@code -Dkv.electionMillis=300} tests the product's default. */
    private static final int ELECTION_MILLIS = Integer.getInteger("kv.electionMillis", 1_500);

    private static final String TIMING = "--election-timeout=" + ELECTION_MILLIS + "ms";
    private static final List<Integer> OLD = List.of(0, 1, 2);
    private static final List<Integer> NEW = List.of(3, 4, 5);

    @TempDir
    Path home;

    private KvCluster cluster;
    private JedisCounters clients;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void changesLoseNoWriteAndPauseOnlyBriefly() throws IOException {
        Archives.extract(Path.of("src", "test", "resources", "compatibility", "format-1.zip"), home);
        try (KvCluster started = KvCluster.start(home, List.of(TIMING));
                JedisCounters counting = new JedisCounters(
                        IntStream.range(0, 6).map(started::port).toArray());
                KvClient reader = new KvClient()) {
            cluster = started;
            clients = counting;
            replaceWipedVoter();
            assertEquals("+OK", reader.callUntilAnswered(cluster.port(0), "SET extended yes EX 9000"));
            moveToThreeOtherNodes();
            moveFollowerToAnotherAddress();
            removeLeader();
            for (int node : NEW) {
                if (cluster.isAlive(node)) {
                    clients.stopAndCheck(cluster.port(node));
                    assertEquals(
                            "v2999 800 yes", reader.callUntilAnswered(cluster.port(node), "MGET k2999 n extended"));
                    assertEquals(":5", reader.callUntilAnswered(cluster.port(node), "ONCE billing-7 5 incr invoices"));
                }
            }
        }
    }

    private void replaceWipedVoter() throws IOException {
        int lost = followerAmong(OLD);
        measure("kill a voter", () -> cluster.kill(lost));
        cluster.wipe(lost);
        cluster.start(lost, List.of(TIMING, "--join"));
        cluster.awaitReady(lost);
        measure(
                "replace the wiped voter",
                () -> cluster.member(lost, "replace " + id(lost)).assertSucceeded());
        cluster.makeLeader(lost); // only a voter can lead
    }

    private void moveToThreeOtherNodes() {
        NEW.forEach(node -> cluster.embed(node, cluster.joinOptions(node, TIMING)));
        NEW.forEach(node -> KvCluster.await(
                "start of " + id(node), () -> cluster.info(node, "live").equals("yes")));
        String voters = NEW.stream()
                .map(node -> id(node) + "=" + cluster.memberAddress(node))
                .collect(Collectors.joining(","));
        measure("move to three other nodes", () -> {
            String out = cluster.member(0, "set " + voters).assertSucceeded();
            OLD.forEach(node -> assertTrue(out.contains(id(node) + " may be stopped now"), out));
            OLD.forEach(cluster::kill);
        });
    }

    /** The node's {@code --cluster} names only dead nodes, so it depends on the addresses in its log. */
    private void moveFollowerToAnotherAddress() {
        int moved = followerAmong(NEW);
        measure("move a member to another address", () -> {
            cluster.stop(moved);
            cluster.move(moved);
            cluster.embed(moved, List.of(TIMING, "--advertise", cluster.memberAddress(moved)));
            cluster.awaitReady(moved);
        });
        KvCluster.await(
                "new address in the log",
                () -> cluster.member(cluster.awaitLeader(), "list").out().contains(cluster.memberAddress(moved)));
    }

    /** Afterwards every write needs the vote of the member that has moved. */
    private void removeLeader() {
        int leader = cluster.awaitLeader();
        measure("remove the leader", () -> {
            cluster.member(leader, "remove " + id(leader)).assertSucceeded();
            cluster.awaitRole(leader, "removed");
        });
        cluster.stop(leader);
    }

    private void measure(String name, Runnable step) {
        clients.setIdle(false);
        clients.awaitProgress();
        clients.takeLongestPauseMillis();
        long begun = System.nanoTime();
        step.run();
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
        clients.awaitProgress();
        long pause = clients.takeLongestPauseMillis();
        clients.setIdle(true);
        String report = name + " in " + millis + " ms: longest pause of writes " + pause + " ms, election timeout "
                + ELECTION_MILLIS + " ms; " + clients;
        System.out.println("MembershipIT: " + report);
        assertTrue(pause < 2L * ELECTION_MILLIS, report);
    }

    private int followerAmong(List<Integer> nodes) {
        return nodes.get(nodes.get(0) == cluster.awaitLeader() ? 1 : 0);
    }

    private static String id(int node) {
        return "n" + (node + 1);
    }
}

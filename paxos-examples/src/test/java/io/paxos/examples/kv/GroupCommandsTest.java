// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.transport.netty.admin.HttpAnswer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator's commands against hosts in this process. */
@Tag("thorough")
class GroupCommandsTest {
    private static final String WITHOUT_ZONE =
            ". Warning: hosts %s have no zone, so each counts as a zone of its own; set it with host add --zone";

    private static final String SECRET = "the-secret-of-this-test";

    @TempDir
    Path home;

    private final int[] adminPorts = KvCluster.freePorts(5);
    private KvCluster cluster;
    private GroupOperator operator;

    @BeforeEach
    void start() throws IOException {
        Files.writeString(home.resolve("secret"), SECRET);
        cluster = new KvCluster(home);
        operator = new GroupOperator(cluster, home);
        IntStream.range(0, 3).forEach(node -> embed(node, List.of()));
        operator.await("status @1,@2,@3", 0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void embed(int node, List<String> more) {
        List<String> options = new ArrayList<>(List.of(
                "--groups=4", "--admin-port=" + adminPorts[node], "--admin-secret-file=" + home.resolve("secret")));
        options.addAll(more);
        cluster.embed(node, options);
    }

    private String admin(int node) {
        return "http://127.0.0.1:" + adminPorts[node];
    }

    private HttpAnswer get(int node, String path) {
        return HttpAnswer.get(adminPorts[node], path);
    }

    private static void assertHas(String pattern, String text) {
        assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
    }

    @Test
    void aMoveWarnsThatTheRetainedLogStaysBehind() {
        cluster.stop(0);
        embed(0, List.of("--log-retained-age=1h"));
        operator.await("status @1,@2,@3", 0);
        assertHas(
                "Warning: the retained log does not move",
                operator.run("group move 1 n2,n1,n3 --server @1").assertSucceeded());
    }

    @Test
    void bothPortsListMoveBackUpAndRestore() {
        assertHas(
                "n2 +serving +- +yes +4 +\\d",
                operator.run("status " + admin(0) + ",@2").assertSucceeded());
        assertHas(
                "n3 +serving +- +\\S+ +yes +4",
                operator.run("host list --server " + admin(1)).assertSucceeded());
        assertHas(
                "4 +running +12288-16383 +n\\d +n1,n2,n3",
                operator.run("group list --server @1").assertSucceeded());
        // The series appears once n1 has finished the start of its replica, which the other hosts do not wait for.
        Pattern series = Pattern.compile("paxos_slots_applied\\{cluster=\"[^\"]+\",group=\"4\",node=\"n1\"}");
        KvCluster.await(
                "the metrics of group 4",
                () -> series.matcher(get(0, "/metrics").body()).find());
        assertTrue(get(0, "/").is(200, "★"));
        assertTrue(get(0, "/admitted").is(200, ""));

        operator.run("group move 2 n3,n1,n2 --server " + admin(0)).assertFailed(1, "use --secret-file");
        operator.run("group restore 2 --from ~ --server " + admin(0)).assertFailed(1, "use --secret-file");
        operator.run("host drain n2 --server @1").assertFailed(1, "2 hosts would remain for 3 replicas");
        operator.run("group move 9 n3,n1,n2 --server @1").assertFailed(1, "group 9 does not exist");
        operator.run("group move x n3 --server @1").assertFailed(2, "the group 'x' is not an integer");
        operator.run("member list --server " + admin(0)).assertFailed(1, "this cluster has groups");
        assertEquals(
                "group 2 is pinned to [n3, n1, n2], and n3 leads it",
                operator.run("group move 2 n3,n1,n2 --secret-file ~/secret --server " + admin(0))
                        .assertSucceeded()
                        .strip());

        operator.write(0, "old");
        operator.run("backup --data ~/n2 --to ~/all --secret-file ~/secret --server " + admin(1))
                .assertSucceeded();
        assertHas("holds all 4 groups", operator.run("backup verify ~/all").assertSucceeded());
        operator.write(0, "new");
        operator.run("group restore 2 --from ~/all/group-3-n2.backup --force --server @1")
                .assertFailed(1, "holds group 3 of 4");
        operator.run("group restore 2 --from ~/absent --server @1").assertFailed(1, "absent does not exist on n1");
        operator.run("group restore all --from ~/all --server @1").assertFailed(1, "no group is stopped");
        operator.run("group restore 2 --from ~/all --server @1").assertFailed(1, "still has a majority");
        operator.assertValues(0, 4, group -> "new");
        assertHas(
                "group 2 is restored",
                operator.run("group restore 2 --from ~/all --force --server @1").assertSucceeded());
        operator.assertValues(0, 4, group -> group == 2 ? "old" : "new");
    }

    @Test
    void hostsAreAddedDrainedAndReplaced() throws IOException {
        operator.write(0, "kept");
        String add = "host add n4 " + cluster.memberAddress(3) + " --zone <b>,x=\"y --server @1";
        operator.run(add + " --wait 1").assertFailed(3, "n4 is unreachable");
        embed(3, cluster.joinOptions(3));
        assertEquals(
                "n4 votes in 3 of 4 groups" + WITHOUT_ZONE.formatted("[n1, n2, n3]"),
                operator.run(add).assertSucceeded().strip());
        assertHas(
                "n4 +serving +<b>,x=\"y ", operator.run("host list --server @2").assertSucceeded());
        assertTrue(get(0, "/").is(200, "&lt;b&gt;,x=&quot;y"));

        assertHas("runs without n2", operator.run("host drain n2 --server @2").assertSucceeded());
        operator.run("group unpin 1 --server @2").assertFailed(1, "removed from the cluster");
        cluster.stop(1);
        operator.await("status @1,@3,@4", 0);

        cluster.stop(2);
        KvCluster.await("a lost voter", () -> get(0, "/restartable").is(503, "4 groups lack a voter"));
        assertHas(
                "group 4: n3 is unreachable \\(leader n[14], voters n1,n3,n4\\)", operator.await("status @1,@3,@4", 3));
        Files.move(home.resolve("n3"), home.resolve("lost"));
        embed(2, List.of("--join"));
        KvCluster.await(
                "lost votes", () -> operator.run("status @1,@3,@4").out().contains("group 4: n3 has lost its vote"));
        operator.await("status @1,@3,@4", 5);
        assertTrue(get(2, "/admitted").is(503, "host replace"));
        assertEquals(
                "n3 votes in 4 of 4 groups" + WITHOUT_ZONE.formatted("[n1, n3]"),
                operator.run("host replace n3 --server @1").assertSucceeded().strip());
        KvCluster.await("admission", () -> get(2, "/admitted").code() == 200);

        cluster.stop(2);
        embed(4, cluster.joinOptions(4));
        assertHas(
                "n5 votes in 4 of 4 groups; the cluster runs without n3",
                operator.run("host replace n3 n5 " + cluster.memberAddress(4) + " --server @3,@1")
                        .assertSucceeded());
        operator.assertValues(4, 4, group -> "kept");
    }

    @Test
    void aWaitingCommandDoesNotUndoALaterOne() throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            Future<CommandRun> add = thread.submit(
                    () -> operator.run("host add n4 " + cluster.memberAddress(3) + " --wait 60 --server @1"));
            KvCluster.await(
                    "n4 in the layout",
                    () -> operator.run("host list --server @2").out().contains("n4"));
            operator.run("host drain n4 --server @2").assertSucceeded();
            add.get().assertFailed(1, "another command may have replaced it");
        } finally {
            thread.shutdownNow();
        }
        assertFalse(operator.run("host list --server @1").assertSucceeded().contains("n4"));
    }

    @Test
    void aHostWithoutMemberCommandsAllowsOnlyListsAndBackups() {
        cluster.stop(0);
        embed(0, List.of("--member-commands=off"));
        operator.await("status @1,@2,@3", 0);
        operator.run("backup --data ~/n1 --to ~/all --server @1").assertSucceeded();
        operator.run("group restore 1 --from ~/all --server @1").assertFailed(1, "--member-commands off");
        operator.run("host replace n1 --server @1").assertFailed(1, "--member-commands off");
        operator.run("host replace n1 --server @1,@2").assertSucceeded();
    }

    @Test
    void aGroupWithoutAMajorityIsRestoredFromItsLastReplica() {
        for (int node : List.of(3, 4)) {
            embed(node, cluster.joinOptions(node));
        }
        operator.write(0, "kept");
        for (int node : List.of(3, 4)) {
            operator.run("host add n" + (node + 1) + " " + cluster.memberAddress(node) + " --server @1")
                    .assertSucceeded();
        }
        for (int group = 1; group <= 4; group++) {
            operator.run("group move " + group + (group == 1 ? " n1,n4,n5" : " n1,n2,n3") + " --server @1")
                    .assertSucceeded();
        }
        operator.await("status @1,@2,@3,@4,@5", 0);
        cluster.stop(3);
        cluster.stop(4);
        assertHas("group 1: no majority", operator.await("status @1,@2,@3", 4));

        operator.run("backup --data ~/n1 --to ~/all --server @1")
                .assertFailed(1, "wrote 3 backups, but none of group 1");
        operator.run("backup verify ~/all").assertFailed(1, "lacks group 1 of 4");
        operator.run("backup --data ~/n1 --to ~/all --server @1 --allow-stale").assertSucceeded();
        operator.run("host drain n4 --force --server @1").assertFailed(3, "no majority in group 1");
        operator.run("host drain n5 --force --wait 0 --server @1").assertFailed(3, "no majority in group 1");
        operator.run("group restore 1 --from ~/n1 --server @1").assertSucceeded();
        operator.run("host drain n5 --server @1").assertSucceeded();
        operator.assertValues(0, 4, group -> "kept");
    }

    @Test
    void theToolsForOneLogWorkOrNameTheRightCommand() throws IOException {
        operator.run("backup --data ~/n1 --to ~/empty").assertSucceeded();
        operator.write(0, "kept");
        operator.run("backup --data ~/n1 --to -").assertFailed(2, "needs a directory");
        operator.run("backup --data ~/n1 --to ~/secret").assertFailed(1, "secret is not a directory");
        operator.run("backup --data ~/n1 --to ~/n1/inside").assertFailed(1, "is in the host's directory");
        operator.run("backup --data ~/n1 --to ~/all --server @2").assertFailed(1, "does not run on");
        operator.run("backup --data ~/n1 --to ~/all --server @1").assertSucceeded();
        cluster.close();

        operator.run("backup --data ~/n2 --to ~/all").assertSucceeded();
        assertHas(
                "5 of the 5 logs of n1 are sound",
                operator.run("journal verify ~/n1").assertSucceeded());
        assertHas(
                "holds the groups of n1; name one of its logs",
                operator.run("journal inspect ~/n1").err());
        operator.run("journal verify ~/all").assertFailed(3, "backup verify");
        operator.run("journal inspect ~/all/group-1-n1.backup").assertFailed(3, "backup verify");
        operator.run("backup verify ~/n1").assertFailed(1, "journal verify");
        String newCluster = " --to ~/new --id n1 --cluster-name other";
        operator.run("restore --from ~/n1" + newCluster).assertFailed(1, "group restore");
        operator.run("restore --from ~/all" + newCluster).assertFailed(1, "group restore");
        assertHas(
                "only group 1 of",
                operator.run("restore --from ~/all/group-1-n1.backup" + newCluster)
                        .assertSucceeded());

        Files.write(home.resolve("all/group-1-n2.backup"), new byte[200]);
        for (String name : List.of("2-n1", "2-n2", "3-n1", "3-n2")) {
            Files.delete(home.resolve("all/group-" + name + ".backup"));
        }
        operator.run("backup verify ~/all").assertFailed(1, "lacks groups 2-3 of 4, and has unusable files of group 1");
    }
}

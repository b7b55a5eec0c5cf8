// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Makes the leader's disk system calls fail or hang while clients increment counters. Runs once with direct I/O, and
 * once with buffered writes and fsync. Skipped, with a printed reason, if {@code strace} is missing or cannot attach.
 */
@Tag("slow")
@ParameterizedClass
@ValueSource(booleans = {true, false})
class DiskFaultIT {

    private static final int FAILED = 1;

    /** The node whose disk fails. Only this node needs a process of its own. */
    private static final int LEADER = 2;

    /** This delay is long enough for the leader to transfer leadership, but too short to stop the node. */
    private static final String FORCE_TAKES = "delay_enter=1500000"; // microseconds

    @TempDir
    static Path home;

    private static KvCluster cluster;

    /** The command-line options of the servers. */
    private static List<String> options;

    /** The system call that makes a batch durable. */
    private static String force;

    /** Whether this run uses direct I/O. */
    @Parameter
    boolean direct;

    private CountingClients clients;

    /** With direct I/O, the write call itself makes the data durable, so there is no separate fsync. */
    @BeforeParameterizedClassInvocation
    static void start(boolean direct) throws IOException {
        Strace.skipUnlessUsable();
        String fileSystem = Files.getFileStore(home).type();
        assumeTrue(
                !direct || fileSystem.equals("ext4") || fileSystem.equals("xfs"),
                "it needs direct writes, which " + fileSystem + " at " + home + " lacks");
        options = direct ? List.of() : List.of("--buffered-writes");
        force = direct ? "pwrite64" : "fdatasync";
        cluster = KvCluster.start(Files.createDirectory(home.resolve(name(direct))), options, 2);
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        KvCluster started = cluster;
        cluster = null;
        if (started != null) {
            started.close();
        }
    }

    @BeforeEach
    void count(TestInfo test) {
        clients = CountingClients.start(
                cluster, test.getTestMethod().orElseThrow().getName());
        clients.awaitProgress();
        cluster.makeLeader(LEADER);
    }

    /** Stops the clients and restarts stopped nodes, so that the next test has three nodes even after a failure. */
    private void end() {
        clients.close();
        cluster.restartStopped(options);
    }

    private static String name(boolean direct) {
        return direct ? "direct" : "buffered";
    }

    private Strace inject(String call, String injected) {
        return Strace.attach(cluster.handle(LEADER), id(LEADER), call, injected, home);
    }

    private static String id(int node) {
        return "n" + (node + 1);
    }

    /**
     * After a failed fsync, Linux may discard the unwritten data and report success for the next fsync. The node must
     * therefore never retry.
     */
    @Test
    void aForceThatFailsOnceStopsTheLeaderAndIsNotTriedAgain() {
        try {
            List<String> calls;
            try (Strace strace = inject(force, "error=EIO:when=1")) {
                assertStops("Input/output error");
                calls = strace.calls();
            }
            assertEquals(1, calls.size(), calls::toString);
            assertTrue(calls.get(0).contains("EIO"), calls::toString);
            assertTheOthersGoOnAndItComesBack();
        } finally {
            end();
        }
    }

    @Test
    void aWriteThatFindsNoSpaceStopsTheLeader() {
        try {
            List<String> calls;
            try (Strace strace = inject("pwrite64", "error=ENOSPC:when=1")) {
                assertStops("No space left on device");
                calls = strace.calls();
            }
            assertEquals(1, calls.size(), calls::toString);
            assertTheOthersGoOnAndItComesBack();
        } finally {
            end();
        }
    }

    /** The journal continues after a partial write. Doing so after a write of zero bytes could loop indefinitely. */
    @Test
    void aWriteThatTakesNothingStopsTheLeader() {
        try {
            List<String> calls;
            try (Strace strace = inject("pwrite64", "retval=0:when=1")) {
                assertStops("wrote nothing");
                calls = strace.calls();
            }
            assertEquals(1, calls.size(), calls::toString);
            assertTheOthersGoOnAndItComesBack();
        } finally {
            end();
        }
    }

    /** The leader's disk hangs, but its process still sends heartbeats (hazard S17). */
    @Test
    void aLeaderWhoseForcesHangHandsOverAndFollowsUntilItsDiskIsWell() {
        try {
            String log = logOfLeaderWithHangingForces();
            // On a busy machine, an election can depose the leader before its disk counts as slow.
            for (int retry = 0; retry < 2 && !log.contains("transfers leadership"); retry++) {
                clients.awaitProgress();
                cluster.makeLeader(LEADER);
                log = logOfLeaderWithHangingForces();
            }
            assertTrue(log.contains(id(LEADER) + ": disk slow: oldest write "), log);
            assertTrue(log.contains("Until the disk is healthy, this node avoids leading"), log);
            assertTrue(log.contains(id(LEADER) + ": transfers leadership and takes no commands"), log);
            KvCluster.await(
                    "recovery of the disk",
                    () -> cluster.logText(LEADER)
                            .contains(id(LEADER) + ": the disk is healthy again; this node may lead"));
            cluster.awaitReady(LEADER);
            clients.awaitProgress();
            clients.stopAndCheck();
        } finally {
            end();
        }
    }

    private String logOfLeaderWithHangingForces() {
        // The slow period may have begun already, in which case the node does not warn again.
        int start = Math.max(0, cluster.logText(LEADER).lastIndexOf("the disk is healthy again"));
        try (Strace strace = inject(force, FORCE_TAKES)) {
            KvCluster.await("warning", () -> cluster.logText(LEADER).indexOf("disk slow", start) >= 0);
            KvCluster.await("another leader", () -> leadsAnother(LEADER));
            clients.awaitProgress();
            clients.awaitProgress();
            assertTrue(cluster.isAlive(LEADER));
            KvCluster.await("delayed call", () -> !strace.calls().isEmpty());
            return cluster.logText(LEADER).substring(start);
        }
    }

    private static boolean leadsAnother(int than) {
        for (int node = 0; node < KvCluster.NODES; node++) {
            if (node != than && cluster.info(node, "role").equals("leading")) {
                return true;
            }
        }
        return false;
    }

    private void assertStops(String reason) {
        KvCluster.await("end of " + id(LEADER), () -> !cluster.isAlive(LEADER));
        assertEquals(FAILED, cluster.exitCode(LEADER));
        String log = cluster.logText(LEADER);
        String directory = home.resolve(name(direct)).resolve(id(LEADER)).toString();
        // The log file also contains the output of earlier tests, so use the last match.
        String said = log.lines()
                .filter(line -> line.contains(id(LEADER) + " stopped: "))
                .reduce("nothing", (earlier, later) -> later);
        assertTrue(said.contains(reason) && said.contains(directory), said);
    }

    private void assertTheOthersGoOnAndItComesBack() {
        clients.awaitProgress();
        cluster.start(LEADER, options);
        cluster.awaitReady(LEADER);
        clients.awaitProgress();
        clients.stopAndCheck();
    }
}

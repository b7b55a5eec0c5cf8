// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.kv.Totals.CODECS;
import static io.paxos.examples.kv.Totals.GROUPS;
import static io.paxos.examples.kv.Totals.MEMBERS;
import static io.paxos.examples.kv.Totals.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.FailedCommand;
import io.paxos.HostedGroup;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReplicatedLog;
import io.paxos.model.Position;
import io.paxos.transport.InProcessNetwork;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts this build on the {@link Totals} that commit 673c4123, version 0.6.0, has written through the library. */
@Tag("slow")
@Timeout(300)
class SixthReleaseTotalsIT {
    private static final Path ARCHIVE = Path.of("src", "test", "resources", "compatibility", "673c4123-totals.zip");
    private static final long TOTAL_OF_THE_LOG = 407;

    /** Only this group has had a command of release 2, which added 100. Each group has added its own number. */
    private static final int RAISED_GROUP = 7;

    /** The last group's agreed time at its last command, plus two of the minutes for which it was then idle. */
    private static final long AGREED_MILLIS_MIN = 5_394 + 120_000;

    private final List<PaxosNode> nodes = new ArrayList<>();
    private final List<PaxosHost<?>> hosts = new ArrayList<>();

    @TempDir
    Path home;

    @AfterEach
    void stopAll() {
        nodes.forEach(PaxosNode::close);
        nodes.clear();
        hosts.parallelStream().forEach(PaxosHost::close);
        hosts.clear();
    }

    /**
     * The cluster has skipped 300 commands that this build would apply, so a lost skip changes the total. Then n3 was
     * closed, and has an early snapshot. The others were killed while they waited for it at a failed command.
     */
    @Test
    void theNodesKeepTheirSkipsAndSkipTheCommandAtWhichTheyWaited() throws IOException {
        Archives.extract(ARCHIVE, "log/", home);
        for (String waiting : List.of("log/n1", "log/n2")) {
            FailedCommand failed = FailedCommand.readFrom(home.resolve(waiting)).orElseThrow();
            assertEquals(new Position(1812, 0), failed.position());
            assertEquals(List.of(Totals.BUG), Codec.LONG.decodeAll(failed.commands()));
        }

        for (int start = 0; start < 2; start++) { // The second one reads what this build has written.
            startNodes();
            for (PaxosNode node : nodes) {
                assertEquals(TOTAL_OF_THE_LOG + start * Totals.FORMER_BUG, totalOf(node));
                assertEquals(2, node.agreedRelease().join());
            }
            assertEquals(
                    TOTAL_OF_THE_LOG + (start + 1) * Totals.FORMER_BUG,
                    CODECS.on(nodes.get(0)).submit(Totals.FORMER_BUG).join());
            stopAll();
        }
    }

    private void startNodes() {
        InProcessNetwork network = new InProcessNetwork();
        for (String name : MEMBERS) {
            nodes.add(Totals.node(name, home.resolve("log"), network)
                    .stateMachine(Totals.newMachine(true))
                    .start());
        }
        nodes.forEach(node -> node.awaitReady(TIMEOUT));
    }

    /** All groups were dormant when n1 and n2 were closed, and n3 was killed. */
    @Test
    void theDormantGroupsWakeWithTheirTotalsReleasesAndTimes() throws IOException {
        Archives.extract(ARCHIVE, "hosts/", home);

        startHosts();
        // A host starts only the first replica of its table. If it could not read the table, it would start all.
        hosts.forEach(host -> assertEquals(List.of(), runningGroupsAfter(1, host)));
        long agreedMillis =
                CODECS.on(hosts.get(0).log(GROUPS)).submit(Totals.TIME).join();
        assertTrue(agreedMillis >= AGREED_MILLIS_MIN, agreedMillis + " ms");
        assertEachGroupAddsOne(1);
        assertEquals(2, hosts.get(0).log(RAISED_GROUP).agreedRelease().join());
        stopAll();

        startHosts(); // reads what this build has written
        hosts.remove(0).close(); // The others must have kept their votes.
        assertEachGroupAddsOne(2);
    }

    private void startHosts() {
        InProcessNetwork network = new InProcessNetwork();
        for (String name : MEMBERS) {
            hosts.add(Totals.host(name, home.resolve("hosts"), network)
                    .dormantAfter(Duration.ofMinutes(10))
                    .start());
        }
        hosts.forEach(host -> host.awaitReady(TIMEOUT));
    }

    private static List<Integer> runningGroupsAfter(int group, PaxosHost<?> host) {
        return host.runningGroups().stream()
                .map(HostedGroup::number)
                .filter(number -> number > group)
                .toList();
    }

    private void assertEachGroupAddsOne(int round) {
        var totals = IntStream.rangeClosed(1, GROUPS)
                .mapToObj(group -> CODECS.on(hosts.get(0).log(group)).submit(1L, TIMEOUT))
                .toList(); // wakes the groups together
        for (int group = 1; group <= GROUPS; group++) {
            assertEquals(
                    group + round + (group == RAISED_GROUP ? 100 : 0),
                    totals.get(group - 1).join(),
                    "group " + group);
        }
    }

    private static long totalOf(ReplicatedLog log) {
        return CODECS.on(log).query(ReadLevel.LINEARIZABLE, 0L, TIMEOUT).join().value();
    }
}

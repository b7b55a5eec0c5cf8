// SPDX-License-Identifier: Apache-2.0
package io.paxos.cost;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;

import io.paxos.Accounts;
import io.paxos.HostBuilder;
import io.paxos.Internals;
import io.paxos.PaxosHost;
import io.paxos.internal.storage.windows.WindowsVolume;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Counts the file calls of a host's start, on a volume in memory. A file that is not opened causes no further call. */
@Tag("exclusive")
@Timeout(180)
class RestartCostTest {
    private static final int GROUPS = 32;
    private static final String WHAT = "start of a host with dormant replicas";
    private static final String LOOK = "DormancySteps.openDirectories and ReplicaDirectories.open";
    private static final Bound OWN_CALLS = new Bound(WHAT, "file calls per dormant replica", 0.1, LOOK);

    /** One more call for each replica exceeds this bound. */
    private static final Bound SHARED_CALLS = new Bound(WHAT, "calls on the table or on all replicas", 20, LOOK);

    /** Each of the three starts takes the first dormant replica with it. */
    private static final Bound STARTS = new Bound(WHAT, "started replicas", 3, LOOK);

    private static final Bound FOUNDING_CALLS = new Bound(
            "founding of groups", "file calls per replica", 150, "ReplicaDirectories and JournalDirectory.open");

    /** Includes the share of the one replica that starts. */
    private static final Bound BULK_CALLS =
            new Bound("founding in bulk", "file calls per replica", 8, "BulkFounding and ReplicaDirectories.reserve");

    private static final Pattern SHARED = Pattern.compile(".*\\\\(groups|dormant[^\\\\]*)");

    private final Queue<String> calls = new ConcurrentLinkedQueue<>();

    @Test
    void aStartTouchesNoFileOfADormantReplica() throws IOException {
        try (WindowsVolume volume = new WindowsVolume()) {
            Path directory = volume.newProcess(calls::add).getPath("C:\\host");
            try (PaxosHost<?> host = builder(directory)
                    .dormantAfter(Duration.ofMillis(1))
                    .eachReplica(replica -> replica.heartbeat(Duration.ofMillis(5))
                            .electionTimeout(Duration.ofMillis(30), Duration.ofMillis(50))
                            .diskResignAfter(Duration.ofSeconds(5)))
                    .start()) {
                eventually(
                        "all are dormant", () -> Internals.dormantGroupsOf(host).size() == GROUPS);
            }
            Costs.of(3, costs -> measureStart(directory, costs));
        }
    }

    @Test
    void foundingMakesFewFileCallsPerReplica() {
        Costs.of(2, costs -> costs.saw(FOUNDING_CALLS, callsPerFoundedReplica(false)));
    }

    @Test
    void foundingInBulkCreatesOnlyAReservationPerReplica() {
        Costs.of(2, costs -> costs.saw(BULK_CALLS, callsPerFoundedReplica(true)));
    }

    private double callsPerFoundedReplica(boolean isDormant) {
        calls.clear();
        try (WindowsVolume volume = new WindowsVolume();
                PaxosHost<?> host = builder(volume.newProcess(calls::add).getPath("C:\\host"))
                        .dormantAtFounding(isDormant)
                        .start()) {
            host.awaitReady(TIMEOUT);
            long own =
                    calls.stream().filter(path -> path.contains("\\groups\\")).count();
            return (double) own / GROUPS;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void measureStart(Path directory, Costs costs) {
        calls.clear();
        try (PaxosHost<?> host =
                builder(directory).dormantAfter(Duration.ofMinutes(10)).start()) {
            host.awaitReady(TIMEOUT);
            List<String> paths = List.copyOf(calls);
            List<Integer> dormant = Internals.dormantGroupsOf(host);
            long own = paths.stream()
                    .filter(path -> dormant.stream().anyMatch(group -> path.contains("\\groups\\" + group + "-")))
                    .count();
            costs.saw(OWN_CALLS, (double) own / dormant.size());
            costs.saw(STARTS, host.runningGroups().size());
            costs.saw(SHARED_CALLS, (double)
                    paths.stream().filter(SHARED.asMatchPredicate()).count());
        }
    }

    private static HostBuilder<Accounts> builder(Path directory) {
        return PaxosHost.builder(group -> new Accounts())
                .cluster("test")
                .node("n1")
                .hosts("n1")
                .groups(GROUPS)
                .replicas(1)
                .directory(directory)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1)));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.host.placement.Placements.accepted;
import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.membership;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planned;
import static io.paxos.internal.host.placement.Placements.reports;
import static io.paxos.internal.host.placement.Placements.settled;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.HostParts;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.runtime.FileHostStorage;
import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drives the replica of group 1 on n1 by hand, with real files. */
class LocalReplicaTest {
    private static final Reservation RESERVATION = new Reservation(1, 1, 1, new Incarnation(7));

    private final Queue<Runnable> background = new ArrayDeque<>();
    private final List<String> problems = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private final StartQueue starts =
            new StartQueue(HostParts.newBudget(), new RecentStarts(CapacitySource.UNLIMITED, 100, 0));
    private Placement placement = planned(2, 0, 1, 1);
    private Supplier<HostedNode> start;
    private boolean forceFails;
    private boolean renameFails;
    private boolean areHostsReachable = true;
    private long nowMillis;
    private FileHostStorage files;
    private ReplicaDirectories directories;
    private LocalReplica replica;

    @BeforeEach
    void createReplica(@TempDir Path root) throws IOException {
        files = new FileHostStorage(root);
        directories =
                new ReplicaDirectories(new FailingStorage(), HostParts.newJournals(files), new ClusterId("c"), n(1));
        replica = new LocalReplica(1, n(1), null, new ReplicaWork(directories, new Ports()), starts, 100);
    }

    private void advance(long millis) {
        nowMillis += millis;
        replica.collect(nowMillis);
        starts.takeDue(group -> false);
        replica.advance(placement, nowMillis, true, true, random);
    }

    private void runSteps(int steps) {
        runSteps(steps, 30_000);
    }

    private void runSteps(int steps, long pauseMillis) {
        for (int step = 0; step < steps; step++) {
            advance(pauseMillis);
            while (!background.isEmpty()) {
                background.remove().run();
            }
        }
        replica.collect(nowMillis);
    }

    @Test
    void directoryWhoseForceFailedIsNotReportedAndGetsNoTwin() throws IOException {
        forceFails = true;
        runSteps(1);
        assertEquals(List.of("1-1"), files.list());
        assertFalse(replica.isAbsent());
        HostReports reports = new HostReports(placement, n(1), random);
        reports.addReplica(replica);
        assertNull(reports.toCommand());

        placement = plan(placement, planner -> planner.pinGroup(1, nodes(2)));
        placement = plan(placement, planner -> planner.pinGroup(1, nodes(1)));
        forceFails = false;
        runSteps(3);
        assertEquals(List.of("1-3"), files.list());
    }

    @Test
    void reservationWhoseForceFailedIsReportedOnlyWithItsDirectory() throws IOException {
        forceFails = true;
        ReplicaWork work = new ReplicaWork(directories, new Ports());
        replica.await(CompletableFuture.completedFuture(
                work.reserve(List.of(RESERVATION)).get(1)));
        replica.collect(nowMillis);
        assertFalse(isReported());
        runSteps(1);
        assertFalse(isReported());

        forceFails = false;
        runSteps(1);
        assertTrue(isReported());
        assertEquals(
                RESERVATION.incarnation(), replica.directory().owner().member().incarnation());
        assertEquals(List.of("1-1"), files.list());
    }

    private boolean isReported() {
        HostReports reports = new HostReports(placement, n(1), random);
        reports.addReplica(replica);
        return reports.toCommand() != null;
    }

    @Test
    void reservationKeepsItsIncarnationAfterAFailedRename() throws IOException {
        ReplicaWork work = new ReplicaWork(directories, new Ports());
        ReplicaDirectory reserved = work.reserve(List.of(RESERVATION)).get(1).directory();
        renameFails = true;
        ReplicaWork.Result failed = work.redeem(reserved, RESERVATION);
        assertEquals("planted", failed.problem());
        assertEquals(RESERVATION, failed.directory().reservation());

        renameFails = false;
        ReplicaDirectory redeemed = work.redeem(failed.directory(), RESERVATION).directory();
        assertNull(redeemed.reservation());
        assertEquals(RESERVATION.incarnation(), redeemed.owner().member().incarnation());
        assertEquals(List.of("1-1"), files.list());
    }

    @Test
    void reservationNeverReplacesADirectoryWithFiles() throws IOException {
        directories.reserve(List.of(RESERVATION));
        Path copied =
                Files.createFile(Files.createDirectory(files.pathOf("1-1")).resolve("identity"));

        assertThrows(IOException.class, () -> RESERVATION.redeem(files, directories.cluster(), n(1)));

        assertTrue(Files.exists(copied));
    }

    @Test
    void newReplicaNeverGetsTheIncarnationOfAReservation() throws IOException {
        Incarnation first = directories.drawIncarnation(1, 2, new SplittableRandom(1), false);
        directories.reserve(List.of(new Reservation(1, 1, 2, first)));
        var restarted = new ReplicaDirectories(files, HostParts.newJournals(files), new ClusterId("c"), n(1));

        restarted.open(directory -> false);

        assertNotEquals(first, restarted.drawIncarnation(2, 2, new SplittableRandom(1), false));
    }

    @Test
    void keptReplicaNeverReplacesAnEarlierOne() throws IOException {
        runSteps(1);
        Files.createDirectory(files.pathOf("1-1.kept"));
        placement = plan(placement, planner -> planner.stopGroup(1));
        runSteps(1);
        assertEquals(List.of("1-1.2.kept", "1-1.kept"), files.list());
    }

    @Test
    void newReplicaNeverGetsTheIncarnationOfAnExistingOrKeptOne() throws IOException {
        runSteps(1);
        Incarnation first = replica.directory().owner().member().incarnation();
        for (String name : List.of("1-1", "1-1.kept")) {
            Files.move(files.pathOf("1-1"), files.pathOf(name));
            var restarted = new ReplicaDirectories(files, HostParts.newJournals(files), new ClusterId("c"), n(1));
            restarted.open(directory -> false);
            assertNotEquals(first, restarted.drawIncarnation(2, 2, new SplittableRandom(1), false));
        }
        assertNotEquals(first, directories.drawIncarnation(2, 2, new SplittableRandom(1), false));
    }

    @Test
    void startDeletesOnlyTheHostsOwnLeftovers() throws IOException {
        for (String name : List.of("1-1.new", "1-1.deleted", "1-restore-2.new", "1-1.kept", "copy.new")) {
            Files.createDirectories(files.pathOf(name));
        }
        directories.open(directory -> false);
        assertEquals(List.of("1-1.kept", "copy.new"), files.list());
    }

    @Test
    void deadlineOfAStartExcludesItsWaitForAThread() {
        runSteps(1);
        placement = founded(placement);
        advance(0);
        advance(600_000);
        assertEquals(List.of(), problems);

        start = () -> {
            advance(0);
            advance(59_999);
            assertEquals(List.of(), problems);
            advance(1);
            return null;
        };
        background.remove().run();
        assertEquals(List.of("its start has not ended after 60 s; check its state machine"), problems);
    }

    @Test
    void eachOrderToReplaceTheHostRetriesAFailedStartAtOnce() {
        runSteps(1);
        placement = founded(placement);
        List<Long> attempts = new ArrayList<>();
        start = () -> {
            attempts.add(nowMillis);
            throw new IllegalStateException("planted");
        };
        runSteps(2);

        for (int order = 0; order < 2; order++) {
            attempts.clear();
            placement = plan(placement, planner -> planner.replaceHost(n(1)));
            runSteps(4, 0);
            assertEquals(List.of(nowMillis), attempts);
        }
    }

    @Test
    void aReplicaThatMovesAwayDuringASlowStepIsNotReportedAsUnlisted() {
        runSteps(1);
        placement = founded(placement);
        advance(0);
        assertEquals(1, background.size());

        placement = plan(placement, planner -> planner.pinGroup(1, nodes(2)));
        placement = accepted(placement, reports(settled(placement, 1, membership(3, nodes(2), List.of()))));
        advance(0);
        advance(10_000);

        assertEquals(List.of(), problems);
    }

    @Test
    void aRestartedReplicaKeepsItsTurnLongerWhileMostHostsOfItsGroupRun() {
        runSteps(1);
        placement = founded(placement);
        runSteps(1);
        start = () -> new FixedStatusNode(HolderStatuses.unready(new MemberId(n(1), new Incarnation(1))));

        areHostsReachable = false;
        assertEquals(List.of(true, false), isStartingAfterRestart(199, 200));
        areHostsReachable = true;
        assertEquals(List.of(true, false), isStartingAfterRestart(1_999, 2_000));
    }

    private List<Boolean> isStartingAfterRestart(long millis, long laterMillis) {
        ReplicaWork work = new ReplicaWork(directories, new Ports());
        replica = new LocalReplica(1, n(1), replica.directory(), work, starts, 100);
        runSteps(1);
        return List.of(replica.isStarting(nowMillis + millis), replica.isStarting(nowMillis + laterMillis));
    }

    private final class FailingStorage implements HostStorage {
        @Override
        public List<String> list() throws IOException {
            return files.list();
        }

        @Override
        public Storage directory(String name) {
            return files.directory(name);
        }

        @Override
        public void createReserved(String name) throws IOException {
            files.createReserved(name);
        }

        @Override
        public DirectoryTree storesIn(String name) {
            return files.storesIn(name);
        }

        @Override
        public Storage logDirectory() {
            return directory(HostLog.DIRECTORY);
        }

        @Override
        public void rename(String from, String to) throws IOException {
            if (renameFails) {
                throw new IOException("planted");
            }
            files.rename(from, to);
        }

        @Override
        public void delete(String name) throws IOException {
            files.delete(name);
        }

        @Override
        public boolean isMarked() {
            return true;
        }

        @Override
        public void mark() {}

        @Override
        public void force() throws IOException {
            if (forceFails) {
                throw new IOException("planted");
            }
        }
    }

    private final class Ports implements PlainHostPorts {
        @Override
        public <T> CompletableFuture<T> runInBackground(Supplier<T> work) {
            return CompletableFuture.supplyAsync(work, background::add);
        }

        @Override
        public HostedNode start(ReplicaStart unused) {
            return start.get();
        }

        @Override
        public void onProblem(int group, String problem) {
            problems.add(problem);
        }

        @Override
        public void onUnlisted(String directory, String explanation) {
            problems.add(directory + " " + explanation);
        }

        @Override
        public Placement placement() {
            return placement;
        }

        @Override
        public HostedNode placementNode() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> submit(PlacementCommand command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isReachable(NodeId host) {
            return areHostsReachable;
        }
    }
}

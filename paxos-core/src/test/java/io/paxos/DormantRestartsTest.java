// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.host.NodeHandle;
import io.paxos.internal.host.HostParts;
import io.paxos.internal.host.agent.DormantTable;
import io.paxos.internal.host.agent.DormantTable.Row;
import io.paxos.internal.host.agent.ReplicaDirectories;
import io.paxos.internal.host.runtime.FileHostStorage;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.message.Claim;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transport.InProcessNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One real host restarts on copies of a directory whose replicas are all dormant. */
@Tag("slow")
@Timeout(180)
class DormantRestartsTest {
    static final int GROUPS = 32;
    private static final int USED_GROUP = 5;
    private static final byte[] COMMAND = Accounts.add("ann", 3);

    /** On a busy machine, a replica must not close again before the test has used it. */
    private static final Duration TIME_FOR_CALLER = Duration.ofSeconds(3);

    @TempDir
    static Path original;

    @TempDir
    Path directory;

    private int release;

    private final class Machine extends Accounts {
        @Override
        public int release() {
            return release;
        }
    }

    @BeforeAll
    static void createDormantHost() {
        try (PaxosHost<?> host =
                start(builder(original, group -> new Accounts()).dormantAfter(Duration.ofMillis(1)))) {
            host.log(USED_GROUP).submit(COMMAND, TIMEOUT).join();
            eventually("all replicas are dormant", () -> dormantCount(host) == GROUPS);
        }
    }

    @BeforeEach
    void copyDormantHost() throws IOException {
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, directory.resolve(original.relativize(file)));
            }
        }
    }

    static <M extends StateMachine> HostBuilder<M> builder(Path directory, IntFunction<M> machines) {
        return PaxosHost.builder(machines)
                .cluster("test")
                .node("n1")
                .hosts("n1")
                .groups(GROUPS)
                .replicas(1)
                .directory(directory)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .eachReplica(replica -> replica.heartbeat(Duration.ofMillis(5))
                        .electionTimeout(Duration.ofMillis(30), Duration.ofMillis(50))
                        .diskResignAfter(Duration.ofSeconds(5)));
    }

    private HostBuilder<Accounts> builder() {
        return DormantRestartsTest.<Accounts>builder(directory, group -> new Machine())
                .dormantAfter(Duration.ofMinutes(10));
    }

    static <M extends StateMachine> PaxosHost<M> start(HostBuilder<M> builder) {
        PaxosHost<M> host = builder.start();
        host.awaitReady(TIMEOUT);
        return host;
    }

    private static long dormantCount(PaxosHost<?> host) {
        return Internals.dormantGroupsOf(host).size();
    }

    private static long balance(PaxosHost<?> host) {
        return Accounts.balanceIn(host.log(USED_GROUP)
                .query(ReadLevel.LINEARIZABLE, Accounts.get("ann"))
                .join()
                .value());
    }

    private void assertStartsAll(HostBuilder<Accounts> builder) {
        List<ByteBuffer> before = identities();
        try (PaxosHost<?> host = start(builder)) {
            assertTrue(Collections.disjoint(before, identities()), "a replica has not started");
            assertEquals(3, balance(host));
        }
    }

    /** Each start changes the identity file. The replica may be dormant again by now. */
    private List<ByteBuffer> identities() {
        try {
            List<ByteBuffer> files = new ArrayList<>();
            for (int group = 1; group <= GROUPS; group++) {
                Path replica = HostFiles.require(directory).logDirectories().get(group);
                files.add(ByteBuffer.wrap(Files.readAllBytes(replica.resolve("identity"))));
            }
            return files;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void eachRestartKeepsTheUnusedReplicasDormant() {
        for (int restart = 0; restart < 2; restart++) {
            try (PaxosHost<?> host = start(builder())) {
                assertEquals(restart + 1, host.runningGroups().size()); // The first dormant replica starts each time.
                assertEquals(GROUPS - 1 - restart, dormantCount(host));
            }
        }
    }

    /** A program of version 0.4.0 may keep its state machines in a map. */
    @Test
    void aProgramWithoutTheSettingHasAllStateMachinesWhenItIsReady() {
        Map<Integer, Accounts> machines = new ConcurrentHashMap<>();
        HostBuilder<Accounts> builder = builder(directory, group -> {
            var machine = new Accounts();
            machines.put(group, machine);
            return machine;
        });
        try (PaxosHost<?> host = start(builder)) {
            assertEquals(GROUPS, machines.size());
            assertEquals(3, Accounts.balanceIn(machines.get(USED_GROUP).query(Accounts.get("ann"))));
            assertTrue(host.isReady());
        }
    }

    @Test
    void programsThatListOrBackUpTheirGroupsGetAll(@TempDir Path backups) throws Exception {
        try (PaxosHost<Accounts> host = start(builder())) {
            assertEquals(
                    GROUPS, host.backup(backups.resolve("all")).coveredGroups().size());
        }
        try (PaxosHost<Accounts> host = start(builder().dormantAfter(Duration.ofMillis(1)))) {
            eventually("all replicas are dormant", () -> dormantCount(host) == GROUPS);
            List<HostedGroup<Accounts>> groups = host.groups();

            assertEquals(GROUPS, groups.size());
            PaxosNode used = groups.get(USED_GROUP - 1).node();
            assertEquals(
                    3,
                    Accounts.balanceIn(used.query(ReadLevel.LINEARIZABLE, Accounts.get("ann"))
                            .join()
                            .value()));
        }
    }

    @Test
    void aDamagedTableStartsAllReplicas() throws IOException {
        flipMiddleBit(directory.resolve("dormant"));

        assertStartsAll(builder());
    }

    private static void flipMiddleBit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    /** A process without dormancy leaves the table alone, as version 0.4.0 does. */
    @Test
    void aTableThatAnotherProcessHasIgnoredStartsAllReplicas() {
        assertStartsAll(builder().whileLeading(group -> null));
        assertTrue(Files.exists(directory.resolve("dormant")));

        assertStartsAll(builder());
    }

    @Test
    void theSlowCheckFindsABuildOfTheSameReleaseThatFailsOnOneTenant() {
        HostBuilder<Accounts> builder = builder(directory, group -> new Accounts() {
            @Override
            public byte[] apply(Entry entry) {
                throw new IllegalStateException("unknown field");
            }
        });
        builder.eachReplica(replica -> replica.heartbeat(Duration.ofMillis(3))
                .electionTimeout(Duration.ofMillis(15), Duration.ofMillis(20))
                .diskResignAfter(Duration.ofSeconds(5)));
        try (PaxosHost<?> host = start(builder.dormantAfter(Duration.ofMinutes(10)))) {
            eventually("the host reports the group", () -> host.failedGroups().containsKey(USED_GROUP));
        }
    }

    @Test
    void anotherReleaseStartsAllReplicas() {
        release = 1;

        assertStartsAll(builder());
    }

    @Test
    void aFirstReplicaThatCannotStartStartsAllOthers() {
        HostBuilder<StateMachine> builder = builder(directory, group -> {
                    throw new IllegalStateException("the build is broken");
                })
                .dormantAfter(Duration.ofMinutes(10));
        try (PaxosHost<?> host = builder.start()) {
            eventually("all replicas have failed", () -> host.failedGroups().size() == GROUPS);
            assertFalse(host.isReady());
        }
    }

    @Test
    void aHostWhoseDormantReplicasCannotStartIsReadyOnlyWhileAnotherReplicaServes() throws Exception {
        var isBroken = new AtomicBoolean();
        HostBuilder<Accounts> builder = builder(directory, group -> {
            if (isBroken.get()) {
                throw new IllegalStateException("too many open files");
            }
            return new Accounts();
        });
        try (PaxosHost<?> host = start(builder.dormantAfter(Duration.ofMinutes(10)))) {
            isBroken.set(true);
            assertEquals(
                    Optional.empty(),
                    RunningServers.of(host).wakeGroup(USED_GROUP).get());

            eventually(
                    "the health says so",
                    () -> host.health().reasons().toString().contains("dormant replicas cannot start"));
            assertTrue(host.isReady(), "the first replica has started with the host");

            host.runningGroups()
                    .forEach(running -> Internals.runtimeOf(running.node()).close());
            eventually("the host is not ready", () -> !host.isReady());

            isBroken.set(false);
            eventually("the host is ready without a request", host::isReady);
        }
    }

    @Test
    void aHostWithDormantStatesCannotStartAsAWitness() {
        HostBuilder<Accounts> builder =
                builder().hosts("n1", "n2", "n3").replicas(3).witness(true);

        String message = assertThrows(NodeStartException.class, builder::start).getMessage();
        assertTrue(message.contains("cannot start as a witness"), message);
    }

    @Test
    void anOrderToReplaceTheHostChecksItsDormantReplicas() throws Exception {
        List<ByteBuffer> before = identities();
        try (PaxosHost<?> host = start(builder())) {
            host.replaceHost(host.node(), TIMEOUT).join();

            assertTrue(host.awaitSettled(TIMEOUT));
            assertTrue(Collections.disjoint(before, identities()), "a replica has not started");
        }
    }

    @Test
    void damageIsFoundWithoutARequest() throws IOException {
        for (int group = 2; group <= GROUPS; group++) { // The checks begin at a random group.
            Files.delete(
                    HostFiles.require(directory).logDirectories().get(group).resolve(InspectedJournal.fileOf(1)));
        }
        try (PaxosHost<?> host = start(builder())) {
            eventually("a replica has failed", () -> !host.failedGroups().isEmpty());
            assertFalse(host.health().reasons().isEmpty());
        }
    }

    @Test
    void aFailedReplicaLeavesTheHostReadyForItsDormantOnes() throws Exception {
        Files.delete(HostFiles.require(directory).logDirectories().get(2).resolve(InspectedJournal.fileOf(1)));
        try (PaxosHost<?> host = start(builder().dormantAfter(Duration.ofMillis(1)))) {
            assertEquals(Optional.empty(), RunningServers.of(host).wakeGroup(2).get());
            eventually("no replica runs", () -> host.runningGroups().isEmpty());

            assertEquals(Set.of(2), host.failedGroups().keySet());
            assertTrue(host.isReady());
        }
    }

    private ReplicaDirectories directories() throws IOException {
        var storage = new FileHostStorage(directory);
        return new ReplicaDirectories(storage, HostParts.newJournals(storage), new ClusterId("test"), new NodeId(1));
    }

    @Test
    void aDirectoryWithAnotherLogDoesNotMatchItsRow() throws IOException {
        ReplicaDirectories directories = directories();
        Row row = DormantTable.read(new FileStorage(directory)).rows().get(0);
        Claim claim = row.claim();

        assertTrue(directories.matches(row));
        for (long slot : List.of(claim.knownChosen() - 1, claim.knownChosen() + 1)) {
            var other = new Claim(claim.state(), claim.incarnation(), claim.ballot(), slot);
            assertFalse(directories.matches(new Row(row.group(), row.assignment(), GROUPS, 0, 0, 0, other, List.of())));
        }
    }

    @Test
    void snapshotsReachDormantReplicasAndAreCheckedAfterwards() throws IOException {
        try (PaxosHost<?> host = start(builder().dormantAfter(TIME_FOR_CALLER))) {
            Map<Integer, CompletableFuture<Long>> slots = host.snapshot();

            assertEquals(
                    GROUPS,
                    slots.values().stream().filter(slot -> slot.join() > 0).count());
            eventually("all replicas are dormant", () -> dormantCount(host) == GROUPS);
        }
        Row row = DormantTable.read(new FileStorage(directory)).rows().get(0);
        assertTrue(directories().matches(row));
        try (var snapshots = Files.newDirectoryStream(
                HostFiles.require(directory).logDirectories().get(1), "snapshot-*")) {
            for (Path snapshot : snapshots) {
                flipMiddleBit(snapshot);
            }
        }
        assertFalse(directories().matches(row));
    }

    @Test
    void holdsWatchesClientsListenersReadsAndLargeStatesKeepTheirReplicasRunning() throws Exception {
        HostBuilder<Accounts> builder = builder().dormantAfter(TIME_FOR_CALLER).eachReplica((replica, group) -> {
            if (group == 1) {
                replica.listener(new NodeListener() {});
            }
        });
        try (PaxosHost<?> host = start(builder)) {
            host.log(3).reader().hold("index", Position.FIRST).join();
            var unusedWatch = SessionGateway.of(RunningServers.of(host)
                            .wakeGroup(4)
                            .get()
                            .orElseThrow()
                            .node()
                            .clients())
                    .watchApplied(slot -> {});
            var unusedClient = SessionGateway.of(RunningServers.of(host)
                            .wakeGroup(6)
                            .get()
                            .orElseThrow()
                            .node()
                            .clients())
                    .watchLeader(leader -> {});
            GroupLayout eighth = host.layout().group(8).orElseThrow();
            String large = Accounts.nameIn(
                    "x".repeat(60_000), new HashSlotRange(eighth.firstHashSlot(), eighth.hashSlotCount()));
            Collections.nCopies(80, Accounts.add(large, 1))
                    .forEach(command -> host.submit(command).join());
            host.log(USED_GROUP).submit(COMMAND).join(); // This replica closes last.
            PaxosNode read =
                    RunningServers.of(host).wakeGroup(7).get().orElseThrow().node();

            eventually(
                    "the other replicas are dormant",
                    () -> GroupGateways.of(host.clients()).group(7).isPresent() && dormantCount(host) == GROUPS - 6);
            assertTrue(read.health().isLive());
            assertEquals(List.of(1, 3, 4, 6, 7, 8), runningNumbers(host));
        }
    }

    /** A learner sends frames, but no claim. */
    @Test
    void aFrameStartsItsReplica() {
        try (PaxosHost<?> host = start(builder())) {
            var sender = new MemberId(new NodeId(2), new Incarnation(7));
            var frame = new MessageFrame(FoundingId.NONE, USED_GROUP, sender, 1, new Message.ProgressRequest(0));

            Internals.runtimeOf(host).core.links().receive(frame);

            eventually("the replica runs", () -> runningNumbers(host).equals(List.of(1, USED_GROUP)));
        }
    }

    @Test
    void anUndeliveredMessageKeepsItsSenderRunning() throws IOException {
        Files.delete(HostFiles.require(directory).logDirectories().get(2).resolve(InspectedJournal.fileOf(1)));
        try (PaxosHost<?> host = start(builder())) {
            host.log(USED_GROUP).submit(Accounts.send("ann", 1, "2")).join();
            NodeHandle<?> sender = Internals.runtimeOf(host).group(USED_GROUP).orElseThrow();

            assertTrue(sender.hasDuty());
            assertFalse(Internals.runtimeOf(host).group(1).orElseThrow().hasDuty());
        }
    }

    private static List<Integer> runningNumbers(PaxosHost<?> host) {
        return host.runningGroups().stream().map(HostedGroup::number).toList();
    }

    @Test
    void aReplicaThatWakesOftenAddsNoSegment() throws IOException {
        Path replica = HostFiles.require(directory).logDirectories().get(USED_GROUP);
        try (PaxosHost<?> host = start(builder().dormantAfter(Duration.ofMillis(250)))) {
            for (int wakes = 0; wakes < 5; wakes++) {
                assertEquals(3, balance(host));
                eventually(
                        "it is dormant", () -> Internals.dormantGroupsOf(host).contains(USED_GROUP));
            }
            assertEquals(3, balance(host));
            assertTrue(Files.exists(replica.resolve(InspectedJournal.fileOf(1))));
            assertFalse(Files.exists(replica.resolve(InspectedJournal.fileOf(2))));
        }
    }

    @Test
    void aNegativeTimeIsRefused() {
        HostBuilder<Accounts> builder = builder().dormantAfter(Duration.ofSeconds(-1));

        String message =
                assertThrows(IllegalArgumentException.class, builder::start).getMessage();
        assertTrue(message.startsWith("dormantAfter: "), message);
    }
}

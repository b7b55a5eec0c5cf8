// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.LOOPBACK;
import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static io.paxos.transport.netty.client.SocketHosts.answer;
import static io.paxos.transport.netty.client.SocketHosts.bytesOf;
import static io.paxos.transport.netty.client.SocketHosts.increment;
import static io.paxos.transport.netty.client.SocketHosts.numberOf;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Backup;
import io.paxos.BackupListener;
import io.paxos.HostBuilder;
import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.NoLeaderException;
import io.paxos.OtherLogException;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.Watch;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import java.io.DataInput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A client keeps running, while the volume of its only node or host is replaced. If both the placement and a group are
 * rewound, the client may notice either first. So the tests of a group's check rewind only that group.
 */
@Tag("slow")
@Timeout(120)
class LostHistoryTest {
    private static final byte[] ONE = bytesOf(1);
    private static final int TENANT = 70;
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final String LOSS = "the cluster has lost what this client has seen: ";
    private static final String EMPTY = LOSS + "its nodes now belong to another cluster, which began empty";
    private static final String REWOUND = LOSS + "its log ";
    private static final String REFILLED = LOSS + "its log has other entries up to slot ";
    private static final String OTHER_PLACEMENT = LOSS + "its placement has other entries up to slot ";

    private final int port = Ports.free();
    private final Deque<AutoCloseable> running = new ArrayDeque<>();
    private PaxosClient client;

    @TempDir
    private Path root;

    private static final class Count implements StateMachine {
        private long count;

        @Override
        public byte[] apply(Entry entry) {
            return bytesOf(++count);
        }

        @Override
        public byte[] query(byte[] query) {
            return bytesOf(count);
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    @AfterEach
    void close() throws Exception {
        try {
            stopNode();
        } finally {
            client.close(Duration.ZERO);
        }
    }

    // ---- one log ----

    @Test
    void anEmptyClusterGetsNoCallsUntilTheVolumeReturns() throws Exception {
        connect(builder -> builder.cluster("shop"));
        serve(startNode("shop", "data"));
        assertEquals(1, increment(client));
        Watch watch = client.watch(ONE, result -> {});

        PaxosNode empty = startNode("shop", "unmounted");
        write(empty, 20);
        serve(empty);
        assertAllCallsFail(client, watch, EMPTY);
        assertEquals(
                20, numberOf(empty.query(ReadLevel.LINEARIZABLE, ONE).join().value()));

        serve(startNode("shop", "data"));
        client.awaitReady(TIMEOUT);
        assertEquals(2, increment(client));
    }

    @Test
    void aRewoundLogStaysRefusedWhenItGrowsAndUntilTheVolumeReturns() throws Exception {
        Watch watch = writeAfterASnapshot();

        PaxosNode rewound = startNode("shop", "snapshot");
        serve(rewound);
        assertAllCallsFail(client, watch, REWOUND);
        write(rewound, 30);
        assertNotReady(client, REWOUND, Duration.ofSeconds(1));
        assertEquals(
                31, numberOf(rewound.query(ReadLevel.LINEARIZABLE, ONE).join().value()));

        serve(startNode("shop", "data"));
        client.awaitReady(TIMEOUT);
        assertEquals(12, increment(client));
    }

    @Test
    void aLossOutlastsARestartAfterWhichOthersHaveFilledTheLog() throws Exception {
        writeAfterASnapshot().close();
        serve(startNode("shop", "snapshot"));
        until("the loss", () -> client.execute(ONE, SHORT).join().toString().contains(REWOUND));

        PaxosNode rewound = startNode("shop", "snapshot");
        write(rewound, 30);
        serve(rewound);

        assertNotReady(client, REWOUND, Duration.ofSeconds(2));
    }

    @Test
    void aLossEndsWithAVolumeThatIsLongerThanTheRefilledLog() throws Exception {
        writeAfterASnapshot().close();
        write(startNode("shop", "data"), 100);
        PaxosNode rewound = startNode("shop", "snapshot");
        serve(rewound);
        until("the loss", () -> client.execute(ONE, SHORT).join().toString().contains(REWOUND));
        write(rewound, 30);
        assertNotReady(client, REWOUND, Duration.ofSeconds(1));

        serve(startNode("shop", "data"));

        client.awaitReady(TIMEOUT);
        assertEquals(112, increment(client));
    }

    @Test
    void noCommandReachesARewoundLogThatOthersHaveFilled() throws Exception {
        Watch watch = writeAfterASnapshot();
        watch.close();

        PaxosNode rewound = startNode("shop", "snapshot");
        write(rewound, 30);
        serve(rewound);

        until("the reason", () -> client.execute(ONE, SHORT).join().toString().contains(REFILLED));
        assertEquals(
                31, numberOf(rewound.query(ReadLevel.LINEARIZABLE, ONE).join().value()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noReadSucceedsOnARefilledLogThatLacksTheLastCommand(boolean hasSession) throws Exception {
        connect(builder -> {});
        serve(startNode("shop", "data"));
        long before = hasSession ? increment(client) : 0;
        stopNode();
        copy(root.resolve("data"), root.resolve("snapshot"));
        serve(startNode("shop", "data"));
        increment(client);
        increment(client);
        Watch watch = client.watch(ONE, result -> {});

        PaxosNode rewound = startNode("shop", "snapshot");
        write(rewound, 30);
        var local = client.query(ReadLevel.LOCAL, ONE);
        var linearizable = client.query(ReadLevel.LINEARIZABLE, ONE);
        serve(rewound);

        assertFails(local, REFILLED);
        assertFails(linearizable, REFILLED);
        assertAllCallsFail(client, watch, REFILLED);
        serve(startNode("shop", "data"));
        client.awaitReady(TIMEOUT);
        assertEquals(before + 3, increment(client));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void aClientThatHasOnlyReadNoticesOneLostWrite(int refills) throws Exception {
        connect(builder -> {});
        write(startNode("shop", "data"), 1);
        stopNode();
        copy(root.resolve("data"), root.resolve("snapshot"));
        PaxosNode latest = startNode("shop", "data");
        write(latest, 1);
        serve(latest);
        assertEquals(2, numberOf(client.query(ReadLevel.LOCAL, ONE).join().value()));

        for (int restart = 0; restart < 2; restart++) {
            write(startNode("shop", "snapshot"), refills);
        }
        PaxosNode rewound = startNode("shop", "snapshot");
        rewound.awaitReady(TIMEOUT);
        serve(rewound);

        assertFails(client.query(ReadLevel.LINEARIZABLE, ONE), REFILLED);
        assertFails(client.query(ReadLevel.LOCAL, ONE), REFILLED);
        serve(startNode("shop", "data"));
        client.awaitReady(TIMEOUT);
        assertEquals(2, numberOf(client.query(ReadLevel.LOCAL, ONE).join().value()));
    }

    @Test
    void aRestartFromASnapshotIsNoLossButARewindStillShowsAfterIt() throws Exception {
        writeAfterASnapshot().close();
        serve(restartAfterSnapshots("data"));
        assertEquals(
                31, numberOf(client.query(ReadLevel.LINEARIZABLE, ONE).join().value()));

        write(startNode("shop", "snapshot"), 100);
        serve(restartAfterSnapshots("snapshot"));

        assertFails(client.query(ReadLevel.LINEARIZABLE, ONE), REFILLED);
    }

    @Test
    void aRewoundLogThatHasDroppedTheEvidenceGetsNoCalls() throws Exception {
        Watch watch = writeAfterASnapshot();
        long seen = client.query(ReadLevel.LINEARIZABLE, ONE).join().slot();
        PaxosNode rewound;
        do {
            rewound = startNode("shop", "snapshot");
            write(rewound, 1);
        } while (!SessionGateway.of(rewound.clients()).epochs().hasDropped(seen));

        serve(rewound);

        assertAllCallsFail(client, watch, "this client cannot check that the cluster still has what it has seen: ");
        serve(startNode("shop", "data"));
        client.awaitReady(TIMEOUT);
        assertEquals(12, increment(client));
    }

    @Test
    void anIdleConnectionGetsTheEpochsWithoutAnElection() throws Exception {
        connect(builder -> {});
        PaxosNode node = startNode("shop", "data");
        write(node, 1);
        serve(node);
        var hello = new ClientMessage.Hello(ClientCodec.EPOCHS_VERSION, ClientCodec.EPOCHS_VERSION, 4_096, "", "idle");

        try (var idle = new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), hello)) {
            idle.expect(ClientMessage.Welcome.class);

            assertEquals(
                    SessionGateway.of(node.clients()).epochs(),
                    idle.expect(ClientMessage.Epochs.class).epochs());
        }
    }

    /** Adds 20 commands. The two snapshots trim all earlier slots. */
    private PaxosNode restartAfterSnapshots(String volume) throws Exception {
        PaxosNode node = startNode("shop", volume);
        for (int snapshot = 0; snapshot < 2; snapshot++) {
            write(node, 10);
            node.snapshot().join();
        }
        return startNode("shop", volume);
    }

    @Test
    void aReaderStopsAtARewoundLogThatOthersHaveFilled() throws Exception {
        writeAfterASnapshot().close();
        LogReader reader = client.reader();
        Position paused = read(reader, Position.FIRST, 11);
        PaxosNode restarted = startNode("shop", "data");
        write(restarted, 1);
        serve(restarted);
        Position reached = read(reader, paused, 1);

        PaxosNode rewound = startNode("shop", "snapshot");
        write(rewound, 30);
        serve(rewound);

        assertThrows(OtherLogException.class, () -> reader.readAndWait(reached, TIMEOUT));
        read(client.reader(), Position.FIRST, 31);
    }

    /** Reads exactly this number of entries, and returns the next position. */
    private static Position read(LogReader reader, Position from, int entries) throws InterruptedException {
        LogPage page = reader.readAndWait(from, TIMEOUT);
        int left = entries - page.entries().size();
        assertTrue(left >= 0 && left < entries, page::toString);
        return left == 0 ? page.next() : read(reader, page.next(), left);
    }

    @Test
    void aRestoreIsFollowedAlsoAfterALoss() throws Exception {
        writeAfterASnapshot().close();
        serve(startNode("shop", "unmounted"));
        until("the loss", () -> client.execute(ONE, SHORT).join().toString().contains(EMPTY));

        serve(startRestored());

        client.awaitReady(TIMEOUT);
        assertEquals(1, numberOf(client.query(ReadLevel.LOCAL, ONE).join().value()));
        assertEquals(2, increment(client));
    }

    @Test
    void aReaderReportsARestoreAndTheNextOneFollowsIt() throws Exception {
        writeAfterASnapshot().close();
        LogReader old = client.reader();
        Position reached = read(old, Position.FIRST, 11);

        PaxosNode restored = startRestored();
        serve(restored);
        assertEquals(2, increment(client));

        assertThrows(OtherLogException.class, () -> client.reader().readAndWait(reached, TIMEOUT));
        assertEquals(restored.reader().logId().join(), client.reader().logId().join());
        assertThrows(OtherLogException.class, () -> old.readAndWait(reached, TIMEOUT));
    }

    @Test
    void aNewReaderWhoseFirstCallPrecedesTheConnectionFollowsARestore() throws Exception {
        writeAfterASnapshot().close();
        Position reached = read(client.reader(), Position.FIRST, 11);
        serve(startNode("shop", "snapshot"));
        assertThrows(OtherLogException.class, () -> client.reader().readAndWait(reached, TIMEOUT));
        PaxosNode restored = startRestored();

        var logId = client.reader().logId();
        serve(restored);

        assertEquals(restored.reader().logId().join(), logId.join());
    }

    private PaxosNode startRestored() throws Exception {
        stopNode();
        Backup.restore(root.resolve("snapshot"), root.resolve("restored"), new ClusterId("shop-2"), new NodeId(1));
        return startNode("shop-2", "restored");
    }

    /** Leaves 1 command in the volume {@code snapshot}, and 11 in {@code data}. */
    private Watch writeAfterASnapshot() throws Exception {
        connect(builder -> {});
        serve(startNode("shop", "data"));
        increment(client);
        stopNode();
        copy(root.resolve("data"), root.resolve("snapshot"));
        serve(startNode("shop", "data"));
        for (int count = 2; count <= 11; count++) {
            assertEquals(count, increment(client));
        }
        return client.watch(ONE, result -> {});
    }

    // ---- groups ----

    @Test
    void emptyHostsGetNoCallsUntilTheirVolumesReturn() throws Exception {
        try (SocketHosts hosts = startHosts()) {
            assertEquals(answer(1, 1), increment(client.log(1)));
            Watch watch = client.log(1).watch(ONE, result -> {});

            replaceVolume(hosts, "data", null);
            hosts.startHost(1);
            assertAllCallsFail(client.log(1), watch, EMPTY);
            assertTrue(client.log(2).execute(ONE).join().toString().contains(EMPTY), "a group that was never used");
            assertNotReady(client, EMPTY, SHORT);

            replaceVolume(hosts, "unmounted", "data");
            hosts.startHost(1);
            client.awaitReady(TIMEOUT);
            assertEquals(answer(1, 2), increment(client.log(1)));
        }
    }

    @Test
    void aRewoundGroupGetsNoCallsUntilItsVolumeReturns() throws Exception {
        try (SocketHosts hosts = startHosts()) {
            increment(client.log(1));
            snapshotAndRestart(hosts);
            for (int count = 2; count <= 11; count++) {
                assertEquals(answer(1, count), increment(client.log(1)));
            }
            Watch watch = client.log(1).watch(ONE, result -> {});

            swapFirstGroupWithTheSnapshot(hosts);
            hosts.startHost(1);
            assertAllCallsFail(client.log(1), watch, REWOUND);
            assertNotReady(client, REWOUND, SHORT);

            swapFirstGroupWithTheSnapshot(hosts);
            hosts.startHost(1);
            client.awaitReady(TIMEOUT);
            assertEquals(answer(1, 12), increment(client.log(1)));
        }
    }

    @Test
    void aClientThatHasOnlyReadNoticesARefilledGroup() throws Exception {
        try (SocketHosts hosts = startHosts()) {
            hosts.host(1).log(1).submitAndWait(ONE, TIMEOUT);
            snapshotAndRestart(hosts);
            hosts.host(1).log(1).submitAndWait(ONE, TIMEOUT);
            assertEquals(
                    answer(1, 2),
                    numberOf(client.log(1)
                            .query(ReadLevel.LINEARIZABLE, ONE)
                            .join()
                            .value()));

            swapFirstGroupWithTheSnapshot(hosts);
            startUnseen(hosts, _ -> {});
            for (int i = 0; i < 30; i++) {
                hosts.host(1).log(1).submitAndWait(ONE, TIMEOUT);
            }
            hosts.stop(1);
            hosts.clientPort(port).startHost(1);

            assertFails(client.log(1).query(ReadLevel.LINEARIZABLE, ONE), REFILLED);
        }
    }

    @Test
    void hostsThatReturnToTheTimeBeforeASplitGetNoCalls() throws Exception {
        try (SocketHosts hosts = startHosts()) {
            increment(client.log(1));
            snapshotAndRestart(hosts);
            assertEquals(3, hosts.host(1).splitGroup(1, TIMEOUT));
            until(
                    "the client knows the child",
                    () -> client.groupNumbers().join().equals(List.of(1, 2, 3)));
            increment(client.log(3));
            Watch watch = client.log(3).watch(ONE, result -> {});

            replaceVolume(hosts, "data", "snapshot");
            hosts.startHost(1);

            assertAllCallsFail(client.log(3), watch, LOSS + "its placement has ");
        }
    }

    @Test
    void aRestoreOfAllGroupsIsFollowed() throws Exception {
        try (SocketHosts hosts = startHosts()) {
            increment(client.log(1));
            increment(client.log(2));
            snapshotAndRestart(hosts);
            assertEquals(answer(1, 2), increment(client.log(1)));
            FoundingId oldLog = client.log(1).reader().logId().join();

            replaceVolume(hosts, "data", null);
            hosts.startHost(1, host -> host.cluster("test-2").restoring(true));
            hosts.host(1).awaitReady(TIMEOUT);
            hosts.host(1).restoreStoppedGroups(root.resolve("snapshot"), new BackupListener() {}, TIMEOUT);

            assertEquals(
                    answer(1, 1),
                    numberOf(client.log(1)
                            .query(ReadLevel.LINEARIZABLE, ONE, TIMEOUT)
                            .join()
                            .value()));
            assertEquals(answer(1, 2), increment(client.log(1)));
            assertEquals(answer(2, 2), increment(client.log(2)));
            assertThrows(OtherLogException.class, () -> client.log(1).reader().readAndWait(Position.FIRST, TIMEOUT));
            assertNotEquals(oldLog, client.log(1).reader().logId().join());
        }
    }

    @Test
    void aGroupThatARewoundClusterCreatesAgainIsLost() throws Exception {
        try (SocketHosts hosts = startHosts()) {
            writeToATenantAfterASnapshot(hosts);
            replaceVolume(hosts, "data", "snapshot");
            startUnseen(hosts, _ -> {});
            createTenant(hosts);
            for (int other = 1; other <= 3; other++) { // The placement's revision passes that of the client.
                hosts.host(1).createGroupIfAbsent(TENANT + other, TIMEOUT).join();
            }
            hosts.stop(1);
            hosts.clientPort(port).startHost(1);

            assertFails(client.log(TENANT).query(ReadLevel.LINEARIZABLE, ONE), OTHER_PLACEMENT);
            assertFails(client.log(TENANT).query(ReadLevel.LOCAL, ONE), OTHER_PLACEMENT);
            assertInstanceOf(
                    Outcome.Refused.class, client.log(TENANT).execute(ONE).join());
        }
    }

    @Test
    void aLostCreationOfAGroupIsNoDeletionAndEndsWithTheLatestVolume() throws Exception {
        try (SocketHosts hosts = startHosts()) {
            writeToATenantAfterASnapshot(hosts);
            replaceVolume(hosts, "data", "snapshot");
            startUnseen(hosts, _ -> {});
            for (int other = 1; other <= 8; other++) {
                hosts.host(1).createGroupIfAbsent(TENANT + other, TIMEOUT).join();
            }
            hosts.stop(1);
            hosts.clientPort(port).startHost(1);

            assertFails(client.log(TENANT).query(ReadLevel.LINEARIZABLE, ONE), OTHER_PLACEMENT);

            replaceVolume(hosts, "rewound", "data");
            hosts.startHost(1);
            client.awaitReady(TIMEOUT);
            assertEquals(answer(TENANT, 22), increment(client.log(TENANT)));
        }
    }

    @Test
    void aGroupThatARestoredClusterCreatesAgainIsFollowed() throws Exception {
        try (SocketHosts hosts = startHosts()) {
            writeToATenantAfterASnapshot(hosts);
            replaceVolume(hosts, "data", null);
            startUnseen(hosts, host -> host.cluster("test-2").restoring(true));
            hosts.host(1).restoreStoppedGroups(root.resolve("snapshot"), new BackupListener() {}, TIMEOUT);
            createTenant(hosts);
            hosts.stop(1);
            hosts.clientPort(port).startHost(1, host -> host.cluster("test-2"));

            var answer = client.log(TENANT).query(ReadLevel.LINEARIZABLE, ONE);

            assertEquals(SocketHosts.answer(TENANT, 1), numberOf(answer.join().value()));
        }
    }

    @Test
    void theChildOfARewoundGroupIsLostToo() throws Exception {
        try (SocketHosts hosts = startHosts()) {
            String key = SocketHosts.keyIn(HashSlots.COUNT / 4 + 1, 100);
            byte[] count = SocketHosts.keyed(key);
            client.forKey(key).submitAndWait(count, TIMEOUT);
            snapshotAndRestart(hosts);
            client.forKey(key).submitAndWait(count, TIMEOUT);
            swapFirstGroupWithTheSnapshot(hosts);
            startUnseen(hosts, _ -> {});
            int child = hosts.host(1).splitGroup(1, TIMEOUT);
            hosts.stop(1);
            hosts.clientPort(port).startHost(1);
            until("the new routes", () -> client.groupOf(key).join() == child);

            assertFails(client.forKey(key).query(ReadLevel.LINEARIZABLE, count), REWOUND);
            assertInstanceOf(
                    Outcome.Refused.class, client.forKey(key).execute(count).join());
        }
    }

    @Test
    void aLostSplitIsNoticedAlthoughThePlacementHasGrownAgain() throws Exception {
        try (SocketHosts hosts = startHosts()) {
            String key = SocketHosts.keyIn(HashSlots.COUNT / 4 + 1, 100);
            byte[] count = SocketHosts.keyed(key);
            snapshotAndRestart(hosts);
            hosts.host(1).splitGroup(1, TIMEOUT);
            client.forKey(key).submitAndWait(count, TIMEOUT);
            replaceVolume(hosts, "data", "snapshot");
            startUnseen(hosts, _ -> {});
            for (int other = 1; other <= 8; other++) {
                hosts.host(1).createGroupIfAbsent(TENANT + other, TIMEOUT).join();
            }
            hosts.stop(1);
            hosts.clientPort(port).startHost(1);

            assertFails(client.forKey(key).query(ReadLevel.LINEARIZABLE, count), OTHER_PLACEMENT);
            assertFails(client.forKey(key).query(ReadLevel.LOCAL, count), OTHER_PLACEMENT);
        }
    }

    /** Group 1 runs on n1, and group 2 on n2. The client cannot reach n2 before the rewind. */
    @Test
    void aLostTransactionIsNoticedInAGroupWhosePositionTheClientCouldNotRead() throws Exception {
        try (SocketHosts hosts = new SocketHosts(root.resolve("hosts"), 2, 2, 1)
                .allowTransactions()
                .start()) {
            hosts.host(1).log(1).submitAndWait(ONE, TIMEOUT);
            hosts.host(2).log(2).submitAndWait(ONE, TIMEOUT);
            for (int host = 1; host <= 2; host++) {
                hosts.stop(host);
                copy(hosts.replicaDirectory(host, host), root.resolve("group-" + host));
            }
            startBothHosts(hosts);
            hosts.endpoint(2).close();
            connect(builder -> builder.keys(SocketHosts::keysOf));
            byte[] inSecond = SocketHosts.keyed(SocketHosts.keyIn(HashSlots.COUNT - 100, 100));
            var transaction = client.transaction()
                    .add(SocketHosts.keyed(SocketHosts.keyIn(0, 100)))
                    .add(inSecond);
            TransactionOutcome outcome = transaction.commit().join();
            assertInstanceOf(TransactionOutcome.Committed.class, outcome, outcome::toString);

            swapBothGroups(hosts);
            assertFails(client.log(2).query(ReadLevel.LINEARIZABLE, inSecond), REWOUND);

            swapBothGroups(hosts);
            client.log(2).awaitReady(TIMEOUT);
            assertEquals(
                    1,
                    numberOf(client.log(2)
                            .query(ReadLevel.LOCAL, inSecond)
                            .join()
                            .value()));
        }
    }

    private void swapBothGroups(SocketHosts hosts) throws IOException {
        for (int host = 1; host <= 2; host++) {
            hosts.stop(host);
            swap(hosts.replicaDirectory(host, host), root.resolve("group-" + host));
        }
        startBothHosts(hosts);
    }

    private void startBothHosts(SocketHosts hosts) throws IOException {
        hosts.clientPort(port).startHost(1);
        hosts.clientPort(0).startHost(2);
        hosts.host(1).awaitReady(TIMEOUT);
        hosts.host(2).awaitReady(TIMEOUT);
    }

    private void writeToATenantAfterASnapshot(SocketHosts hosts) throws IOException {
        increment(client.log(1));
        snapshotAndRestart(hosts);
        createTenant(hosts);
        for (int i = 0; i < 20; i++) {
            increment(client.log(TENANT));
        }
    }

    private static void createTenant(SocketHosts hosts) {
        hosts.host(1).createGroupIfAbsent(TENANT, TIMEOUT).join();
        hosts.host(1).log(TENANT).submitAndWait(ONE, TIMEOUT);
    }

    /** Starts the host on a port that the client does not know. */
    private static void startUnseen(SocketHosts hosts, Consumer<HostBuilder<SocketHosts.Sum>> settings)
            throws IOException {
        hosts.clientPort(Ports.free()).startHost(1, settings);
        hosts.host(1).awaitReady(TIMEOUT);
    }

    private SocketHosts startHosts() throws IOException {
        connect(builder -> {});
        SocketHosts hosts =
                new SocketHosts(root.resolve("hosts"), 1, 2, 1).clientPort(port).start();
        GroupGateways logs = GroupGateways.of(hosts.host(1).clients());
        until("the placement has epochs", () -> !logs.placement().epochs().isEmpty());
        until(
                "group 1 has epochs",
                () -> logs.group(1).filter(log -> !log.epochs().isEmpty()).isPresent());
        return hosts;
    }

    private void snapshotAndRestart(SocketHosts hosts) throws IOException {
        hosts.stop(1);
        copy(hosts.cluster.directory(1), root.resolve("snapshot"));
        hosts.startHost(1);
        hosts.host(1).awaitReady(TIMEOUT);
    }

    /** @param next null for an empty volume */
    private void replaceVolume(SocketHosts hosts, String keptAs, String next) throws IOException {
        hosts.stop(1);
        Path directory = hosts.cluster.directory(1);
        Files.move(directory, root.resolve(keptAs));
        if (next != null) {
            Files.move(root.resolve(next), directory);
        }
    }

    /** Stops the host, and exchanges the directory of group 1 with that in the snapshot. */
    private void swapFirstGroupWithTheSnapshot(SocketHosts hosts) throws IOException {
        hosts.stop(1);
        Path used = hosts.replicaDirectory(1, 1);
        swap(used, root.resolve("snapshot").resolve(hosts.cluster.directory(1).relativize(used)));
    }

    private void swap(Path used, Path kept) throws IOException {
        Path between = Files.move(used, root.resolve("between"));
        Files.move(kept, used);
        Files.move(between, kept);
    }

    // ---- shared ----

    private static void assertAllCallsFail(PaxosClient log, Watch watch, String reason) {
        assertFails(watch.ended(), reason);
        assertFails(log.query(ReadLevel.LINEARIZABLE, ONE), reason);
        assertFails(log.query(ReadLevel.LOCAL, ONE), reason);
        assertFails(log.watch(ONE, result -> {}).ended(), reason);
        Outcome.Refused refused =
                assertInstanceOf(Outcome.Refused.class, log.execute(ONE).join());
        assertEquals(Outcome.Reason.NO_LEADER, refused.reason());
        assertTrue(refused.detail().startsWith(reason), refused::detail);
        assertNotReady(log, reason, SHORT);
    }

    private static void assertNotReady(PaxosClient log, String reason, Duration wait) {
        String message = assertThrows(NoLeaderException.class, () -> log.awaitReady(wait))
                .getMessage();
        assertTrue(message.startsWith(reason), message);
    }

    private static void assertFails(CompletableFuture<?> call, String reason) {
        PaxosException failure = assertInstanceOf(
                PaxosException.class,
                assertThrows(CompletionException.class, call::join).getCause());
        assertTrue(failure.getMessage().contains(reason) && failure.isTransient(), failure::toString);
    }

    private void connect(Consumer<PaxosClientBuilder> settings) {
        PaxosClientBuilder builder = PaxosClient.builder()
                .address(LOOPBACK, port)
                .timeout(TIMEOUT)
                .retry(Duration.ofMillis(5), Duration.ofMillis(20));
        builder.leaderlessMillisMin = 100; // A restore has another name, and would wait for 10 seconds.
        settings.accept(builder);
        client = builder.connect();
    }

    /** Stops the previous node first. */
    private PaxosNode startNode(String cluster, String volume) throws Exception {
        stopNode();
        PaxosNode node = PaxosNode.builder()
                .cluster(cluster)
                .node("n1")
                .voters("n1")
                .directory(root.resolve(volume))
                .formatIfEmpty(true)
                .transport(NettyTransport.builder().bind(LOOPBACK, 0).build())
                .stateMachine(new Count())
                .start();
        running.push(node);
        node.awaitReady(TIMEOUT); // An earlier copy of its directory would belong to no cluster.
        until(
                "the log has epochs",
                () -> !SessionGateway.of(node.clients()).epochs().isEmpty());
        return node;
    }

    private void serve(PaxosNode node) throws IOException {
        running.push(NettyClientEndpoint.on(LOOPBACK, port)
                .gateway(node.clients())
                .logReads(true)
                .start());
    }

    private void stopNode() throws Exception {
        while (!running.isEmpty()) {
            running.pop().close();
        }
        // A command on the old connection would end as unknown in a restored cluster.
        until("the end of the connection", () -> client.leader().isEmpty());
    }

    private static void write(PaxosNode node, int commands) {
        for (int i = 0; i < commands; i++) {
            node.submitAndWait(ONE, TIMEOUT);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}

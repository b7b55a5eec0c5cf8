// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.NodeClosedException;
import io.paxos.OtherLogException;
import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import io.paxos.transport.netty.client.Proxy;
import io.paxos.transport.netty.client.RemoteReadException;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Fetch;
import java.io.DataInput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reads the log of real nodes, over real sockets. The client reaches each node through a proxy. */
@Tag("slow")
@Timeout(60)
class RemoteLogTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String NOT_SERVED = "n1 does not serve its log; call logReads(true) on its endpoint";

    private final TestCluster<StateMachine> cluster =
            TestCluster.<StateMachine>builder(Stateless::new).build();
    private final Map<Integer, NettyClientEndpoint> endpoints = new TreeMap<>();
    private final Map<Integer, Integer> ports = new TreeMap<>();
    private final Map<Integer, Proxy> proxies = new TreeMap<>();
    private final List<PaxosClient> clients = new ArrayList<>();
    private int written;

    /** Has no state, but supports snapshots, so that nodes trim their logs. */
    private static final class Stateless implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    @AfterEach
    void close() throws IOException {
        clients.forEach(client -> client.close(Duration.ofMillis(1)));
        for (Proxy proxy : proxies.values()) {
            proxy.close();
        }
        endpoints.values().forEach(NettyClientEndpoint::close);
        cluster.close();
    }

    private void start(boolean... logReads) throws IOException {
        cluster.startAll();
        for (int number = 1; number <= 3; number++) {
            serve(number, logReads[number - 1]);
            proxies.put(number, new Proxy(ports.get(number)));
        }
    }

    private void serve(int number, boolean logReads) throws IOException {
        NettyClientEndpoint endpoint = NettyClientEndpoint.on("127.0.0.1", ports.getOrDefault(number, 0))
                .gateway(cluster.node(number).clients())
                .logReads(logReads)
                .bufferBytesMax(16 << 20)
                .start();
        endpoints.put(number, endpoint);
        ports.put(number, endpoint.localAddress().getPort());
    }

    private PaxosClient connect(Consumer<PaxosClientBuilder> settings) {
        PaxosClientBuilder builder = PaxosClient.builder().timeout(TIMEOUT).answerTimeout(Duration.ofMillis(400));
        proxies.values().forEach(proxy -> builder.address("127.0.0.1", proxy.port()));
        settings.accept(builder);
        clients.add(builder.connect());
        return clients.get(clients.size() - 1);
    }

    private LogReader reader() {
        return connect(builder -> {}).reader();
    }

    /** Appends numbered commands, and returns the end of the log. */
    private Position write(int count, int commandBytes) {
        List<byte[]> commands = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            commands.add(ByteBuffer.allocate(commandBytes).putInt(written++).array());
        }
        cluster.leader().submitAll(commands, TIMEOUT).forEach(CompletableFuture::join);
        return cluster.leader().reader().end().join();
    }

    private static List<Integer> numbersOf(LogPage page) {
        return page.entries().stream()
                .map(entry -> ByteBuffer.wrap(entry.command()).getInt())
                .toList();
    }

    private static <T extends Throwable> T failureOf(Class<T> type, CompletableFuture<?> future) {
        return assertInstanceOf(
                type, assertThrows(CompletionException.class, future::join).getCause());
    }

    /** Lets a node trim as far as its holds allow, and returns its first position. */
    private Position trim(int number) {
        PaxosNode node = cluster.node(number);
        for (int i = 0; i < 3; i++) {
            write(1, 4);
            node.reader().end().join();
            node.snapshot().join();
        }
        return node.reader().first().join();
    }

    @Test
    void smallFramesCarryEveryEntryOnceAndInOrder() throws Exception {
        start(true, true, true);
        write(300, 100);
        write(1, 50_000);
        Position end = write(300, 100);
        LogReader reader = connect(builder -> builder.frameBytesMax(4_096)).reader();
        assertEquals(Position.FIRST, reader.first().join());
        assertEquals(end, reader.end().join());

        List<Integer> numbers = new ArrayList<>();
        for (Position from = Position.FIRST; numbers.size() < written; ) {
            LogPage page = reader.readAndWait(from, TIMEOUT);
            numbers.addAll(numbersOf(page));
            from = page.next();
        }
        assertEquals(IntStream.range(0, written).boxed().toList(), numbers);
        assertEquals(List.of(), reader.readAndWait(end, Duration.ofMillis(20)).entries());
        failureOf(IllegalArgumentException.class, reader.read(new Position(1_000_000, 0), TIMEOUT));
    }

    @Test
    void waitingReadsMoveToTheNodeThatStillAnswers() throws Exception {
        start(true, true, true);
        LogReader reader = reader();
        Position end = write(1, 4);
        reader.first().join();
        List<CompletableFuture<LogPage>> pages = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            pages.add(reader.read(end, TIMEOUT));
        }
        reader.first().join(); // the nodes now have the fetches
        List<PaxosNode> followers = cluster.followers();
        endpoints
                .get(SessionGateway.of(followers.get(0).clients()).node().number())
                .close();
        proxies.get(SessionGateway.of(followers.get(1).clients()).node().number())
                .hold(true);

        write(1, 4);
        pages.forEach(page -> assertEquals(List.of(1), numbersOf(page.join())));
        reader.hold("billing", end).join();
    }

    @Test
    void silentNodeDelaysOnlyOneHold() throws Exception {
        start(true, true, true);
        LogReader reader =
                connect(builder -> builder.silenceTimeout(Duration.ofHours(1))).reader();
        reader.hold("billing", Position.FIRST).join();
        proxies.get(2).hold(true);
        // With a delay of one answerTimeout each, these calls would exceed the test's timeout.
        for (int i = 0; i < 200; i++) {
            reader.hold("billing", Position.FIRST).join();
        }
    }

    @Test
    void positionIsTrimmedOnlyIfNoNodeHasIt() throws Exception {
        start(true, true, true);
        write(1, 4);
        Position lowest = trim(1);
        assertTrue(lowest.slot() > 1 && trim(2).compareTo(lowest) > 0);
        LogReader reader = reader();
        assertEquals(0, numbersOf(reader.readAndWait(Position.FIRST, TIMEOUT)).get(0));
        assertEquals(Position.FIRST, reader.first().join());

        trim(3);
        List<NodeId> all = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
        String expected = new LogTrimmedException(Position.FIRST, lowest.slot(), all, List.of()).getMessage();
        assertEquals(
                expected,
                failureOf(LogTrimmedException.class, reader.read(Position.FIRST, TIMEOUT))
                        .getMessage());
        assertEquals(
                expected,
                failureOf(LogTrimmedException.class, reader.hold("late", Position.FIRST))
                        .getMessage());
        assertEquals(lowest, reader.first().join());
        assertTrue(trim(1).compareTo(lowest) > 0, "the failed hold retains nothing");
    }

    @Test
    void holdAndReleaseReachANodeThatConnectsLater() throws Exception {
        start(true, true, true);
        Position from = write(1, 4);
        Position firstOfTwo = trim(2);
        endpoints.get(3).close();
        LogReader reader = reader();
        reader.hold("billing", from).join();
        assertTrue(trim(1).compareTo(from) <= 0);
        assertEquals(firstOfTwo, trim(2), "a node that has trimmed the position holds from its first one");

        reconnectThree(reader);
        assertTrue(trim(3).compareTo(from) <= 0);

        endpoints.get(3).close();
        reader.release("billing").join();
        reconnectThree(reader);
        for (int number = 1; number <= 3; number++) {
            assertTrue(trim(number).compareTo(firstOfTwo) > 0);
        }
    }

    @Test
    void failedReleaseIsRepeatedInsteadOfTheHold() throws Exception {
        start(true, false, false);
        Position from = write(1, 4);
        LogReader reader =
                connect(builder -> builder.timeout(Duration.ofMillis(500))).reader();
        awaitSuccess(() -> reader.hold("billing", from));
        endpoints.get(1).close();
        failureOf(PaxosException.class, reader.release("billing"));

        serve(1, true);
        awaitSuccess(reader::end); // only n1 can answer, and it gets the release first
        assertTrue(trim(1).compareTo(from) > 0);
    }

    private void awaitSuccess(Supplier<CompletableFuture<?>> call) {
        cluster.await(
                "a call to succeed",
                () -> call.get().handle((result, thrown) -> thrown == null).join());
    }

    /** Returns once the client has sent its holds to n3 again. */
    private void reconnectThree(LogReader reader) throws IOException {
        serve(3, true);
        cluster.await("the client to connect", () -> endpoints.get(3).connections() > 0);
        endpoints.get(1).close();
        endpoints.get(2).close();
        reader.end().join(); // only n3 can answer, and it gets the holds first
        serve(1, true);
        serve(2, true);
    }

    /** Reads until a failure allows no retry. */
    private static Throwable lastingFailureOf(LogReader reader, Position from) {
        while (true) {
            Throwable failure = reader.read(from, Duration.ofMillis(100))
                    .handle((page, thrown) -> thrown)
                    .join();
            if (failure != null && !LogReader.canRetry(failure)) {
                return Futures.causeOf(failure);
            }
        }
    }

    @Test
    void readerGetsEachEntryOnceWhileNodesRestart() throws Exception {
        start(true, true, true);
        LogReader reader = connect(builder -> builder.frameBytesMax(4_096)).reader();
        Position next = Position.FIRST;
        int expected = 0;
        for (int number = 1; number <= 3; number++) {
            write(200, 1_000);
            endpoints.get(number).close();
            cluster.restart(cluster.node(number)).awaitReady(TIMEOUT);
            serve(number, true);
            while (expected < written) {
                try {
                    LogPage page = reader.readAndWait(next, Duration.ofSeconds(1));
                    for (Entry entry : page.entries()) {
                        assertEquals(
                                expected++, ByteBuffer.wrap(entry.command()).getInt());
                    }
                    next = page.next();
                } catch (PaxosException failed) {
                    assertTrue(LogReader.canRetry(failed), failed::toString);
                }
            }
        }
    }

    @Test
    void readerAndItsHoldsDoNotFollowTheClientToAnotherCluster() throws Exception {
        start(true, true, true);
        Position end = write(1, 4);
        LogReader reader = reader();
        FoundingId id = reader.logId().join();
        reader.hold("billing", Position.FIRST).join();
        endpoints.values().forEach(NettyClientEndpoint::close);

        try (var other = TestCluster.<StateMachine>builder(Stateless::new).build()) {
            other.startAll();
            for (int i = 0; i < 10; i++) {
                other.leader().submitAndWait(new byte[4], TIMEOUT);
            }
            PaxosNode node = other.leader();
            endpoints.put(
                    1,
                    NettyClientEndpoint.on("127.0.0.1", ports.get(1))
                            .gateway(node.clients())
                            .logReads(true)
                            .start());
            String expected = new OtherLogException(id, node.reader().logId().join()).getMessage();
            assertEquals(
                    expected,
                    assertInstanceOf(OtherLogException.class, lastingFailureOf(reader, end))
                            .getMessage());
            for (CompletableFuture<?> call : List.of(
                    reader.first(),
                    reader.end(),
                    reader.logId(),
                    reader.hold("billing", end),
                    reader().requireLog(id))) {
                assertEquals(expected, failureOf(OtherLogException.class, call).getMessage());
            }
            assertEquals(
                    node.reader().logId().join(),
                    clients.get(0).reader().logId().join());
            assertEquals(
                    expected, failureOf(OtherLogException.class, reader.first()).getMessage());
            node.reader().hold("marker", Position.FIRST).join();
            other.await(
                    "only the marker",
                    () -> DetailedStatus.of(node.status()).holds().equals(List.of("marker")));
        }
    }

    @Test
    void aListOfAddressesNeedsNoNames() throws Exception {
        start(true, true, true);
        String list = "127.0.0.1:" + ports.get(1) + ",127.0.0.1:" + ports.get(2);
        try (PaxosClient client = PaxosClient.builder().addresses(list).connect()) {
            assertEquals(Position.FIRST, client.reader().first().join());
        }
    }

    @Test
    void membersThatAreDownOrNotListedAreNamed() throws Exception {
        start(true, true, true);
        trim(1);
        Position first = trim(2);
        assertEquals(List.of(), reader().hold("billing", first).join().missed());

        endpoints.get(3).close();
        List<NodeId> third = List.of(new NodeId(3));
        LogReader down = reader();
        proxies.remove(3).close();
        for (LogReader reader : List.of(down, reader())) {
            assertEquals(third, reader.hold("billing", first).join().missed());
            assertEquals(third, reader.release("billing").join().missed());
            for (var call : List.of(reader.read(Position.FIRST, TIMEOUT), reader.hold("late", Position.FIRST))) {
                LogTrimmedException trimmed = failureOf(LogTrimmedException.class, call);
                assertEquals(third, trimmed.uncheckedMembers());
                assertTrue(trimmed.getMessage().contains("Not reached: n3, which may still have it"));
            }
        }
    }

    @Test
    void positionsBeyondTheEndAreRefused() throws Exception {
        start(true, true, true);
        Position end = write(1, 4);
        LogReader reader = reader();
        reader.readAndWait(end, Duration.ofMillis(50));
        for (Position beyond : List.of(new Position(end.slot(), 5), new Position(end.slot() + 1_000, 0))) {
            failureOf(IllegalArgumentException.class, reader.read(beyond, TIMEOUT));
            failureOf(IllegalArgumentException.class, reader.hold("billing", beyond));
        }
    }

    @Test
    void waitingReadsDoNotDelayOtherReads() throws Exception {
        start(true, false, false);
        Position end = write(1, 4);
        LogReader reader =
                connect(builder -> builder.timeout(Duration.ofSeconds(5))).reader();
        List<CompletableFuture<LogPage>> waiting = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            waiting.add(reader.read(end, Duration.ofDays(1)));
        }
        assertEquals(List.of(0), numbersOf(reader.readAndWait(Position.FIRST, Duration.ZERO)));
        assertEquals(List.of(), numbersOf(reader.readAndWait(end, Duration.ofMillis(50))));
        write(1, 4);
        waiting.forEach(page -> assertEquals(List.of(1), numbersOf(page.join())));
    }

    @Test
    void readsThatTheCallerHasTimedOutFreeTheirCapacity() throws Exception {
        start(true, true, true);
        Position end = write(1, 4);
        LogReader reader = connect(builder -> builder.inFlightReadsMax(1)).reader();
        assertTrue(reader.read(end, Duration.ofDays(1)).completeExceptionally(new TimeoutException()));
        cluster.await(
                "a free read",
                () -> reader.first().handle((first, thrown) -> thrown == null).join());
    }

    @Test
    void nodesThatDoNotServeTheirLogAreSkipped() throws Exception {
        start(false, true, false);
        write(1, 4);
        LogReader reader = reader();
        assertEquals(List.of(0), numbersOf(reader.readAndWait(Position.FIRST, TIMEOUT)));
        reader.hold("billing", Position.FIRST).join();
    }

    @Test
    void callsFailAtOnceIfNoNodeServesItsLog() throws Exception {
        start(false, false, false);
        LogReader reader =
                connect(builder -> builder.timeout(Duration.ofDays(1))).reader();
        for (CompletableFuture<?> call : List.of(
                reader.read(Position.FIRST, TIMEOUT), reader.first(), reader.end(), reader.release("billing"))) {
            RemoteReadException failure = failureOf(RemoteReadException.class, call);
            assertEquals(NOT_SERVED, failure.getMessage());
            assertFalse(failure.isTransient());
        }
    }

    @Test
    void closedClientFailsWaitingAndLaterCalls() throws Exception {
        start(true, true, true);
        PaxosClient client = connect(builder -> {});
        CompletableFuture<LogPage> waiting = client.reader().read(Position.FIRST, Duration.ofDays(1));
        client.close();
        failureOf(NodeClosedException.class, waiting);
        failureOf(NodeClosedException.class, client.reader().hold("billing", Position.FIRST));
    }

    @Test
    void readersThatNeverReadTheirSocketsBlockNeitherWritersNorReaders() throws Exception {
        start(true, false, false);
        write(4, 500_000);
        NettyClientEndpoint endpoint = endpoints.get(1);
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 10; i++) {
                stalled.add(fetchWithoutReading(endpoint.localAddress()));
            }
            cluster.await("a stalled reader to be closed", () -> {
                assertTrue(endpoint.bufferBytes() < endpoint.bufferBytesMax());
                return endpoint.clientsClosedForMemory() > 0;
            });
            PaxosClient client = PaxosClient.builder()
                    .address("127.0.0.1", ports.get(1))
                    .timeout(TIMEOUT)
                    .connect();
            clients.add(client);
            assertInstanceOf(Outcome.Done.class, client.executeAndWait(new byte[500_000], TIMEOUT));
            assertEquals(
                    0,
                    numbersOf(client.reader().readAndWait(Position.FIRST, TIMEOUT))
                            .get(0));
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
        cluster.await("the pages to be released", () -> endpoint.bufferBytes() < 1 << 20);
    }

    private static Socket fetchWithoutReading(InetSocketAddress address) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4_096);
        socket.connect(address);
        socket.getOutputStream().write(ClientCodec.encode(new ClientMessage.Hello(5, 5, 4 << 20, "", "stalled")));
        for (int id = 0; id < Fetch.OPEN_MAX; id++) {
            socket.getOutputStream().write(ClientCodec.encode(new Fetch(id, Position.FIRST, 0)));
        }
        return socket;
    }
}

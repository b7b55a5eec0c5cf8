// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.cost;

import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.paxos.NodeStartException;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.SumStore;
import io.paxos.internal.base.PieceLender;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.CountedMemory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.internal.member.Fixtures;
import io.paxos.transport.netty.internal.tls.DevelopmentCa;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transfers snapshots over real sockets. Each test ends with all direct memory released. */
@Timeout(120)
class BorrowedPiecesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MEBIBYTES = 2;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final List<SnapshotPiece> sent = new CopyOnWriteArrayList<>();
    private volatile Predicate<SnapshotPiece> drops = piece -> false;

    @TempDir
    Path directory;

    @AfterEach
    void allMemoryIsReleased() {
        until("no direct memory is in use", () -> allocator.metric().usedDirectMemory() == 0);
    }

    /** @param declares whether the wrapper declares that it keeps no frame */
    private Transport wrap(NettyTransportBuilder builder, boolean declares) {
        Transport netty = builder.allocator(allocator).build();
        InvocationHandler calls = (proxy, method, arguments) -> {
            if (method.getName().equals("send")
                    && ((MessageFrame) arguments[1]).message() instanceof SnapshotPiece piece) {
                sent.add(piece);
                if (drops.test(piece)) {
                    return null;
                }
            }
            boolean isOfLender = method.getDeclaringClass() == PieceLender.class;
            return method.invoke(
                    isOfLender ? TransportExtensions.lenderOf(netty).orElseThrow() : netty, arguments);
        };
        Class<?>[] types =
                declares ? new Class<?>[] {Transport.class, PieceLender.class} : new Class<?>[] {Transport.class};
        return (Transport) Proxy.newProxyInstance(getClass().getClassLoader(), types, calls);
    }

    private SnapshotSender newSender() throws IOException {
        return new SnapshotSender(directory, MEBIBYTES, 1, (node, builder) -> wrap(builder, true));
    }

    private void assertSnapshotWasBorrowed() {
        long bytes = sent.stream()
                .filter(piece -> piece.piece().memory() != null)
                .mapToLong(piece -> piece.piece().length())
                .sum();
        assertTrue(bytes >= MEBIBYTES << 20, () -> bytes + " bytes were borrowed in " + sent);
    }

    @Test
    void borrowedPiecesPassTls() throws IOException {
        DevelopmentCa ca = DevelopmentCa.create();
        SnapshotSender.Transports withTls = (node, builder) ->
                wrap(builder.tls(ca.issue(directory.resolve("tls-" + node), SnapshotSender.CLUSTER, node)), true);
        try (var sender = new SnapshotSender(directory, MEBIBYTES, 1, withTls)) {
            sender.transfer(() -> {});
        }
        assertSnapshotWasBorrowed();
    }

    @Test
    void anUnknownWrapperMayKeepItsPieces() throws IOException {
        try (var sender = new SnapshotSender(directory, MEBIBYTES, 1, (node, builder) -> wrap(builder, false))) {
            sender.transfer(() -> {});
        }
        assertFalse(sent.isEmpty());
        for (SnapshotPiece piece : sent) {
            assertNull(piece.piece().memory());
            assertEquals(Value.of(piece.piece().bytes()), piece.piece());
        }
    }

    @Test
    void piecesAfterALostOneWaitForItsRepetition() throws IOException {
        var hasDropped = new AtomicBoolean();
        drops = piece -> piece.offset() > 1 << 19 && !hasDropped.getAndSet(true);
        try (SnapshotSender sender = newSender()) {
            sender.transfer(() -> {});
        }
        assertTrue(hasDropped.get());
        assertSnapshotWasBorrowed();
    }

    @Test
    void bothNodesStopDuringATransfer() throws IOException {
        drops = piece -> piece.offset() + piece.piece().length() == piece.id().bytes();
        try (SnapshotSender sender = newSender()) {
            PaxosNode learner = sender.startLearner(new SnapshotSender.Padding());
            try (learner) {
                until("pieces are in flight", () -> sent.size() > 3);
            }
        }
    }

    @Test
    void theReceiverRefusesAFileThatIsDamagedOnTheSender() throws Exception {
        Class<?> worker = Class.forName("io.paxos.internal.node.runtime.SnapshotWorker");
        var warnings = Fixtures.listenTo(worker);
        try (SnapshotSender sender = newSender()) {
            byte[] bytes = Files.readAllBytes(newestSnapshot());
            bytes[bytes.length / 2] ^= 1;
            Files.write(newestSnapshot(), bytes, StandardOpenOption.WRITE);
            try (PaxosNode learner = sender.startLearner(new SnapshotSender.Padding())) {
                until(
                        "the receiver reports it",
                        () -> Fixtures.lines(warnings).toString().contains("match its checksum"));
                assertEquals(0, learner.status().applied());
            }
        } finally {
            Fixtures.stopListening(worker, warnings);
        }
    }

    @Test
    void aFileThatEndsEarlyIsAnsweredLikeAMissingOne() throws IOException {
        try (SnapshotSender sender = newSender()) {
            byte[] bytes = Files.readAllBytes(newestSnapshot());
            Files.write(newestSnapshot(), Arrays.copyOf(bytes, bytes.length / 4));
            try (PaxosNode learner = sender.startLearner(new SnapshotSender.Padding())) {
                until(
                        "a read fails",
                        () -> sent.stream().anyMatch(piece -> piece.id().isNone()));
                assertEquals(0, learner.status().applied());
            }
        }
    }

    @Test
    void aFailedStartReleasesThePiecesThatHaveArrived() {
        var memory = new CountedMemory(100);
        var piece = new SnapshotPiece(1, new SnapshotId(9, 1_000, 5), 0, Value.borrow(memory));
        Transport netty = wrap(NettyTransport.builder().peers("n1=127.0.0.1:1,n2=127.0.0.1:2"), true);
        InvocationHandler calls = (proxy, method, arguments) -> {
            if (method.getName().equals("start")) {
                ((Transport.Receiver) arguments[1])
                        .receive(new MessageFrame(FoundingId.NONE, 0, Fixtures.member(2), 1, piece));
                memory.release();
                throw new IOException("planted");
            }
            boolean isOfLender = method.getDeclaringClass() == PieceLender.class;
            return method.invoke(
                    isOfLender ? TransportExtensions.lenderOf(netty).orElseThrow() : netty, arguments);
        };
        var failing = (Transport) Proxy.newProxyInstance(
                getClass().getClassLoader(), netty.getClass().getInterfaces(), calls);

        assertThrows(NodeStartException.class, () -> startNode("n1", failing, new SnapshotSender.Padding()));

        until("the piece is released", () -> memory.references() == 0);
    }

    private Path newestSnapshot() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(SnapshotSender.VOTER.toString()))) {
            return files.filter(file -> file.toString().endsWith(".snap"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    /** Adds files to its checkpoints. Their bounds differ from those of the chunks and the pieces. */
    private static final class PaddedStore extends SumStore {
        private static final List<Integer> FILE_BYTES = List.of(0, 1, 70_001, MEBIBYTES << 20);
        private volatile Path opened;

        private static byte[] contentOf(int length) {
            byte[] bytes = new byte[length];
            new SplittableRandom(length).nextBytes(bytes);
            return bytes;
        }

        @Override
        public synchronized void open(Path store) throws IOException {
            opened = store;
            super.open(store);
        }

        @Override
        public synchronized void checkpoint(Path emptyDirectory) throws IOException {
            super.checkpoint(emptyDirectory);
            for (int length : FILE_BYTES) {
                Files.write(emptyDirectory.resolve("padding-" + length), contentOf(length));
            }
        }
    }

    @Test
    void theCheckpointOfAStoreArrivesInBorrowedPieces() throws IOException {
        String peers = "n1=127.0.0.1:" + Ports.free() + ",n2=127.0.0.1:" + Ports.free();
        var copy = new PaddedStore();
        try (PaxosNode voter = startNode("n1", peers, new PaddedStore())) {
            voter.awaitReady(TIMEOUT);
            until("the log is trimmed", () -> {
                voter.submitAndWait(new byte[1], TIMEOUT);
                return DetailedStatus.of(voter.status()).floor() > 0;
            });
            long sum = SumStore.sumOf(voter.submitAndWait(new byte[1], TIMEOUT));
            PaxosNode learner = startNode("n2", peers, copy);
            try (learner) {
                // The node first opens the received store under a temporary name.
                until("the learner has the state", () -> copy.sum() == sum && copy.opened.endsWith("current"));
                for (int length : PaddedStore.FILE_BYTES) {
                    assertArrayEquals(
                            PaddedStore.contentOf(length),
                            Files.readAllBytes(copy.opened.resolve("padding-" + length)));
                }
            }
        }
        assertSnapshotWasBorrowed();
    }

    private PaxosNode startNode(String name, String peers, StateMachine machine) {
        return startNode(name, wrap(NettyTransport.builder().peers(peers), true), machine);
    }

    private PaxosNode startNode(String name, Transport transport, StateMachine machine) {
        return PaxosNode.builder()
                .cluster(SnapshotSender.CLUSTER)
                .node(name)
                .voters(SnapshotSender.VOTER)
                .learners(List.of(new NodeId(2)))
                .directory(directory.resolve(name))
                .formatIfEmpty(true)
                .transport(transport)
                .stateMachine(machine)
                .snapshotEverySlots(4)
                .logRetainedBytes(0)
                .start();
    }

    @Test
    void aGroupMovesToAnotherHostInBorrowedPieces() throws Exception {
        String peers = "n1=127.0.0.1:" + Ports.free() + ",n2=127.0.0.1:" + Ports.free();
        try (var first = startHost("n1", peers);
                var second = startHost("n2", peers)) {
            first.awaitReady(TIMEOUT);
            assertTrue(second.awaitSettled(TIMEOUT));
            var source = first.group(1).isPresent() ? first : second;
            var target = first.group(1).isPresent() ? second : first;
            PaxosNode replica = source.group(1).orElseThrow().node();
            while (DetailedStatus.of(replica.status()).floor() == 0) {
                replica.submitAndWait(new byte[1], TIMEOUT);
                replica.snapshot().join();
            }
            source.moveGroup(1, List.of(target.node()), TIMEOUT).join();
            long floor = DetailedStatus.of(replica.status()).floor();
            until(
                    "the target has the state",
                    () -> target.group(1)
                            .filter(group -> group.node().status().applied() > floor)
                            .isPresent());
        }
        assertSnapshotWasBorrowed();
    }

    private PaxosHost<SnapshotSender.Padding> startHost(String name, String peers) {
        return PaxosHost.builder(group -> {
                    var state = new SnapshotSender.Padding();
                    state.blocks = (MEBIBYTES << 20) / SnapshotSender.BLOCK_BYTES;
                    return state;
                })
                .cluster(SnapshotSender.CLUSTER)
                .node(name)
                .hosts("n1", "n2")
                .groups(1)
                .replicas(1)
                .directory(directory.resolve(name))
                .formatIfEmpty(true)
                .transport(wrap(NettyTransport.builder().peers(peers), true))
                .start();
    }
}

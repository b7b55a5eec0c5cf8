// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.transport.Transport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests leased reads on a follower, with real nodes. The lease is long, so that a slow machine does not end it. */
@Tag("slow")
@Timeout(120)
class LocalReadsTest {

    /** Counts commands by their text, which is their key. A key that begins with "timed" could expire. */
    private static final class Counts implements KeyedStateMachine {
        private final Map<String, Integer> counts = new HashMap<>();

        @Override
        public byte[] apply(Entry entry) {
            counts.merge(new String(entry.command(), UTF_8), 1, Integer::sum);
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] query) {
            return new byte[] {counts.getOrDefault(new String(query, UTF_8), 0).byteValue()};
        }

        @Override
        public List<byte[]> keys(byte[] command) {
            return command.length == 0 ? List.of() : List.of(command);
        }

        @Override
        public boolean dependsOnlyOnKeys(byte[] query) {
            return !new String(query, UTF_8).startsWith("timed");
        }

        @Override
        public void retain(HashSlotRange range) {
            throw new UnsupportedOperationException();
        }
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final AtomicInteger requests = new AtomicInteger();
    private final Set<NodeId> voters = ConcurrentHashMap.newKeySet();
    private volatile boolean losesVotes;

    private final TestCluster<Counts> cluster = TestCluster.builder(Counts::new)
            .voters(3)
            .configure(node -> node.leasedReads(1_000)
                    .localReaders("n1", "n2", "n3")
                    .electionTimeout(Duration.ofMillis(1_500), Duration.ofMillis(1_800)))
            .build();

    private PaxosNode leader;
    private PaxosNode reader;

    @BeforeEach
    void start() {
        for (int number = 1; number <= 3; number++) {
            Transport filtered = filter(cluster.network().transport(new NodeId(number)));
            cluster.start(number, node -> node.transport(filtered));
        }
        leader = cluster.leader();
        reader = cluster.followers().get(0);
        cluster.nodes().forEach(node -> node.submitAndWait(bytes("opens the session"), TIMEOUT));
        cluster.awaitEqualState(machine -> Map.copyOf(machine.counts));
        cluster.await("the reader has a lease", Internals.runtimeOf(reader)::hasReaderLease);
    }

    private Transport filter(Transport real) {
        return (Transport) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("send") && arguments[1] instanceof MessageFrame frame) {
                        requests.addAndGet(frame.message() instanceof Message.ReadPointRequest ? 1 : 0);
                        if (losesVotes && frame.message() instanceof Message.Accepted) {
                            voters.add(frame.sender().node());
                            return null;
                        }
                    }
                    return method.invoke(real, arguments);
                });
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private CompletableFuture<Integer> count(String key) {
        return reader.query(ReadLevel.LEASED, bytes(key)).thenApply(result -> (int) result.value()[0]);
    }

    /** Submits a command that reaches both followers, but is not chosen. */
    private void leaveInFlight(String key) {
        losesVotes = true;
        var _ = leader.submit(bytes(key));
        cluster.await("the reader has the proposal", () -> voters.contains(reader.node()));
    }

    @Test
    void aFollowerSeesEachAcknowledgedWriteWithoutAskingTheLeader() {
        requests.set(0);
        for (int i = 1; i <= 50; i++) {
            leader.submitAndWait(bytes("a"), TIMEOUT);
            assertEquals(i, count("a").join());
        }
        assertTrue(requests.get() < 25, requests + " requests"); // A long pause of the machine ends the lease.
    }

    @Test
    void aReadWaitsOnlyForTheProposalsThatCanChangeItsAnswer() {
        leaveInFlight("a");
        var sameKey = count("a");
        var timed = count("timed");
        var undeclared = reader.read(ReadLevel.LEASED, () -> 0);
        var declared = reader.read(ReadLevel.LEASED, () -> {
            RunningServers.of(reader).dependOnlyOn(() -> List.of(bytes("b")));
            return 7;
        });
        var partlyDeclared = reader.read(ReadLevel.LEASED, () -> {
            RunningServers.of(reader).dependOnlyOn(List::of);
            RunningServers.of(reader).dependOnlyOn(() -> List.of(bytes("b")));
            return 0;
        });

        assertEquals(7, declared.join().value());
        assertEquals(0, count("b").join());
        assertEquals(0, count("b").join()); // The earlier reads have run by now.
        assertFalse(CompletableFuture.anyOf(sameKey, timed, undeclared, partlyDeclared)
                .isDone());
        losesVotes = false;
        assertEquals(1, sameKey.join());
        CompletableFuture.allOf(timed, undeclared, partlyDeclared).join();
    }

    @Test
    void aReadOfAProposalThatIsNeverChosenEndsAsALinearizableOne() {
        leaveInFlight("");
        requests.set(0);

        assertEquals(0, count("b").join());
        assertTrue(requests.get() > 0);
    }

    @Test
    void localReadersNeedLeases() {
        var refused = assertThrows(
                IllegalArgumentException.class,
                () -> Internals.check(PaxosNode.builder()
                        .cluster("c")
                        .node("n1")
                        .voters("n1")
                        .directory(cluster.directory(1))
                        .transport(cluster.network().transport(new NodeId(1)))
                        .stateMachine(new Counts())
                        .localReaders("n1")));
        assertTrue(refused.getMessage().startsWith("localReaders: they need leases"), refused.getMessage());
    }
}

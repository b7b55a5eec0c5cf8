// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.FailedCommand.Policy;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import java.io.DataInput;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The text of an application's exception reaches the log and its own caller, but no other caller and no health. */
@Tag("slow")
class ConfidentialFailuresTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String CARD = "4111-1111";
    private static final String TEXT = CARD + "\nFORGED \u001b[2J";

    private final Logger library = (Logger) LoggerFactory.getLogger("io.paxos");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Level level = library.getLevel();

    /** The names of the methods that throw. */
    private final Set<String> throwing = ConcurrentHashMap.newKeySet();

    private final class Till implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            if (new String(entry.command(), UTF_8).equals("bad")) {
                throw new NumberFormatException(TEXT);
            }
            return entry.command();
        }

        @Override
        public byte[] query(byte[] query) {
            if (throwing.contains("query")) {
                throw new AssertionError(TEXT);
            }
            return query;
        }

        @Override
        public Snapshot snapshot() {
            return out -> {
                if (throwing.contains("snapshot")) {
                    throw new IOException(TEXT);
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            if (throwing.contains("restore")) {
                throw new IOException(TEXT);
            }
        }
    }

    @BeforeEach
    void recordLog() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        library.addAppender(log);
        library.setLevel(Level.WARN);
    }

    @AfterEach
    void logHasTheTextButNoForgedLine() {
        library.detachAppender(log);
        library.setLevel(level);
        String text = logText();
        assertTrue(text.contains(CARD + " FORGED ?[2J"), text);
        assertFalse(text.contains("\nFORGED") || text.contains("\u001b"), text);
    }

    private String logText() {
        return log.list.stream()
                .map(line -> line.getFormattedMessage() + "\n" + ThrowableProxyUtil.asString(line.getThrowableProxy()))
                .collect(Collectors.joining("\n"));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static Throwable failureOf(CompletableFuture<?> future) {
        return assertThrows(ExecutionException.class, () -> future.get(60, TimeUnit.SECONDS))
                .getCause();
    }

    private static void assertOpen(Object shown) {
        StringWriter text = new StringWriter();
        if (shown instanceof Throwable thrown) {
            thrown.printStackTrace(new PrintWriter(text));
        } else {
            text.append(shown.toString());
        }
        assertFalse(text.toString().contains(CARD), text::toString);
    }

    /** Checks all that other callers get from a stopped node. The owner still gets the exception. */
    private void assertStopsWith(TestCluster<?> cluster, PaxosNode node, String part) throws InterruptedException {
        cluster.await("the node stops", () -> !node.health().isLive());
        NodeEnd end = node.awaitEnd();
        assertTrue(end.reason().contains(part), end.reason());
        assertTrue(end.cause().orElseThrow().getMessage().contains(CARD));
        assertOpen(end.reason());
        assertOpen(node.health().reasons());
        assertOpen(node.status());
        assertOpen(assertInstanceOf(NodeFailedException.class, failureOf(node.submit(bytes("other")))));
        assertOpen(node.execute(bytes("other"), TIMEOUT).join());
        assertOpen(failureOf(node.query(ReadLevel.LINEARIZABLE, bytes("other"), TIMEOUT)));
        assertOpen(assertThrows(NodeFailedException.class, () -> node.awaitReady(TIMEOUT)));
        awaitLog(cluster);
    }

    private void awaitLog(TestCluster<?> cluster) {
        cluster.await("the log has the text", () -> logText().contains(CARD));
    }

    @Test
    void onlyTheCallerOfAFailedCommandGetsItsText() throws InterruptedException {
        try (var cluster = TestCluster.builder(Till::new)
                .voters(1)
                .configure(node -> node.onFailedCommand(Policy.STOP))
                .start()) {
            PaxosNode node = cluster.node(1);
            var results = node.submitAll(List.of(bytes("bad"), bytes("next")), TIMEOUT);

            Throwable own = failureOf(results.get(0));
            assertTrue(own.getMessage().contains("NumberFormatException: " + CARD + " FORGED"), own.getMessage());
            assertEquals(TEXT, own.getCause().getMessage());
            assertOpen(failureOf(results.get(1)));
            assertStopsWith(cluster, node, "is not applied: java.lang.NumberFormatException. ");
        }
    }

    @Test
    void waitingNodeShowsTheTextOnlyWithTheCommand() {
        try (var cluster = TestCluster.builder(Till::new)
                .voters(1)
                .configure(node -> node.onFailedCommand(Policy.WAIT))
                .start()) {
            PaxosNode node = cluster.node(1);
            var _ = node.submit(bytes("bad"));
            cluster.await("the node waits", () -> node.failedCommand().isPresent());

            assertTrue(node.failedCommand().orElseThrow().exception().contains(CARD));
            assertOpen(node.health().reasons());
            assertOpen(failureOf(node.submit(bytes("other"), Duration.ofMillis(200))));
            awaitLog(cluster);
        }
    }

    @Test
    void errorOfAQueryStaysWithTheOwner() throws InterruptedException {
        try (var cluster = TestCluster.of(1, Till::new)) {
            throwing.add("query");
            var _ = cluster.node(1).read(ReadLevel.LINEARIZABLE, () -> new Till().query(bytes("q")));

            assertStopsWith(cluster, cluster.node(1), "java.lang.AssertionError");
        }
    }

    @Test
    void errorOfAListenerStaysWithTheOwner() throws InterruptedException {
        NodeListener listener = new NodeListener() {
            @Override
            public void ready() {
                throw new AssertionError(TEXT);
            }
        };
        try (var cluster = TestCluster.builder(Till::new).voters(1).build()) {
            PaxosNode node = cluster.start(1, builder -> builder.listener(listener));

            assertStopsWith(cluster, node, "NodeListener.ready: java.lang.AssertionError");
        }
    }

    @Test
    void failureOfAStoreStaysWithTheOwner() throws InterruptedException {
        try (var cluster = TestCluster.of(1, () -> new SumStore() {
            @Override
            public synchronized void commit(Map<Long, byte[]> metadata) throws IOException {
                if (throwing.contains("commit")) {
                    throw new IOException(TEXT);
                }
                super.commit(metadata);
            }
        })) {
            throwing.add("commit");
            var _ = cluster.node(1).submit(bytes("a"));

            assertStopsWith(cluster, cluster.node(1), ": the store threw java.io.IOException; repair the disk");
        }
    }

    @Test
    void failedSnapshotIsOnlyAClassInTheHealth() {
        try (var cluster = TestCluster.of(1, Till::new)) {
            PaxosNode node = cluster.node(1);
            node.submit(bytes("a")).join();
            throwing.add("snapshot");
            failureOf(node.snapshot());

            cluster.await(
                    "the health reports it", () -> !node.health().reasons().isEmpty());
            assertOpen(node.health().reasons());
            awaitLog(cluster);
        }
    }

    @Test
    void failedRestoreOfAReceivedSnapshotStaysWithTheOwner() throws InterruptedException {
        try (var cluster = TestCluster.builder(Till::new)
                .configure(node -> node.logRetainedBytes(0).snapshotEverySlots(10))
                .start()) {
            PaxosNode leader = cluster.leader();
            for (int i = 0; i < 50; i++) {
                leader.submit(bytes("a")).join();
            }
            cluster.nodes().forEach(node -> node.snapshot().join());
            throwing.add("restore");

            PaxosNode joiner = cluster.start(4);
            var _ = leader.changeMembership(
                    MembershipChange.from(leader.status().membership()).addLearner(joiner.node()), TIMEOUT);

            assertStopsWith(cluster, joiner, "the state machine's restore threw java.io.IOException");
        }
    }

    private void assertGroupFailsWith(TestHostCluster<?> cluster, PaxosHost<?> host, String part) {
        cluster.await("the group fails", () -> host.failedGroups().toString().contains(part));
        assertOpen(host.failedGroups());
        assertOpen(host.health().reasons());
        assertOpen(host.layout());
        assertOpen(failureOf(host.log(1).submit(bytes("other"), Duration.ofMillis(500))));
        assertOpen(failureOf(host.log(1).query(ReadLevel.LINEARIZABLE, bytes("other"), Duration.ofMillis(500))));
        cluster.await("the log has the text", () -> logText().contains(CARD));
    }

    @Test
    void failedCommandOfAGroupIsOnlyAClassOnItsHost() {
        try (var cluster = TestHostCluster.builder(group -> new Till())
                .hosts(1)
                .groups(1)
                .configure(host -> host.replicas(1).eachReplica(replica -> replica.onFailedCommand(Policy.STOP)))
                .start()) {
            var _ = cluster.host(1).log(1).submit(bytes("bad"));

            assertGroupFailsWith(cluster, cluster.host(1), "java.lang.NumberFormatException");
        }
    }

    @Test
    void failedStartOfAReplicaIsOnlyAClassOnItsHost() {
        try (var cluster =
                TestHostCluster.builder(group -> new Till()).hosts(1).groups(1).start()) {
            cluster.host(1).log(1).submit(bytes("a")).join();
            cluster.host(1).snapshot().values().forEach(CompletableFuture::join);
            cluster.stop(cluster.host(1));
            throwing.add("restore");

            PaxosHost<?> host = cluster.start(1);
            assertGroupFailsWith(cluster, host, "the state machine's restore threw java.io.IOException");
            cluster.stop(host);

            host = cluster.start(
                    1,
                    group -> {
                        throw new IllegalStateException(TEXT);
                    },
                    builder -> {});
            assertGroupFailsWith(
                    cluster, host, "the factory of the state machine threw java.lang.IllegalStateException");
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.LogPage;
import io.paxos.OtherLogException;
import io.paxos.PaxosNode;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transport.InProcessNetwork;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The consumer has stored a, b and c from the volume {@code data}. The volume {@code snapshot} has only a. */
@Timeout(60)
class RewoundLogTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final MemoryPages pages = new MemoryPages();

    @TempDir
    private Path root;

    @BeforeEach
    void consumeBeyondASnapshot() throws IOException {
        try (PaxosNode node = start("data")) {
            write(node, "a");
            consume(node);
        }
        Path data = root.resolve("data");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, root.resolve("snapshot").resolve(data.relativize(file)));
            }
        }
        try (PaxosNode node = start("data")) {
            write(node, "b", "c");
            consume(node);
        }
    }

    @Test
    void aConsumerStopsAtAShorterLogAndAfterItHasGrownAndContinuesWithTheVolume() throws IOException {
        try (PaxosNode node = start("snapshot")) {
            assertStops(node);
            write(node, "u", "v", "w", "x", "y", "z");
            trim(node);
            assertStops(node);
        }
        try (PaxosNode node = start("data")) {
            write(node, "d");
            consume(node);
        }
        assertEquals(List.of("a", "b", "c", "d"), pages.texts(0));
    }

    @Test
    void aPositionOfTheCurrentLogAcceptsTheLoss() throws IOException {
        try (PaxosNode node = start("snapshot")) {
            pages.setPosition(
                    0,
                    new ConsumerPosition(
                            node.reader().logId().join(), node.reader().end().join()));
            write(node, "x");
            consume(node);
        }
        assertEquals(List.of("a", "b", "c", "x"), pages.texts(0));
    }

    @Test
    void aHandMadePositionAfterAWholeSlotIsNoChecksum() throws IOException {
        try (PaxosNode node = start("data")) {
            write(node, "x".repeat(300).split(""));
            Position skipped = new Position(node.reader().end().join().slot() - 1, Integer.MAX_VALUE);
            pages.setPosition(0, new ConsumerPosition(node.reader().logId().join(), skipped));
            write(node, "d");
            consume(node);
        }
        assertEquals(List.of("a", "b", "c", "d"), pages.texts(0));
    }

    @Test
    void aLogThatBeginsRightAfterTheConsumedSlotIsNoGap() {
        MemoryGroups groups = new MemoryGroups(1);
        MemoryGroups.MemoryLog log = groups.logs.get(1);
        MemoryPages store = new MemoryPages();
        for (String command : List.of("a", "b")) {
            log.append(command);
            try (LogConsumer consumer = LogConsumer.ofLog("audit", log, store)) {
                consumer.caughtUp().join();
            }
            log.firstSlot = log.end().join().slot();
        }
        assertEquals(List.of("a", "b"), store.texts(0));
    }

    /** That release holds and reads the stored position as it is, and stores the plain position of each page. */
    @Test
    void aConsumerOfRelease060CanShareTheStore() throws Exception {
        try (PaxosNode node = start("data")) {
            ConsumerPosition marked = pages.position(0).orElseThrow();
            assertTrue(marked.next().index() >= 1 << 30, marked::toString);
            write(node, "d");
            trim(node);

            node.reader().hold("audit", marked.next()).join();
            LogPage page = node.reader().readAndWait(marked.next(), TIMEOUT);
            pages.store(0, page.entries(), pages.position(0), new ConsumerPosition(marked.log(), page.next()));
            assertEquals(new Position(page.next().slot(), 0), page.next());

            write(node, "e");
            consume(node);
        }
        assertEquals(List.of("a", "b", "c", "d", "e"), pages.texts(0));
    }

    private void assertStops(PaxosNode node) {
        Throwable failure =
                assertThrows(CompletionException.class, () -> consume(node)).getCause();
        assertInstanceOf(OtherLogException.class, failure);
        assertTrue(failure.getMessage().startsWith("the log was rewound"), failure::getMessage);
        assertEquals(List.of("a", "b", "c"), pages.texts(0));
    }

    private void consume(PaxosNode node) {
        try (LogConsumer consumer = LogConsumer.ofLog("audit", node, pages)) {
            consumer.caughtUp().join();
        }
    }

    /** Three snapshots trim all earlier entries that no hold covers. */
    private static void trim(PaxosNode node) {
        for (int round = 0; round < 3; round++) {
            node.snapshot().join();
        }
    }

    private static void write(PaxosNode node, String... commands) {
        Stream.of(commands).forEach(command -> node.submitAndWait(command.getBytes(UTF_8), TIMEOUT));
    }

    private PaxosNode start(String volume) throws IOException {
        return PaxosNode.builder()
                .cluster("shop")
                .node("n1")
                .voters("n1")
                .directory(root.resolve(volume))
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .stateMachine(new StateMachine() {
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
                })
                .start();
    }
}

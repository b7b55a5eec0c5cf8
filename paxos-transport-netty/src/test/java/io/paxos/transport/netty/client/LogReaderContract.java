// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static io.paxos.transport.netty.client.SocketHosts.bytesOf;
import static io.paxos.transport.netty.client.SocketHosts.numberOf;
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
import io.paxos.PaxosNode;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The promises of every {@link LogReader}. The tests of a reader share one group with three replicas. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class LogReaderContract {
    SocketHosts hosts;
    private LogReader reader;

    /** Returns a reader of group 1 that uses host 1. */
    abstract LogReader openReader();

    /** Closes the node, host or client of the reader. */
    abstract void closeOwner();

    /** Returns the replicas that the reader never asks. */
    abstract List<NodeId> unaskedReplicas();

    @BeforeAll
    void start(@TempDir Path root) throws IOException {
        hosts = new SocketHosts(root, 3, 1, 3).start();
        reader = openReader();
    }

    @AfterAll
    void stop() {
        hosts.close();
    }

    PaxosNode replica(int host) {
        return hosts.host(host).group(1).orElseThrow().node();
    }

    private void write(long... amounts) {
        for (long amount : amounts) {
            replica(2).submit(bytesOf(amount)).join();
        }
    }

    /** A replica keeps the log since its second newest snapshot. */
    private void trimAll() {
        for (int round = 0; round < 3; round++) {
            write(0);
            Stream.of(1, 2, 3)
                    .map(this::replica)
                    .map(node -> node.catchUp().thenCompose(read -> node.snapshot()))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static List<Long> amountsOf(LogPage page) {
        return page.entries().stream().map(entry -> numberOf(entry.command())).toList();
    }

    private List<Long> readToEnd(Position from) {
        List<Long> amounts = new ArrayList<>();
        Position end = reader.end().join();
        for (Position next = from; next.compareTo(end) < 0; ) {
            LogPage page = reader.read(next, Duration.ofMillis(10)).join();
            amounts.addAll(amountsOf(page));
            next = page.next();
        }
        return amounts;
    }

    private static <T extends Throwable> T failureOf(Class<T> type, CompletableFuture<?> future) {
        return assertInstanceOf(
                type, assertThrows(CompletionException.class, future::join).getCause());
    }

    @Test
    void aReadBeginsAtItsPositionAndKeepsTheOrder() {
        Position start = reader.end().join();
        write(1, 2, 3);

        assertEquals(List.of(1L, 2L, 3L), readToEnd(start));
        Position first = reader.read(start, TIMEOUT).join().entries().get(0).position();
        assertEquals(List.of(1L, 2L, 3L), readToEnd(first));
        assertEquals(List.of(2L, 3L), readToEnd(new Position(first.slot(), first.index() + 1)));
    }

    @Test
    void aReadAtTheEndWaitsForAnEntry() throws InterruptedException {
        LogPage empty = reader.readAndWait(reader.end().join(), Duration.ofMillis(20));
        assertEquals(List.of(), empty.entries());

        CompletableFuture<LogPage> waiting = reader.read(empty.next(), TIMEOUT);
        reader.end().join();
        assertFalse(waiting.isDone());
        write(7);
        assertEquals(List.of(7L), amountsOf(waiting.join()));
    }

    @Test
    void aPositionBeyondTheEndIsRefused() {
        Position beyond = new Position(reader.end().join().slot() + 1_000, 0);

        for (var call : List.of(reader.read(beyond, TIMEOUT), reader.hold("early", beyond))) {
            String message = failureOf(IllegalArgumentException.class, call).getMessage();
            assertTrue(message.contains("position " + beyond + " is beyond the end of the log"), message);
        }
    }

    @Test
    void invalidArgumentsAreRefusedAtOnce() {
        assertThrows(IllegalArgumentException.class, () -> reader.read(Position.FIRST, Duration.ofMillis(-1)));
        assertThrows(IllegalArgumentException.class, () -> reader.read(Position.FIRST, Duration.ofDays(2)));
        assertThrows(IllegalArgumentException.class, () -> reader.hold("two words", Position.FIRST));
        assertThrows(IllegalArgumentException.class, () -> reader.release(""));
    }

    @Test
    void aHoldWithoutAPositionIsRefusedAtOnce() {
        assertThrows(NullPointerException.class, () -> reader.hold("audit", null));
    }

    @Test
    void theReaderKnowsItsLog() {
        FoundingId id = DetailedStatus.of(replica(3).status()).founding();

        assertEquals(id, reader.logId().join());
        assertEquals(Optional.empty(), reader.origin().join());
        reader.requireLog(id).join();
        failureOf(OtherLogException.class, reader.requireLog(FoundingId.NONE));
    }

    @Test
    void aHoldKeepsItsEntriesUntilItsRelease() {
        Position start = reader.end().join();
        write(5);
        assertTrue(reader.hold("audit", start).join().missed().containsAll(unaskedReplicas()));
        trimAll();
        assertEquals(List.of(5L, 0L, 0L, 0L), readToEnd(start));
        assertTrue(reader.first().join().compareTo(start) <= 0);

        reader.release("audit").join();
        trimAll();

        for (var call : List.of(reader.read(start, TIMEOUT), reader.hold("audit", start))) {
            LogTrimmedException trimmed = failureOf(LogTrimmedException.class, call);
            assertEquals(unaskedReplicas(), trimmed.uncheckedMembers());
            assertTrue(trimmed.first().compareTo(start) > 0);
            assertFalse(LogReader.canRetry(trimmed));
        }
        assertFalse(readToEnd(reader.first().join()).contains(5L));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void closingEndsOpenAndLaterCalls() {
        Position end = reader.end().join();
        CompletableFuture<LogPage> waiting = reader.read(end, TIMEOUT);

        closeOwner();

        for (var call : List.of(waiting, reader.read(end, TIMEOUT), reader.first(), reader.hold("late", end))) {
            assertFalse(LogReader.canRetry(failureOf(NodeClosedException.class, call)));
        }
    }
}

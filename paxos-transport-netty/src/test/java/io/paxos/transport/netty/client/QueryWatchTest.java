// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.ReadLevel;
import io.paxos.ReadRefusal;
import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.transport.netty.internal.client.RemoteWatch;
import io.paxos.transport.netty.internal.endpoint.RegisterGateway;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(60)
class QueryWatchTest {
    private static final byte[] QUERY = {};

    private final RegisterGateway node = new RegisterGateway();
    private final NettyClientEndpoint endpoint =
            NettyClientEndpoint.on("127.0.0.1", 0).gateway(node).start();
    private final Proxy proxy = new Proxy(endpoint.localAddress().getPort());
    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private PaxosClient client;

    QueryWatchTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        if (client != null) {
            client.close();
        }
        proxy.close();
        endpoint.close();
    }

    private Watch watch() throws InterruptedException {
        client = PaxosClient.builder().address("127.0.0.1", proxy.port()).connect();
        Watch watch = client.watch(QUERY, this::record);
        assertEquals("first", seen.take());
        return watch;
    }

    private void record(ReadResult<byte[]> result) {
        seen.add(new String(result.value(), StandardCharsets.US_ASCII));
    }

    @Test
    void reconnectNeitherRepeatsAnAnswerNorGoesBack() throws Exception {
        node.set(5, "first");
        Watch watch = watch();
        proxy.cut();
        until("a second subscription", () -> node.reads.size() >= 2 && watch.isConnected());
        node.set(6, "second");
        assertEquals("second", seen.take());

        node.set(4, "other");
        String failure = failureOf(watch);
        assertTrue(failure.contains("its log ends at slot 4, but had reached slot 6"), failure);
        assertEquals(List.of(), List.copyOf(seen));
        until("the node is no longer observed", node.observers::isEmpty);
    }

    @Test
    void overloadIsRetriedButAThrowingQueryEndsTheWatch() throws Exception {
        Watch watch = watch();
        node.refusal = ReadRefusal.OVERLOADED;
        node.set(2, "second");
        until("the refusal", () -> !watch.isConnected());
        node.refusal = null;
        assertEquals("second", seen.take());
        node.refusal = ReadRefusal.THREW;
        node.set(3, "third");
        assertEquals("THREW: planted", failureOf(watch));
    }

    @Test
    void watchEndsWithItsClientOrItsOwnFailure() throws Exception {
        Watch healthy = watch();
        assertEquals("planted", failureOf(client.watch(QUERY, result -> {
            throw new IllegalStateException("planted");
        })));
        assertTrue(failureOf(client.watch(new byte[5 << 20], this::record)).startsWith("TOO_LARGE"));
        assertFalse(healthy.ended().isDone());
        client.close();
        assertNull(healthy.ended().get());
        assertNull(client.watch(QUERY, this::record).ended().get());
    }

    @Test
    void busyListenerGetsOnlyTheLatestAnswer() {
        RemoteWatch watch = new RemoteWatch(QUERY, this::record, closed -> {});
        for (byte letter = 'a'; letter <= 'z'; letter++) {
            assertEquals(letter == 'a', watch.offer(new ReadResult<>(new byte[] {letter}, letter, Optional.empty())));
        }
        watch.deliver();
        assertEquals(List.of("z"), List.copyOf(seen));
    }

    @Test
    void theNodeGetsTheLevelsOfWatchesAndOfBoundedReads() throws Exception {
        watch();
        node.set(2, "second");
        assertEquals("second", seen.take());
        ReadLevel bounded = ReadLevel.notOlderThan(Duration.ofSeconds(3));
        assertEquals(2, client.query(bounded, QUERY).get().slot());
        assertEquals(Set.of(ReadLevel.LINEARIZABLE, ReadLevel.LOCAL, bounded), Set.copyOf(node.reads));
    }

    private static String failureOf(Watch watch) {
        return assertThrows(ExecutionException.class, watch.ended()::get)
                .getCause()
                .getMessage();
    }
}

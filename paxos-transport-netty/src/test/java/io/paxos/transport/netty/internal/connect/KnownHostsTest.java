// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class KnownHostsTest {
    private static final InetAddress FIRST = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress SECOND = InetAddress.ofLiteral("127.0.0.2");

    private final Map<String, InetAddress> names = new HashMap<>();
    private final AtomicInteger lookups = new AtomicInteger();
    private volatile CompletableFuture<Void> serverAnswers = CompletableFuture.completedFuture(null);
    private final KnownHosts hosts = new KnownHosts(name -> {
        lookups.incrementAndGet();
        serverAnswers.join();
        if (!names.containsKey(name)) {
            throw new UnknownHostException(name);
        }
        return new InetAddress[] {names.get(name)};
    });

    @Test
    void failedLookupReturnsTheLastAnswerForThatName() throws UnknownHostException {
        names.put("a", FIRST);
        assertEquals(List.of(FIRST), hosts.addressesOf("a"));
        names.put("a", SECOND);
        assertEquals(List.of(SECOND), hosts.addressesOf("a"));

        names.clear();

        assertEquals(List.of(SECOND), hosts.addressesOf("a"));
        assertThrows(UnknownHostException.class, () -> hosts.addressesOf("b"));
    }

    @Test
    void silentNameServerBlocksNoCallerAndGetsOneLookup() throws UnknownHostException {
        names.put("a", FIRST);
        assertEquals(List.of(FIRST), hosts.addressesOf("a"));
        serverAnswers = new CompletableFuture<>();
        names.put("a", SECOND);

        assertEquals(List.of(FIRST), hosts.addressesOf("a"));
        assertEquals(List.of(FIRST), hosts.addressesOf("a"));
        assertEquals(2, lookups.get());

        serverAnswers.complete(null);
        assertEquals(List.of(SECOND), hosts.addressesOf("a"));
    }

    @Test
    void slowFirstLookupFailsAndServesALaterCall() throws UnknownHostException {
        names.put("a", FIRST);
        serverAnswers = new CompletableFuture<>();

        var failure = assertThrows(UnknownHostException.class, () -> hosts.addressesOf("a"));
        assertEquals("a: no name server has answered yet", failure.getMessage());

        serverAnswers.complete(null);
        assertEquals(List.of(FIRST), hosts.addressesOf("a"));
    }
}

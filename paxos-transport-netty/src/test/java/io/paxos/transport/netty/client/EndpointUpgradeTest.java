// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.Accounts;
import io.paxos.PaxosNode;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Closes the open client ports of three nodes in two rounds of restarts, while clients write. */
@Tag("slow")
@Timeout(240)
class EndpointUpgradeTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private enum Stage {
        /** No secret and no guard, like an open port of version 0.6.0. */
        PLAIN,
        FIRST_ROUND,
        SECOND_ROUND
    }

    @TempDir
    Path home;

    private final int[] memberPorts = {Ports.free(), Ports.free(), Ports.free()};
    private final int[] clientPorts = {Ports.free(), Ports.free(), Ports.free()};
    private final PaxosNode[] nodes = new PaxosNode[3];
    private final NettyClientEndpoint[] endpoints = new NettyClientEndpoint[3];
    private final List<Writer> writers = new ArrayList<>();
    private String secret;

    /** Adds 1 to an account of its own, again and again. Each result must be the next number. */
    private static final class Writer {
        final PaxosClient client;
        final AtomicLong acknowledged = new AtomicLong();
        final CompletableFuture<Void> end;
        volatile boolean stops;

        Writer(String account, PaxosClientBuilder builder) {
            client = builder.connect();
            end = CompletableFuture.runAsync(
                    () -> {
                        while (!stops) {
                            long balance = Accounts.balanceIn(client.submitAndWait(Accounts.add(account, 1), LONG));
                            assertEquals(acknowledged.incrementAndGet(), balance);
                        }
                    },
                    task -> new Thread(task, account).start());
        }

        void awaitProgress() {
            long before = acknowledged.get();
            eventually("further writes", () -> end.isDone() || acknowledged.get() > before + 3);
            end.getNow(null);
        }

        void stop() {
            stops = true;
            try (client) {
                end.join();
            }
        }
    }

    @AfterEach
    void close() {
        try {
            writers.forEach(Writer::stop);
        } finally {
            IntStream.range(0, 3).forEach(this::stop);
        }
    }

    private static String listOf(int[] ports) {
        return IntStream.range(0, 3)
                .mapToObj(i -> "n" + (i + 1) + "=127.0.0.1:" + ports[i])
                .collect(Collectors.joining(","));
    }

    private void stop(int i) {
        Optional.ofNullable(endpoints[i]).ifPresent(NettyClientEndpoint::close);
        Optional.ofNullable(nodes[i]).ifPresent(PaxosNode::close);
    }

    private void start(int i, Stage stage) throws IOException {
        NettyTransportBuilder transport = NettyTransport.builder().peers(listOf(memberPorts));
        NettyClientEndpointBuilder endpoint =
                NettyClientEndpoint.on("0.0.0.0", clientPorts[i]).clientAddresses(listOf(clientPorts));
        if (stage != Stage.PLAIN) {
            transport.secret(secret);
            endpoint.guard(login -> Optional.of(ClientRight.WRITE)
                    .filter(right -> login.password().equals("sesame")));
        }
        nodes[i] = PaxosNode.builder()
                .cluster("bank")
                .node("n" + (i + 1))
                .voters("n1", "n2", "n3")
                .directory(home.resolve("n" + i))
                .formatIfEmpty(stage == Stage.PLAIN)
                .transport(transport.build())
                .stateMachine(new Accounts())
                .start();
        endpoints[i] = endpoint.gateway(nodes[i].clients())
                .openToAll(stage != Stage.SECOND_ROUND)
                .start();
    }

    private void restart(int i, Stage stage) throws IOException {
        stop(i);
        start(i, stage);
        nodes[i].awaitReady(LONG);
        writers.forEach(Writer::awaitProgress);
    }

    private PaxosClientBuilder plainClient() {
        return PaxosClient.builder().addresses(listOf(clientPorts)).connectTimeout(LONG);
    }

    @Test
    void noClientFailsInEitherRound() throws IOException {
        secret = ClusterSecret.generate();
        for (int i = 0; i < 3; i++) {
            start(i, Stage.PLAIN);
        }
        writers.add(new Writer("old", plainClient()));
        writers.forEach(Writer::awaitProgress);

        restart(0, Stage.FIRST_ROUND);
        // A new client works as soon as one node has the secret, even if another node leads.
        String publicPart = ClusterSecret.parse("test", secret).publicPart();
        writers.add(new Writer("new", plainClient().trust(publicPart).login("billing", "sesame")));
        writers.forEach(Writer::awaitProgress);
        restart(1, Stage.FIRST_ROUND);
        restart(2, Stage.FIRST_ROUND);

        writers.remove(0).stop();
        for (int i = 0; i < 3; i++) {
            restart(i, Stage.SECOND_ROUND);
        }

        try (PaxosClient forgotten = plainClient().connect()) {
            assertThrows(LoginRefusedException.class, () -> forgotten.awaitReady(LONG));
        }
    }
}

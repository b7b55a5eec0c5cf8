// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client leaves a node whose state the others contradict. That node charges 90 for a deposit, and the others 10. */
@Tag("slow")
@Timeout(120)
class WithheldNodeClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Codecs<Long, Long, String, Long> CODECS =
            Codecs.of(Codec.LONG, Codec.LONG).withQueries(Codec.STRING, Codec.LONG);

    private static StateMachine till(long fee) {
        return ValueMachine.of(CODECS, 0L, Codec.LONG, (balance, amount) -> {
                    long next = amount == 0 ? balance : balance + amount - fee;
                    return new Transition<>(next, amount);
                })
                .withQueries((balance, query) -> balance);
    }

    private static NettyClientEndpoint serve(PaxosNode node) throws IOException {
        return NettyClientEndpoint.on("127.0.0.1", 0).gateway(node.clients()).start();
    }

    @Test
    void commandsReadsAndWatchesMoveToAnotherNode() throws Exception {
        try (var cluster = TestCluster.<StateMachine>builder(() -> till(10)).build()) {
            cluster.start(1);
            cluster.start(2);
            PaxosNode wrong = cluster.start(3, till(90), builder -> {});
            cluster.nodes().forEach(node -> node.awaitReady(TIMEOUT));
            if (!cluster.leader().equals(wrong)) {
                cluster.leader().transferLeadership(new NodeId(3)).join();
            }
            try (var first = serve(wrong);
                    var second = serve(cluster.node(1));
                    PaxosClient client = PaxosClient.builder()
                            .timeout(TIMEOUT)
                            .address("127.0.0.1", first.localAddress().getPort())
                            .address("127.0.0.1", second.localAddress().getPort())
                            .connect()) {
                var log = CODECS.on(client);
                AtomicLong watched = new AtomicLong(-1);
                var _ = log.watch("", answer -> watched.set(answer.value()));
                cluster.await("the first value", () -> watched.get() == 0);
                assertEquals(0, log.submitAndWait(0L, TIMEOUT));

                CODECS.on(cluster.node(1)).submitAndWait(500L, TIMEOUT);
                cluster.await(
                        "the finding", () -> wrong.health().reasons().toString().contains("answers nothing"));

                assertEquals(500, log.submitAndWait(500L, TIMEOUT));
                for (int i = 0; i < 10; i++) {
                    assertEquals(
                            980,
                            log.queryAndWait(ReadLevel.LINEARIZABLE, "", TIMEOUT)
                                    .value());
                    assertEquals(
                            980, log.queryAndWait(ReadLevel.LOCAL, "", TIMEOUT).value());
                }
                cluster.await("the right value", () -> watched.get() == 980);
                assertFalse(wrong.health().isReady());
            }
        }
    }
}

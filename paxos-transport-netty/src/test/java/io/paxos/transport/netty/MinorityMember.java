// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.PaxosNode;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;

/**
 * One member of {@code MinorityBenchmark}. It prints a line when it is ready, and closes when its input ends. It also
 * compiles against version 0.6.0.
 */
public final class MinorityMember {
    static final Codecs<Long, Long, Long, Long> NUMBERS = Codecs.of(Codec.LONG, Codec.LONG);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private MinorityMember() {}

    public static void main(String[] arguments) throws IOException {
        int number = Integer.parseInt(arguments[1]);
        long beganNanos = System.nanoTime();
        PrintStream toParent = System.out;
        System.setOut(System.err); // The parent reads one line, so the log would fill the pipe.
        try (var node = PaxosNode.builder()
                        .cluster("minority")
                        .node("n" + number)
                        .voters("n1", "n2", "n3")
                        .directory(Path.of(arguments[0], "n" + number))
                        .autoJoin(true)
                        .transport(NettyTransport.builder()
                                .peers("n1=127.0.0.1:7201,n2=127.0.0.1:7202,n3=127.0.0.1:7203")
                                .build())
                        .stateMachine(ValueMachine.of(
                                NUMBERS,
                                0L,
                                Codec.LONG,
                                (total, divisor) -> new Transition<>(total + 1 / divisor, total)))
                        .start();
                var _ = NettyClientEndpoint.on("127.0.0.1", 7300 + number)
                        .gateway(node.clients())
                        .start()) {
            node.awaitReady(START_TIMEOUT);
            toParent.println((System.nanoTime() - beganNanos) / 1_000_000);
            var _ = System.in.readAllBytes();
        }
    }
}

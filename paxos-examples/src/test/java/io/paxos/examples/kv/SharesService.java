// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.FailedCommand;
import io.paxos.NodeBuilder;
import io.paxos.PaxosNode;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A service that divides by its commands, so 0 throws. It uses only the API of version 0.5.0, and closes its node
 * when its standard input ends.
 */
final class SharesService {

    /** What a corrected build adds for the divisor 0. */
    private static final long SHARE_OF_ZERO = 1_000_000;

    private SharesService() {}

    /** Adds 1 before its event, and 100 after it. The event of the command 0 is half of an emoji. */
    private static final class TwoSteps implements StateMachine {
        private long total;

        @Override
        public byte[] apply(Entry entry) {
            total++;
            entry.emit(Codec.STRING.encode(Codec.LONG.decode(entry.command()) == 0 ? "\ud83d" : "whole"));
            total += 100;
            return Codec.LONG.encode(total);
        }

        @Override
        public Snapshot snapshot() {
            long captured = total;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            total = in.readLong();
        }
    }

    /**
     * Takes {@code ID DIRECTORY PEERS CLIENT_PORT}, and optionally {@code wait}, {@code corrected} or
     * {@code two-steps}. With {@code snapshot}, it takes one before it ends.
     */
    @SuppressWarnings("try") // The port only has to stay open.
    public static void main(String[] arguments) throws IOException {
        boolean isCorrected = List.of(arguments).contains("corrected");
        NodeBuilder builder = PaxosNode.builder()
                .cluster("shares")
                .node(arguments[0])
                .voters("n1", "n2", "n3")
                .directory(Path.of(arguments[1]))
                .formatIfEmpty(true)
                .snapshotEveryBytes(1 << 30) // Each start replays all commands.
                .transport(NettyTransport.builder().peers(arguments[2]).build())
                .stateMachine(ValueMachine.of(Codecs.of(Codec.LONG, Codec.LONG), 0L, Codec.LONG, (total, divisor) -> {
                    long next = total + (isCorrected && divisor == 0 ? SHARE_OF_ZERO : 1 / divisor);
                    return new Transition<>(next, next);
                }));
        if (List.of(arguments).contains("two-steps")) {
            builder.stateMachine(new TwoSteps());
        }
        if (List.of(arguments).contains("wait")) {
            builder.onFailedCommand(FailedCommand.Policy.WAIT);
        }
        try (PaxosNode node = builder.start();
                var endpoint = NettyClientEndpoint.on("127.0.0.1", Integer.parseInt(arguments[3]))
                        .gateway(node.clients())
                        .start()) {
            System.in.readAllBytes();
            if (List.of(arguments).contains("snapshot")) {
                node.snapshot().join();
            }
        }
    }
}

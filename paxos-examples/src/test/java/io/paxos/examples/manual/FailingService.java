// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import io.paxos.NodeEnd;
import io.paxos.PaxosNode;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.typed.Codec;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;

/** A user's service that lists its commands, and throws for "divide 0". Its process ends with the parent's. */
final class FailingService implements StateMachine {
    static final String SECRET = "a-secret-for-tests-only";

    private final StringBuilder lines = new StringBuilder();

    /** Takes {@code ID DIRECTORY PEERS CLIENT_PORT ADMIN_PORT}. */
    public static void main(String[] arguments) throws Exception {
        var _ = ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> System.exit(1));
        PaxosNode node = PaxosNode.builder()
                .cluster("failing")
                .node(arguments[0])
                .voters("n1", "n2", "n3")
                .directory(Path.of(arguments[1]))
                .formatIfEmpty(true)
                .transport(NettyTransport.builder().peers(arguments[2]).build())
                .stateMachine(new FailingService())
                .start();
        NettyClientEndpoint.on("127.0.0.1", Integer.parseInt(arguments[3]))
                .gateway(node.clients())
                .start();
        AdminServer.on("127.0.0.1", Integer.parseInt(arguments[4]))
                .server(node)
                .secret(SECRET)
                .start();
        NodeEnd end = node.awaitEnd();
        System.out.println(end.reason());
        System.exit(node.needsOperator() ? 4 : 1);
    }

    @Override
    public byte[] apply(Entry entry) {
        String command = Codec.STRING.decode(entry.command());
        lines.append(command).append('\n');
        if (command.startsWith("divide 0")) {
            throw new ArithmeticException("/ by zero");
        }
        return new byte[0];
    }

    @Override
    public byte[] query(byte[] query) {
        return Codec.STRING.encode(lines.toString());
    }

    @Override
    public Snapshot snapshot() {
        byte[] captured = query(new byte[0]);
        return out -> {
            out.writeInt(captured.length);
            out.write(captured);
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        lines.replace(0, lines.length(), Codec.STRING.decode(bytes));
    }
}

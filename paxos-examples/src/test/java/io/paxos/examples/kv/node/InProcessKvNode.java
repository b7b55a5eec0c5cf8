// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.NodeBuilder;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.kv.RespSocket;
import io.paxos.examples.kv.cluster.ClusterCommands;
import io.paxos.examples.kv.cluster.ClusterRoutes;
import io.paxos.examples.kv.redis.CommandTable;
import io.paxos.examples.kv.redis.EmbeddedKv;
import io.paxos.examples.kv.redis.HandshakeCommands;
import io.paxos.examples.kv.redis.KvListener;
import io.paxos.examples.kv.redis.Saves;
import io.paxos.examples.kv.resp.RespLimits;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.internal.connect.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** A key-value node in this JVM, with a real log and a real Redis port. */
public final class InProcessKvNode implements AutoCloseable {

    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    final KvStateMachine machine = new KvStateMachine();
    final NodeLog log = new NodeLog(machine, new StoreBound(64 << 20));
    public final PaxosNode node;
    private final OnceSessions once;
    private final OncePool pool;
    private final KvListener listener;

    /** Starts a cluster of one node, and waits until it is ready. */
    public static InProcessKvNode single(Path home) throws IOException {
        InProcessKvNode single =
                new InProcessKvNode(home, 1, 1, new InProcessNetwork().transport(new NodeId(1)), TIMEOUT);
        single.node.awaitReady(TIMEOUT);
        return single;
    }

    InProcessKvNode(Path home, int id, int members, Transport transport, Duration timeout) throws IOException {
        this(home, id, members, transport, timeout, builder -> {});
    }

    public InProcessKvNode(
            Path home, int id, int members, Transport transport, Duration timeout, Consumer<NodeBuilder> more)
            throws IOException {
        ClusterOption cluster = ClusterOption.parse(String.join(
                ",",
                List.of("n1=localhost:1", "n2=localhost:2", "n3=localhost:3").subList(0, members)));
        NodeBuilder builder = PaxosNode.builder()
                .cluster("kv")
                .node(new NodeId(id))
                .voters(cluster.voters())
                .directory(home.resolve("n" + id))
                .formatIfEmpty(true)
                .transport(transport)
                .stateMachine(machine)
                .submitTimeout(timeout);
        more.accept(builder);
        node = builder.start();
        pool = new OncePool(SessionGateway.of(node.clients())::sessionCount, null, Duration.ofHours(1), timeout);
        once = new OnceSessions(
                SessionGateway.of(node.clients()),
                () -> node.read(ReadLevel.LINEARIZABLE, () -> ""),
                any -> null,
                pool);
        log.startServing(node, once);
        listener = EmbeddedKv.listen(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                RespLimits.DEFAULT,
                table(new Saves(() -> node, home.resolve("n" + id))),
                log);
    }

    public static CommandTable table() {
        return table(new Saves(() -> null, Path.of("absent")));
    }

    /** Returns the table of a host that has not started. It has all commands. */
    public static CommandTable tableOfHost() {
        ClusterRoutes routes = new ClusterRoutes(new NodeId(1), new Address("localhost", 1), false, false);
        ClusterCommands cluster = new ClusterCommands(new ClusterId("kv"), routes);
        return new CommandTable(new HandshakeCommands("test", () -> "info", cluster), new Saves(() -> null), 512 << 10);
    }

    private static CommandTable table(Saves saves) {
        return new CommandTable(new HandshakeCommands("test", () -> "info", null), saves, 512 << 10);
    }

    public RespSocket connect() throws IOException {
        return new RespSocket(listener.address().getPort());
    }

    /** Sends the commands on a connection of their own. */
    public String ask(String... commands) {
        try (RespSocket client = connect()) {
            return client.ask(commands);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        log.close();
        node.close();
        once.close();
        pool.close();
        listener.close();
    }
}

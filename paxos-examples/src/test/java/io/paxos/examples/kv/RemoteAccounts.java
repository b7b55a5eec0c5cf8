// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.InvalidCommandException;
import io.paxos.LogPage;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReplicatedLog;
import io.paxos.StateMachine;
import io.paxos.Watch;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transport.InProcessNetwork;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A server with accounts, and the calls of its client. A command is an account and an amount, such as {@code a 5}. Both
 * sides use only the API of version 0.6.0, so that each can run on either library.
 */
final class RemoteAccounts {
    private static final Codecs<String, Long, String, Long> CODECS = Codecs.of(Codec.STRING, Codec.LONG);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long DECLINED = -1;

    private RemoteAccounts() {}

    private static StateMachine newMachine() {
        return ValueMachine.<Long, String, Long, String, Long>of(CODECS, 0L, Codec.LONG, (balance, command, entry) -> {
                    long next = Math.addExact(balance, amountOf(command));
                    if (next < 0) {
                        return new Transition<>(balance, DECLINED);
                    }
                    entry.emit(Codec.STRING.encode("booked " + command));
                    return new Transition<>(next, next);
                })
                .withValidation(RemoteAccounts::amountOf)
                .withQueries((balance, account) -> balance)
                .withTransactions(result -> result == DECLINED)
                .perKey(RemoteAccounts::accountOf, account -> account);
    }

    private static String accountOf(String command) {
        return command.substring(0, 1);
    }

    private static long amountOf(String command) {
        return Long.parseLong(command.substring(2));
    }

    static AutoCloseable startNode(Path directory, int port) throws IOException, InterruptedException {
        PaxosNode node = PaxosNode.builder()
                .cluster("accounts")
                .node("n1")
                .voters("n1")
                .directory(directory)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .stateMachine(newMachine())
                .start();
        var endpoint = NettyClientEndpoint.on("127.0.0.1", port)
                .gateway(node.clients())
                .logReads(true)
                .start();
        node.awaitReady(TIMEOUT);
        return () -> {
            endpoint.close();
            node.close();
        };
    }

    /** The accounts {@code a} and {@code b} belong to different groups. */
    static AutoCloseable startHost(Path directory, int port) throws IOException, InterruptedException {
        PaxosHost<StateMachine> host = PaxosHost.<StateMachine>builder(group -> newMachine())
                .cluster("accounts")
                .node("n1")
                .hosts("n1")
                .groups(2)
                .replicas(1)
                .directory(directory)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .start();
        var endpoint = NettyClientEndpoint.on("127.0.0.1", port)
                .gateways(host.clients())
                .logReads(true)
                .start();
        host.awaitReady(TIMEOUT);
        return () -> {
            endpoint.close();
            host.close();
        };
    }

    /** Returns a line for each call. */
    static List<String> callNode(int port) throws InterruptedException {
        try (PaxosClient client = connect(port)) {
            return callLog(client);
        }
    }

    /** Returns the lines of {@link #callNode}, and then those of two transactions. */
    static List<String> callHost(int port) throws InterruptedException {
        try (PaxosClient client = connect(port)) {
            List<String> lines = callLog(client.log(2));
            for (int transfer = 0; transfer < 2; transfer++) {
                var transaction = CODECS.on(client, RemoteAccounts::accountOf).transaction();
                boolean isCommitted = transaction
                        .add("a -4")
                        .add("b 4")
                        .commit(TIMEOUT)
                        .join()
                        .isCommitted();
                lines.add("committed " + isCommitted + ", b has " + balanceOf("b", client.forKey("b")));
            }
            return lines;
        }
    }

    private static PaxosClient connect(int port) {
        return PaxosClient.builder().address("127.0.0.1", port).timeout(TIMEOUT).connect();
    }

    @SuppressWarnings("try") // The watch only has to stay open.
    private static List<String> callLog(ReplicatedLog log) throws InterruptedException {
        List<String> lines = new ArrayList<>();
        lines.add("result " + CODECS.on(log).submitAndWait("a 5", TIMEOUT));
        LogPage page = log.reader().readAndWait(Position.FIRST, TIMEOUT);
        page.entries().forEach(entry -> lines.add("events " + Codec.STRING.decodeAll(entry.events())));

        BlockingQueue<Long> watched = new LinkedBlockingQueue<>();
        try (Watch watch = CODECS.on(log).watch("a", result -> watched.add(result.value()))) {
            lines.add("watched " + watched.take());
            lines.add("result " + CODECS.on(log).submitAndWait("a 2", TIMEOUT));
            lines.add("watched " + watched.take());
        }

        for (String command : List.of("a five", "a " + Long.MAX_VALUE)) { // One is invalid, and one throws.
            try {
                lines.add("result " + CODECS.on(log).submitAndWait(command, TIMEOUT));
            } catch (InvalidCommandException refused) {
                lines.add("refused, may have been applied " + refused.mayHaveBeenApplied());
            }
        }
        lines.add("a has " + balanceOf("a", log));
        return lines;
    }

    private static long balanceOf(String account, ReplicatedLog log) throws InterruptedException {
        return CODECS.on(log)
                .queryAndWait(ReadLevel.LINEARIZABLE, account, TIMEOUT)
                .value();
    }
}

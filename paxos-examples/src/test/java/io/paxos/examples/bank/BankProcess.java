// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bank;

import io.paxos.PaxosHost;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * A host or a client of the {@link Bank}. It prints one line once it works, and ends with its input.
 *
 * <pre>
 *   host NUMBER DIRECTORY MEMBER_ADDRESSES CLIENT_PORT
 *   client CLIENT_ADDRESSES
 * </pre>
 */
public final class BankProcess {
    static final String READY = "ready";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
    private static final int TRANSACTIONS_IN_FLIGHT = 4;

    /** The parent reads only this line, so the log goes to the other stream. */
    private static final PrintStream PARENT = System.out;

    private BankProcess() {}

    public static void main(String[] arguments) throws IOException {
        System.setOut(System.err);
        if (arguments[0].equals("host")) {
            runHost(NodeId.parse(arguments[1]), Path.of(arguments[2]), arguments[3], Integer.parseInt(arguments[4]));
        } else {
            runClient(arguments[1]);
        }
    }

    private static void runHost(NodeId self, Path directory, String peers, int clientPort) throws IOException {
        List<NodeId> hosts = IntStream.rangeClosed(1, BankCluster.HOSTS)
                .mapToObj(NodeId::new)
                .toList();
        try (PaxosHost<Bank> host = PaxosHost.builder(group -> new Bank())
                        .cluster("bank")
                        .node(self)
                        .hosts(hosts)
                        .groups(Bank.GROUPS)
                        .directory(directory)
                        .formatIfEmpty(true)
                        .transport(NettyTransport.builder().peers(peers).build())
                        .start();
                NettyClientEndpoint endpoint = NettyClientEndpoint.on("127.0.0.1", clientPort)
                        .gateways(host.clients())
                        .start()) {
            host.awaitReady(START_TIMEOUT);
            serveUntilEndOfInput(endpoint);
        }
    }

    private static void runClient(String addresses) throws IOException {
        try (PaxosClient client = BankCluster.connect(addresses)) {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            BankCluster.transfer(client, random.nextInt(Bank.ACCOUNTS), random.nextInt(Bank.ACCOUNTS))
                    .commit()
                    .join();
            for (int i = 0; i < TRANSACTIONS_IN_FLIGHT; i++) {
                transferRepeatedly(client);
            }
            serveUntilEndOfInput(client);
        }
    }

    /** Alternates between a transaction and a message, whatever their outcomes are. */
    private static void transferRepeatedly(PaxosClient client) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int from = random.nextInt(Bank.ACCOUNTS);
        int to = random.nextInt(Bank.ACCOUNTS);
        var unused = BankCluster.transfer(client, from, to)
                .commit()
                .thenCompose(outcome -> client.execute(Bank.send(to, 1 + from % 9, from)))
                .thenRunAsync(() -> transferRepeatedly(client));
    }

    private static void serveUntilEndOfInput(Object service) throws IOException {
        PARENT.println(READY + ": " + service);
        System.in.transferTo(OutputStream.nullOutputStream());
    }
}

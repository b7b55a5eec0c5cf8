// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bank;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.BackupListener;
import io.paxos.PaxosHost;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A host or a client of the {@link Bank}. It prints one line once it works, and ends with its input. A host writes a
 * consistent backup for each line of its input, which names the directory, and prints the outcome.
 *
 * <pre>
 *   host NUMBER DIRECTORY MEMBER_ADDRESSES CLIENT_PORT
 *   client CLIENT_ADDRESSES [HOT_ACCOUNT...]
 * </pre>
 */
public final class BankProcess {
    static final String READY = "ready";
    static final String BACKED_UP = "backed up";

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
            int[] hot = Stream.of(arguments).skip(2).mapToInt(Integer::parseInt).toArray();
            runClient(
                    arguments[1],
                    hot.length > 0 ? hot : IntStream.range(0, Bank.ACCOUNTS).toArray());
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
            PARENT.println(READY + ": " + endpoint);
            new BufferedReader(new InputStreamReader(System.in, UTF_8))
                    .lines()
                    .forEach(target -> PARENT.println(backUp(host, Path.of(target))));
        }
    }

    private static String backUp(PaxosHost<Bank> host, Path target) {
        try {
            return BACKED_UP + ": " + host.backupConsistently(target, new BackupListener() {});
        } catch (IOException | InterruptedException failed) {
            return failed.toString();
        }
    }

    private static void runClient(String addresses, int[] accounts) throws IOException {
        try (PaxosClient client = BankCluster.connect(addresses)) {
            BankCluster.transfer(client, anyOf(accounts), anyOf(accounts))
                    .commit()
                    .join();
            for (int i = 0; i < TRANSACTIONS_IN_FLIGHT; i++) {
                transferRepeatedly(client, accounts);
            }
            PARENT.println(READY + ": " + client);
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Alternates between a transaction and a message, whatever their outcomes are. */
    private static void transferRepeatedly(PaxosClient client, int[] accounts) {
        int from = anyOf(accounts);
        int to = anyOf(accounts);
        var _ = BankCluster.transfer(client, from, to)
                .commit()
                .thenCompose(outcome -> client.execute(Bank.send(to, 1 + from % 9, from)))
                .thenRunAsync(() -> transferRepeatedly(client, accounts));
    }

    private static int anyOf(int[] accounts) {
        return accounts[ThreadLocalRandom.current().nextInt(accounts.length)];
    }
}

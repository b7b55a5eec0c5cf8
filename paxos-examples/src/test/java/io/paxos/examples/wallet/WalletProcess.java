// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.wallet;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.PaxosHost;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;

/** A host or the consumer of {@link WalletConsumerIT}. It ends with its input, so that no process outlives the test. */
final class WalletProcess {

    static final int GROUPS = 16;

    private WalletProcess() {}

    /** Takes {@code host ID DIRECTORY PEERS CLIENT_PORT}, or {@code consumer FILE SERVERS}. */
    @SuppressWarnings("try") // The resources only have to stay open.
    public static void main(String[] arguments) throws Exception {
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        if (arguments[0].equals("consumer")) {
            try (var client = PaxosClient.builder().addresses(arguments[2]).connect();
                    var statements = new Statements(Path.of(arguments[1]));
                    var consumer = WalletService.project(client, statements)) {
                input.lines().forEach(System.out::println);
            }
            return;
        }
        try (PaxosHost<Wallets> host = startHost(arguments[1], Path.of(arguments[2]), arguments[3]);
                var endpoint = serve(host, Integer.parseInt(arguments[4]))) {
            input.lines().forEach(System.out::println);
        }
    }

    static PaxosHost<Wallets> startHost(String id, Path directory, String peers) {
        return PaxosHost.builder(group -> new Wallets())
                .cluster("wallets")
                .node(id)
                .hosts("n1", "n2", "n3", "n4")
                .groups(GROUPS)
                .directory(directory)
                .formatIfEmpty(true)
                .transport(NettyTransport.builder().peers(peers).build())
                .start();
    }

    static NettyClientEndpoint serve(PaxosHost<?> host, int port) throws IOException {
        return NettyClientEndpoint.on("127.0.0.1", port)
                .gateways(host.clients())
                .logReads(true)
                .start();
    }
}

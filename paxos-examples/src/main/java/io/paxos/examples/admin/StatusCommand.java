// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;
import static io.paxos.internal.base.Checks.checkIo;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.login.LoginOptions;
import io.paxos.examples.login.ServerLogin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code status} command asks several nodes at the same time, and prints one line for each. */
@Command(
        name = "status",
        description = "Shows role, readiness, lag and TLS of each node, or the hosts and their groups.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:All listed nodes are ready.",
            "1:The nodes belong to different clusters.",
            "2:The arguments are invalid.",
            "3:Some nodes are not ready or do not answer, or a replica withholds its state.",
            "4:No node reports a leader, or a group has none.",
            "5:All are ready, but restart none: a node has no vote, a membership change is incomplete, a listed"
                    + " node cannot reach a listed voter, or a group moves or lacks a voter."
        },
        footer = {"", "Example:", "  paxos-kv status http://10.0.0.1:8001,http://10.0.0.2:8001,http://10.0.0.3:8001"})
public final class StatusCommand extends Subcommand implements Callable<Integer> {
    private static final int NODES_MAX = 100;
    private static final int TIMEOUT_MILLIS_MAX = 600_000;

    @Parameters(
            arity = "1..*",
            paramLabel = "HOST:PORT",
            description = "The admin ports of the nodes, as http://HOST:PORT, or the Redis ports of key-value"
                    + " servers. Separate them by commas or spaces.")
    private List<String> nodes = new ArrayList<>();

    @Option(names = "--timeout-millis", paramLabel = "N", defaultValue = "3000")
    private int timeoutMillis;

    @Mixin
    LoginOptions login = new LoginOptions();

    @Override
    public Integer call() throws IOException {
        OptionRange.require("--timeout-millis", timeoutMillis, 1, TIMEOUT_MILLIS_MAX);
        ClusterTable table = new ClusterTable(askAll(addresses(), readFlags(login::read)));
        table.lines().forEach(out()::println);
        checkIo(
                !table.mixesClusters(),
                "these nodes belong to different clusters; check the addresses and the reasons");
        return table.exitCode();
    }

    private List<ServerAddress> addresses() {
        List<ServerAddress> addresses = readFlags(() -> ServerAddress.parseList("addresses", String.join(",", nodes)));
        checkFlag(
                addresses.size() <= NODES_MAX, addresses.size() + " addresses are more than the allowed " + NODES_MAX);
        return addresses;
    }

    private List<InfoAnswer> askAll(List<ServerAddress> addresses, ServerLogin serverLogin) {
        ExecutorService threads = Executors.newCachedThreadPool(new DefaultThreadFactory("kv-status", true));
        try {
            List<CompletableFuture<InfoAnswer>> answers = new ArrayList<>();
            for (ServerAddress address : addresses) {
                // The socket's timeout covers neither a name lookup nor a reply that arrives slowly.
                InfoAnswer timeoutAnswer = InfoAnswer.failed(address, "timed out after " + timeoutMillis + " ms");
                answers.add(CompletableFuture.supplyAsync(
                                () -> InfoAnswer.fetch(address, serverLogin, timeoutMillis), threads)
                        .completeOnTimeout(timeoutAnswer, timeoutMillis, TimeUnit.MILLISECONDS));
            }
            return answers.stream().map(CompletableFuture::join).toList();
        } finally {
            threads.shutdown();
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.examples.cli.BadFlagException.readFlags;

import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.login.LoginOptions;
import io.paxos.examples.login.ServerLogin;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.report.InfoFields;
import java.io.IOException;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code transfer} command moves the leadership, through the admin port or the Redis port of the leader. */
@Command(
        name = "transfer",
        description = "Transfers the leadership to another voter.",
        footer = {
            "",
            "Example:",
            "  paxos-kv transfer n2 --server https://10.0.0.1:8001,https://10.0.0.2:8001 --trust cluster.public"
        })
public final class TransferCommand extends Subcommand implements Callable<Integer> {

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int SEARCH_TIMEOUT_MILLIS = 3_000;

    @Parameters(paramLabel = "ID", arity = "0..1", description = "The new leader (default: the most suitable voter).")
    private @Nullable String successor;

    @Option(names = "--server", required = true, paramLabel = "HOST:PORT")
    private String servers = "";

    @Mixin
    SecretOption secret = new SecretOption();

    @Mixin
    LoginOptions login = new LoginOptions();

    @Override
    public Integer call() throws IOException {
        List<ServerAddress> addresses = readFlags(() -> ServerAddress.parseList("--server", servers));
        String body =
                readFlags(() -> successor == null ? "" : NodeId.parse(successor).toString());
        out().println(askLeader(addresses, body, readFlags(secret::value), readFlags(login::read)));
        return 0;
    }

    /**
     * Sends the request to one node only. After a lost reply, another node may be the new leader, and transfer again.
     */
    private static String askLeader(List<ServerAddress> addresses, String body, String secret, ServerLogin login)
            throws IOException {
        ServerAddress leader = findLeader(addresses, login);
        AdminClient.AdminReply reply = leader.isHttp()
                ? new AdminClient(leader, login, TIMEOUT_MILLIS).post("/leader", body, secret)
                : sendFailover(leader, body, login);
        return reply.requireSuccess();
    }

    private static AdminClient.AdminReply sendFailover(ServerAddress leader, String successor, ServerLogin login)
            throws IOException {
        String command = successor.isEmpty() ? "FAILOVER" : "FAILOVER TO " + successor;
        String reply = login.exchange(leader.resolve(), command, TIMEOUT_MILLIS).strip();
        return new AdminClient.AdminReply(
                reply.startsWith("+"),
                reply.isEmpty() ? "no reply from " + leader : FailureText.printable(reply.substring(1)));
    }

    private static ServerAddress findLeader(List<ServerAddress> addresses, ServerLogin login) throws IOException {
        StringJoiner failures = new StringJoiner("; ");
        for (ServerAddress address : addresses) {
            InfoAnswer answer = InfoAnswer.fetch(address, login, SEARCH_TIMEOUT_MILLIS);
            InfoFields info = answer.info();
            if (info.role().equals("leader")) {
                return address;
            }
            String advice = info.has("leader") ? "ask " + info.text("leader") : "it knows no leader";
            failures.add(answer.isAnswered() ? info.text("node") + " does not lead; " + advice : answer.failure());
        }
        throw new IOException(failures.toString());
    }
}

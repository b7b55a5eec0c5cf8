// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.examples.cli.BadFlagException.readFlags;

import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.login.TrustOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Confirms a release through the admin port of any node or host, also one of another application. */
@Command(
        name = "confirm",
        description =
                "Raises the agreed release of the state machine. No member can return to an older one afterwards.",
        footer = {"", "Example:", "  paxos-kv confirm 2 --server https://10.0.0.1:8001 --trust cluster.public"})
public final class ConfirmCommand extends Subcommand implements Callable<Integer> {
    private static final int TIMEOUT_MILLIS = 30_000;

    @Parameters(paramLabel = "RELEASE", description = "The release, which all members must run.")
    private int release;

    @Option(names = "--server", required = true, paramLabel = "URL")
    private String server = "";

    @Mixin
    SecretOption secret = new SecretOption();

    @Mixin
    TrustOptions trust = new TrustOptions();

    @Override
    public Integer call() throws IOException {
        AdminClient.AdminReply reply = AdminClient.of(server, readFlags(trust::read), TIMEOUT_MILLIS)
                .post("/release", Integer.toString(release), readFlags(secret::value));
        out().println(reply.requireSuccess());
        return 0;
    }
}

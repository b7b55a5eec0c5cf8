// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.examples.cli.HelpOption;
import io.paxos.examples.cli.UsageErrors;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Confirms a release through the admin port of any node or host, also one of another application. */
@Command(
        name = "confirm",
        description =
                "Raises the agreed release of the state machine. No member can return to an older one afterwards.",
        footer = {"", "Example:", "  paxos-kv confirm 2 --server http://10.0.0.1:8001"})
public final class ConfirmCommand implements Callable<Integer> {
    private static final int TIMEOUT_MILLIS = 30_000;

    @Parameters(paramLabel = "RELEASE", description = "The release, which all members must run.")
    private int release;

    @Option(names = "--server", required = true, paramLabel = "URL")
    private String server = "";

    @Mixin
    SecretOption secret = new SecretOption();

    @Mixin
    HelpOption help = new HelpOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
        AdminClient.AdminReply reply = AdminClient.of(spec.commandLine(), server, TIMEOUT_MILLIS)
                .post("/release", Integer.toString(release), UsageErrors.read(spec.commandLine(), secret::value));
        spec.commandLine().getOut().println(reply.requireSuccess());
        spec.commandLine().getOut().flush();
        return 0;
    }
}

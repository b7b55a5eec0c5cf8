// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.journal;

import io.paxos.PaxosHost;
import io.paxos.examples.cli.Subcommand;
import io.paxos.internal.storage.IoFailures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The command {@code journal settle}, which does for a crashed host what an orderly stop would have done. */
@Command(
        name = "settle",
        description = "Moves a crashed host's last records from its host log into its replicas.",
        footer = {
            "",
            "Run it as the server's user, before a rollback or before you copy a single replica.",
            "Exit code: 0 settled; 1 not settled; 2 invalid flags."
        })
final class SettleCommand extends Subcommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIR", description = "The directory of a stopped host with groups.")
    private Path directory = Path.of("");

    @Override
    public Integer call() {
        try {
            PaxosHost.settle(directory);
        } catch (IOException failed) {
            err().println(spec.qualifiedName() + ": " + IoFailures.describe(failed));
            return 1;
        }
        out().println(directory + " is settled: each replica now holds its whole log.");
        return 0;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.journal;

import io.paxos.examples.cli.HelpOption;
import io.paxos.host.HostLogSettlement;
import io.paxos.runtime.FileHostStorage;
import io.paxos.storage.FileStorage;
import io.paxos.storage.IoFailures;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code journal settle}, which does for a crashed host what an orderly stop would have done. */
@Command(
        name = "settle",
        description = "Moves a crashed host's last records from its host log into its replicas.",
        footer = {
            "",
            "Run it as the server's user, before a rollback or before you copy a single replica.",
            "Exit code: 0 settled; 1 not settled; 2 invalid flags."
        })
final class SettleCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIR", description = "The directory of a stopped host with groups.")
    private Path directory = Path.of("");

    @Mixin
    HelpOption help = new HelpOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        List<String> problems = settle();
        problems.forEach(problem -> spec.commandLine().getErr().println(spec.qualifiedName() + ": " + problem));
        if (problems.isEmpty()) {
            spec.commandLine().getOut().println(directory + " is settled: each replica now holds its whole log.");
        }
        return problems.isEmpty() ? 0 : 1;
    }

    private List<String> settle() {
        try {
            if (HostFiles.of(directory).isEmpty()) {
                return List.of(directory + " is not the directory of a host with groups");
            }
            Closeable lock = new FileStorage(directory).lock("lock");
            try (lock) {
                var replicas = new FileHostStorage(directory);
                List<String> problems = HostLogSettlement.settle(replicas);
                replicas.deleteUnusedLocks();
                return problems;
            }
        } catch (IOException failed) {
            return List.of(directory + ": " + IoFailures.describe(failed));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import io.paxos.examples.cli.HelpOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code log}, which reads the log of a running cluster through {@code PaxosClient}. */
@Command(
        name = "log",
        subcommands = {LogTailCommand.class, LogCopyCommand.class, LogReleaseCommand.class},
        description = {
            "Reads the applied commands of a running cluster.",
            "The servers need --client-port and --log-reads."
        })
public final class LogCommand implements Runnable {

    @Mixin
    HelpOption help = new HelpOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing: tail, copy or release");
    }
}

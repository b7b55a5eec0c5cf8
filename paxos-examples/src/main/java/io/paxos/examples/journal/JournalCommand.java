// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.journal;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code journal}, which inspects a node's directory without changing it. */
@Command(
        name = "journal",
        subcommands = {InspectCommand.class, VerifyCommand.class},
        description = {
            "Inspects the directory of a stopped node, or a copy of it, without changing it.",
            "It runs the recovery code, and reports what a start would do."
        })
public final class JournalCommand implements Runnable {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    @SuppressWarnings("UnusedVariable") // read by picocli
    private boolean help;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Creates the command. */
    public JournalCommand() {}

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing: inspect or verify");
    }
}

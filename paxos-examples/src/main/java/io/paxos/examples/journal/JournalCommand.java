// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.journal;

import io.paxos.examples.cli.HelpOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code journal}, which inspects a node's directory, or settles that of a host. */
@Command(
        name = "journal",
        subcommands = {InspectCommand.class, VerifyCommand.class, SettleCommand.class},
        description = {
            "Inspects the directory of a stopped node, or a copy of it. Only settle changes it.",
            "It runs the recovery code, and reports what a start would do."
        })
public final class JournalCommand implements Runnable {

    @Mixin
    HelpOption help = new HelpOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Creates the command. */
    public JournalCommand() {}

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing: inspect, verify or settle");
    }
}

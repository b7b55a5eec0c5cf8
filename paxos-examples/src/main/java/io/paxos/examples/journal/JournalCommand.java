// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.journal;

import io.paxos.examples.cli.Subcommand;
import picocli.CommandLine.Command;

/** The command {@code journal}, which inspects a node's directory, or settles that of a host. */
@Command(
        name = "journal",
        subcommands = {InspectCommand.class, VerifyCommand.class, SettleCommand.class},
        description = {
            "Inspects the directory of a stopped node, or a copy of it. Only settle changes it.",
            "It runs the recovery code, and reports what a start would do."
        })
public final class JournalCommand extends Subcommand {}

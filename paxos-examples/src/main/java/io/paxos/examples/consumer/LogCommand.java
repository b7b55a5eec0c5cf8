// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import io.paxos.examples.cli.Subcommand;
import picocli.CommandLine.Command;

/** The command {@code log}, which reads the log of a running cluster through {@code PaxosClient}. */
@Command(
        name = "log",
        subcommands = {LogTailCommand.class, LogCopyCommand.class, LogReleaseCommand.class},
        description = {
            "Reads the applied commands of a running cluster.",
            "The servers need --client-port and --log-reads."
        })
public final class LogCommand extends Subcommand {}

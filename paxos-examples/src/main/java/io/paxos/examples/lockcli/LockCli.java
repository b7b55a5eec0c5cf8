// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lockcli;

import io.paxos.examples.cli.Subcommand;
import picocli.CommandLine.Command;

/** {@code lock}: the server and the client commands of the lock service. */
@Command(
        name = "lock",
        subcommands = {ServeCommand.class, AcquireCommand.class, ReleaseCommand.class, WatchCommand.class},
        description = {
            "A lock service with leases and fencing tokens.",
            "A holder can outlive its lease. Send the token with each write, and let the storage" + " check it."
        },
        footer = {
            "",
            "Example, after 'lock serve' on this machine. Other machines need --trust and a login:",
            "  TOKEN=$(paxos-kv lock acquire backup --servers 127.0.0.1:7301 --lease-millis 60000)",
            "  paxos-kv lock release backup $TOKEN --servers 127.0.0.1:7301"
        })
public final class LockCli extends Subcommand {}

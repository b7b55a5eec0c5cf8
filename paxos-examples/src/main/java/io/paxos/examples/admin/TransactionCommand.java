// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.transport.netty.internal.operator.LayoutRequest;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The {@code transaction} commands. */
@Command(
        name = "transaction",
        scope = ScopeType.INHERIT,
        sortOptions = false,
        description = "Lists or resolves the transactions and messages across groups.",
        footer = {"", LayoutOptions.EXIT_CODES})
public final class TransactionCommand {
    @Mixin
    LayoutOptions options = new LayoutOptions();

    @Command(
            name = "list",
            description = "Prints old locks, open transactions and outboxes. Fails if a group does not answer.")
    int list() throws IOException {
        return options.listTransactions() ? 0 : 1;
    }

    @Command(name = "resolve", description = "Removes a coordinator's locks from a group. This can break atomicity.")
    int resolve(
            @Parameters(paramLabel = "GROUP", description = "The group that has the locks.") String group,
            @Option(names = "--coordinator", required = true, paramLabel = "N") String coordinator,
            @Option(names = "--force") boolean force)
            throws IOException, InterruptedException {
        List<String> words =
                force ? List.of("resolve", group, coordinator, "force") : List.of("resolve", group, coordinator);
        return options.change(words, LayoutRequest::parseTransaction, new LayoutOptions.WaitOption());
    }
}

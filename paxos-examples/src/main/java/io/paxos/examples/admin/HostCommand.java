// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.examples.cli.BadFlagException.checkFlag;

import io.paxos.transport.netty.internal.operator.LayoutRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The {@code host} commands. */
@Command(
        name = "host",
        scope = ScopeType.INHERIT,
        sortOptions = false,
        description = "Lists, adds, drains or replaces the hosts of a cluster with groups.",
        footer = {"", LayoutOptions.EXIT_CODES})
public final class HostCommand {
    @Mixin
    LayoutOptions options = new LayoutOptions();

    @Command(name = "list", description = "Prints the hosts, and how many groups each holds and leads.")
    void list() throws IOException {
        options.list();
    }

    @Command(
            name = "add",
            description = "Adds a host that runs with --join, and moves replicas to it. Cancels a drain.")
    int add(
            @Parameters(paramLabel = "ID", description = "The new host, such as n7.") String host,
            @Parameters(paramLabel = "HOST:PORT", description = "Its member address.") String address,
            @Option(names = "--zone", paramLabel = "ZONE") @Nullable String zone,
            @Option(names = "--witness") boolean witness,
            @Mixin LayoutOptions.WaitOption wait)
            throws IOException, InterruptedException {
        return change(witness ? List.of("add", host, address, "WITNESS") : List.of("add", host, address), zone, wait);
    }

    @Command(name = "drain", description = "Moves all replicas off a host, which may be dead, and removes it.")
    int drain(
            @Parameters(paramLabel = "ID", description = "The host, such as n2.") String host,
            @Option(names = "--force") boolean force,
            @Mixin LayoutOptions.WaitOption wait)
            throws IOException, InterruptedException {
        return change(force ? List.of("drain", host, "FORCE") : List.of("drain", host), null, wait);
    }

    @Command(name = "replace", description = "Gives the host's votes to its new directory, or to another host.")
    int replace(
            @Parameters(paramLabel = "ID", description = "The host, such as n3.") String host,
            @Parameters(paramLabel = "NEW-ID", arity = "0..1", description = "The host that replaces it.") @Nullable
                    String successor,
            @Parameters(paramLabel = "HOST:PORT", arity = "0..1", description = "That host's member address.") @Nullable
                    String address,
            @Option(names = "--zone", paramLabel = "ZONE") @Nullable String zone,
            @Mixin LayoutOptions.WaitOption wait)
            throws IOException, InterruptedException {
        checkFlag(successor != null || zone == null, "--zone needs a new host; change a zone with host add");
        return change(MemberCommand.replacementOf(host, successor, address), zone, wait);
    }

    private int change(List<String> arguments, @Nullable String zone, LayoutOptions.WaitOption wait)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(arguments);
        if (zone != null) {
            words.addAll(List.of("ZONE", LayoutRequest.encode(zone)));
        }
        return options.change(words, LayoutRequest::parseHost, wait);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.examples.cli.BadFlagException.checkFlag;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.transport.netty.internal.operator.LayoutRequest;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The {@code group} commands. */
@Command(
        name = "group",
        scope = ScopeType.INHERIT,
        sortOptions = false,
        description = "Lists, moves, splits or restores the groups of a cluster.",
        footer = {"", LayoutOptions.EXIT_CODES})
public final class GroupCommand {
    @Mixin
    LayoutOptions options = new LayoutOptions();

    @Command(name = "list", description = "Prints the hash slots, hosts, size and load of each group.")
    void list() throws IOException {
        options.list();
    }

    @Command(name = "move", description = "Moves a group to these hosts, and pins it there. The first one leads.")
    int move(
            @Parameters(paramLabel = "GROUP", description = "The group's number.") String group,
            @Parameters(paramLabel = "HOSTS", description = "One host for each replica, such as n4,n5,n1.")
                    String hosts,
            @Mixin LayoutOptions.WaitOption wait)
            throws IOException, InterruptedException {
        return options.change(List.of("move", group, hosts), LayoutRequest::parseGroup, wait);
    }

    @Command(name = "unpin", description = "Lets the cluster place a group again.")
    int unpin(
            @Parameters(paramLabel = "GROUP", description = "The group's number.") String group,
            @Mixin LayoutOptions.WaitOption wait)
            throws IOException, InterruptedException {
        return options.change(List.of("unpin", group), LayoutRequest::parseGroup, wait);
    }

    @Command(name = "split", description = "Gives the upper hash slots of a group to a new one, while it serves.")
    int split(
            @Parameters(paramLabel = "GROUP", arity = "0..1", description = "The group's number.") @Nullable
                    String group,
            @Option(names = "--at", paramLabel = "SLOT") @Nullable String boundary,
            @Option(names = "--to", paramLabel = "COUNT") @Nullable String count,
            @Option(names = "--cancel") boolean cancels,
            @Mixin LayoutOptions.WaitOption wait)
            throws IOException, InterruptedException {
        checkFlag(
                (group == null) != (count == null), "name either a group or --to, as in 'split 7' or 'split --to 64'");
        if ((boundary == null ? 0 : 1) + (count == null ? 0 : 1) + (cancels ? 1 : 0) > 1) {
            throw new BadFlagException("--at, --to and --cancel exclude each other");
        }
        List<String> words;
        if (group == null) {
            words = List.of("split", "to", Objects.requireNonNull(count));
        } else if (cancels) {
            words = List.of("split", group, "cancel");
        } else {
            words = List.of("split", group, "at", boundary == null ? options.boundaryOf(group) : boundary);
        }
        return options.change(words, LayoutRequest::parseGroup, wait);
    }

    @Command(name = "restore", description = "Replaces a group's data. Its writes since the backup are lost.")
    int restore(
            @Parameters(paramLabel = "GROUP", description = "The group's number, or all for every stopped group.")
                    String group,
            @Option(names = "--from", required = true, paramLabel = "FILE|DIR") String source,
            @Option(names = "--force") boolean force,
            @Mixin LayoutOptions.WaitOption wait)
            throws IOException, InterruptedException {
        checkFlag(!source.isEmpty(), "--from: the path is empty");
        String path = new File(source).getAbsolutePath();
        List<String> words = new ArrayList<>(List.of("restore", group, LayoutRequest.encode(path)));
        if (force) {
            words.add("force");
        }
        return options.change(words, LayoutRequest::parseGroup, wait);
    }
}

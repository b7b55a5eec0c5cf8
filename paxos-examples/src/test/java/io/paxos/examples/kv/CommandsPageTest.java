// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.examples.manual.MarkdownPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Compares {@code docs/reference/commands.md} with the command line and with the routes of the admin port. */
class CommandsPageTest {
    private static final Path ADMIN_SOURCES =
            Path.of("../paxos-transport-netty/src/main/java/io/paxos/transport/netty/admin");

    private final MarkdownPage page = MarkdownPage.read("docs/reference/commands.md");

    @Test
    void thePageListsExactlyTheCommands() {
        Set<String> existing = new TreeSet<>(commands().keySet());
        existing.add("backup"); // It has a subcommand, and is a command itself.
        Set<String> listed = new TreeSet<>();
        for (String title : List.of("Operate one log", "Operate groups", "Examples and measurements")) {
            listed.addAll(MarkdownPage.findAll(
                    "(?m)^\\| `([a-z ]+)` \\|", page.section(title).text()));
        }

        assertEquals(existing, listed);
    }

    @Test
    void thePageListsExactlyTheFurtherExitCodesOfTheHelp() {
        commands().forEach((name, command) -> {
            String help = command.getUsageMessage(CommandLine.Help.Ansi.OFF);
            Set<String> inHelp = new TreeSet<>();
            for (String passage : MarkdownPage.findAll("(?s)(?:Exit codes?:|Exits with)(.*?)(?:\\R\\R|$)", help)) {
                inHelp.addAll(MarkdownPage.findAll("\\b([3-9]) ", passage));
            }
            String row = "(?m)^\\| [^|]*`(?:%s|%s)`[^|]*\\| ([3-9]) \\|".formatted(name, name.split(" ", -1)[0]);

            assertEquals(
                    inHelp,
                    new TreeSet<>(
                            MarkdownPage.findAll(row, page.section("Exit codes").text())),
                    name);
        });
    }

    @Test
    void thePageListsExactlyThePathsOfTheAdminPort() throws IOException {
        String source = Files.readString(ADMIN_SOURCES.resolve("AdminPath.java"));
        Set<String> existing = new TreeSet<>(MarkdownPage.findAll("\"(/[a-z-]*)\"", source));

        assertEquals(existing, new TreeSet<>(MarkdownPage.findAll("`(?:GET|POST) (/[a-z-]*)`", page.text())));
    }

    @Test
    void theGuidesUseOnlyExistingCommandsAndOptions() throws IOException {
        CommandLine tool = Main.commandLine();
        List<String> unknown = new ArrayList<>();
        for (MarkdownPage guide : MarkdownPage.guides()) {
            List<String> lines = new ArrayList<>(MarkdownPage.findAll(
                    "(?m)^ *(?:\\$ )?paxos-kv ([^#\\n]+)", guide.text().replace("\\\n", " ")));
            for (String span : guide.codeSpans()) { // The prose often omits paxos-kv, as in "member add".
                lines.addAll(MarkdownPage.findAll(
                        "^(?:paxos-kv |(?=(?:member|host|group|command|journal|transaction) [a-z]+(?: |$)))(.+)",
                        span));
            }
            lines.stream().filter(line -> !exists(tool, line)).forEach(line -> unknown.add(guide.file() + ": " + line));
        }

        assertEquals(List.of(), unknown);
    }

    /** Returns whether the first words name a command, which has each of the options. */
    private static boolean exists(CommandLine tool, String line) {
        CommandLine command = tool;
        for (String word : line.split("\\s+", -1)) {
            if (command.getSubcommands().containsKey(word)) {
                command = command.getSubcommands().get(word);
            } else if (word.startsWith("--")) {
                if (!command.getCommandSpec().optionsMap().containsKey(word.split("=", -1)[0])) {
                    return false;
                }
            } else if (!command.getSubcommands().isEmpty()
                    && !command.getCommandName().equals("backup")) {
                return false;
            }
        }
        return true;
    }

    /** Returns the visible commands that have no visible subcommand, by their full names. */
    private static Map<String, CommandLine> commands() {
        Map<String, CommandLine> found = new TreeMap<>();
        visibleChildrenOf(Main.commandLine()).forEach((name, command) -> {
            Map<String, CommandLine> children = visibleChildrenOf(command);
            children.forEach((childName, child) -> found.put(name + " " + childName, child));
            if (children.isEmpty()) {
                found.put(name, command);
            }
        });
        return found;
    }

    private static Map<String, CommandLine> visibleChildrenOf(CommandLine parent) {
        Map<String, CommandLine> children = new TreeMap<>(parent.getSubcommands());
        children.values()
                .removeIf(child -> child.getCommandSpec().usageMessage().hidden());
        return children;
    }
}

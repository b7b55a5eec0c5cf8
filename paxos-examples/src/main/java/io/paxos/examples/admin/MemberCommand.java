// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;
import static io.paxos.examples.cli.BadFlagException.validateFlags;

import io.paxos.examples.admin.ChangeClient.ChangeEnd;
import io.paxos.examples.admin.ChangeClient.ChangeKind;
import io.paxos.examples.admin.ChangeClient.ChangeReport;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.kv.Main;
import io.paxos.transport.netty.internal.operator.MemberListing;
import io.paxos.transport.netty.internal.operator.MemberRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The {@code member} commands. Results go to standard output, and progress goes to standard error. */
@Command(
        name = "member",
        scope = ScopeType.INHERIT,
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false,
        description = "Lists or changes the members of a running cluster.",
        footer = {
            "",
            "Exit codes: 0 done, 1 refused or not sent, 2 wrong arguments, 3 open (the change may still happen)."
        })
public final class MemberCommand {

    /** The options of every change. */
    static final class ChangeOptions {
        @Option(names = "--quorums", paramLabel = "Q1,Q2", descriptionKey = "member.quorums")
        private @Nullable String quorums;

        @Option(names = "--base-version", paramLabel = "N")
        private @Nullable Long baseVersion;

        @Option(names = "--force", descriptionKey = "member.force")
        private boolean force;

        @Option(names = "--ignore-holds")
        private boolean ignoresHolds;

        @Option(names = "--wait", paramLabel = "SECONDS", descriptionKey = "member.wait")
        private @Nullable Integer waitSeconds;
    }

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Command(name = "list", description = "Prints the members. Ask the leader to see the lag of all of them.")
    void list() throws IOException {
        ports().list().print(spec.commandLine().getOut());
    }

    @Command(name = "add", description = "Adds a node that runs with --join. It votes once it has caught up.")
    int add(
            @Parameters(paramLabel = "ID", description = "The new node, such as n4.") String node,
            @Parameters(paramLabel = "HOST:PORT", description = "Its member address.") String address,
            @Option(names = "--learner") boolean learner,
            @Option(names = "--witness") boolean witness,
            @Mixin ChangeOptions options)
            throws IOException, InterruptedException {
        checkFlag(!learner || !witness, "--witness: a witness votes, so omit --learner");
        String role = learner ? "LEARNER" : "WITNESS";
        return change(
                learner || witness ? List.of("add", node, address, role) : List.of("add", node, address), options);
    }

    @Command(name = "replace", description = "Gives a vote to the voter's new directory, or to another node.")
    int replace(
            @Parameters(paramLabel = "ID", description = "The voter, such as n3.") String node,
            @Parameters(paramLabel = "NEW-ID", arity = "0..1", description = "The node that replaces it.") @Nullable
                    String successor,
            @Parameters(paramLabel = "HOST:PORT", arity = "0..1", description = "That node's member address.") @Nullable
                    String address,
            @Mixin ChangeOptions options)
            throws IOException, InterruptedException {
        return change(replacementOf(node, successor, address), options);
    }

    /** Returns the words of a request that replaces a member or a host. */
    static List<String> replacementOf(String node, @Nullable String successor, @Nullable String address) {
        checkFlag(successor == null || address != null, "the address of " + successor + " is missing");
        return successor == null ? List.of("replace", node) : List.of("replace", node, successor, address);
    }

    @Command(name = "remove", description = "Removes a voter or a learner.")
    int remove(
            @Parameters(paramLabel = "ID", description = "The member, such as n3.") String node,
            @Mixin ChangeOptions options)
            throws IOException, InterruptedException {
        return change(List.of("remove", node), options);
    }

    @Command(name = "promote", description = "Makes a learner a voter.")
    int promote(
            @Parameters(paramLabel = "ID", description = "The member, such as n3.") String node,
            @Mixin ChangeOptions options)
            throws IOException, InterruptedException {
        return change(List.of("promote", node), options);
    }

    @Command(name = "demote", description = "Makes a voter a learner.")
    int demote(
            @Parameters(paramLabel = "ID", description = "The member, such as n3.") String node,
            @Mixin ChangeOptions options)
            throws IOException, InterruptedException {
        return change(List.of("demote", node), options);
    }

    @Command(name = "set", description = "Replaces all voters in one step.")
    int set(
            @Parameters(paramLabel = "VOTERS", description = "n4=host:port,n5=host:port,...") String voters,
            @Mixin ChangeOptions options)
            throws IOException, InterruptedException {
        ClusterOption parsed = readFlags(() -> ClusterOption.parse(voters));
        return change(List.of("set", parsed.toString()), options); // every release reads this form
    }

    @Command(name = "quorums", description = "Changes the quorums.")
    int quorums(
            @Parameters(paramLabel = "SIZES", description = "majority, or two sizes such as 4,2.") String sizes,
            @Mixin ChangeOptions options)
            throws IOException, InterruptedException {
        return change(List.of("quorums", sizes), options);
    }

    private int change(List<String> edit, ChangeOptions options) throws IOException, InterruptedException {
        String request = requestOf(edit, options);
        CommandPorts ports = ports();
        MemberListing before = ports.list();
        long base = options.baseVersion == null ? before.version() : options.baseVersion;
        Duration wait = options.waitSeconds == null ? null : Duration.ofSeconds(options.waitSeconds);
        String name = spec.qualifiedName() + " " + edit.get(0);
        DepartingHolds holds = DepartingHolds.find(edit, before, ports);
        if (!holds.held().isEmpty() && !options.ignoresHolds) {
            printToError(name + ": refused: " + String.join("; ", holds.held())
                    + ". Let these readers catch up on the remaining members, and then add --ignore-holds");
            return ChangeEnd.REFUSED.exitCode;
        }
        holds.held().forEach(text -> printToError("warning: " + text));
        holds.unchecked()
                .forEach(node -> printToError("holds on " + node + " are not checked: it is down, or not in --server"));
        if (before.summary().containsKey("retention")
                && List.of("remove", "replace", "set").contains(edit.get(0))) {
            printToError("warning: the retained log does not move to new members. If readers need its older entries,"
                    + " run 'log copy' before you delete the last old directory");
        }
        printToError("changing version " + base);
        ChangeReport report = new ChangeClient(ports, request + " BASE " + base, ChangeKind.MEMBERSHIP)
                .run(wait, text -> printToError("waiting: " + text));
        if (report.end() == ChangeEnd.DONE) {
            printResult(report, before, ports);
            return 0;
        }
        if (report.end() == ChangeEnd.OPEN) {
            printToError("The change may still take effect. To continue, repeat it with --base-version " + base);
        }
        printToError(name + ": " + report.end().label + ": " + report.text());
        return report.end().exitCode;
    }

    /** Checks the arguments, and returns them in the syntax of {@code MEMBER}. */
    private String requestOf(List<String> edit, ChangeOptions options) {
        Long base = options.baseVersion;
        checkFlag(base == null || base >= 1, "--base-version: " + base + " is below 1");
        Integer wait = options.waitSeconds;
        checkFlag(wait == null || wait >= 0, "--wait: " + wait + " is negative");
        List<String> words = new ArrayList<>(edit);
        if (options.quorums != null) {
            words.addAll(List.of("QUORUMS", options.quorums));
        }
        if (options.force) {
            words.add("FORCE");
        }
        validateFlags(() -> MemberRequest.parse(words));
        // Valid arguments may contain spaces. Remove them, because the server splits the request at spaces.
        return words.stream()
                .map(word -> word.replaceAll("\\p{javaWhitespace}", ""))
                .collect(Collectors.joining(" "));
    }

    private void printResult(ChangeReport report, MemberListing before, CommandPorts ports) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(report.text());
        try {
            MemberListing after = ports.list();
            for (String node : before.nodes()) {
                if (after.version() >= before.version() && !after.nodes().contains(node)) {
                    out.println(node + " may be stopped now; delete its directory");
                }
            }
        } catch (IOException e) {
            printToError("cannot list the new members: " + e.getMessage());
        }
    }

    private CommandPorts ports() {
        return readFlags(() -> connection.ports("MEMBER"));
    }

    private void printToError(String line) {
        spec.commandLine().getErr().println(line);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;
import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.examples.admin.ChangeClient.ChangeEnd;
import io.paxos.examples.admin.ChangeClient.ChangeKind;
import io.paxos.examples.admin.ChangeClient.ChangeReport;
import io.paxos.examples.admin.PortReply.Code;
import io.paxos.examples.cli.BadFlagException;
import io.paxos.transport.netty.internal.operator.GroupLoads;
import io.paxos.transport.netty.internal.operator.LayoutRequest;
import io.paxos.transport.netty.internal.operator.MemberListing;
import io.paxos.transport.netty.internal.operator.TransactionRequests;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * The options of the commands {@code host}, {@code group} and {@code transaction}, and their common steps. Results go
 * to standard output, and progress goes to standard error.
 */
final class LayoutOptions {
    static final String EXIT_CODES =
            "Exit codes: 0 done, 1 refused, failed or not sent, 2 wrong arguments, 3 open (it may still happen).";

    /** The option of every change. */
    static final class WaitOption {
        @Option(names = "--wait", paramLabel = "SECONDS", descriptionKey = "layout.wait")
        private @Nullable Integer seconds;
    }

    @Mixin
    ConnectionOptions connection = new ConnectionOptions();

    @Option(
            names = {"-h", "--help"},
            scope = ScopeType.INHERIT,
            usageHelp = true,
            description = "Show this help.")
    boolean showsHelp;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    void list() throws IOException {
        CommandPorts ports = ports();
        MemberListing listing = ports.list();
        if (ports.servers().size() > 1 && GroupLoads.lacksLoad(listing)) {
            listing = GroupLoads.withLoadsOf(listing, ports.listEach());
        }
        Map<String, String> summary = listing.summary();
        PrintWriter out = spec.commandLine().getOut();
        out.println(summary.get("groups") + " groups, " + summary.get("moving") + " moving, " + listing.source());
        listing.printTable(out);
        GroupLoads.notesOf(listing).forEach(out::println);
    }

    /** Returns whether the listing covers all groups. */
    boolean listTransactions() throws IOException {
        boolean isComplete =
                TransactionRequests.print(ports().list(), spec.commandLine().getOut());
        if (!isComplete) {
            printToError(spec.qualifiedName() + " list: incomplete: some groups did not answer");
        }
        return isComplete;
    }

    /** Returns where to split a group. With a fixed boundary, a repeated request cannot split it a second time. */
    String boundaryOf(String group) throws IOException {
        var _ = readFlags(() -> LayoutRequest.parseGroup(List.of("split", group.strip())));
        MemberListing listing = ports().list();
        checkIo(listing.isConfirmed(), "not sent: group 0, which stores the placement, has no quorum");
        long number = Long.parseLong(group.strip());
        boolean exists =
                listing.members().stream().anyMatch(row -> Long.toString(number).equals(row.get("group")));
        String problem = exists ? " has fewer than two hash slots" : " does not exist";
        return Long.toString(
                GroupLoads.boundaryOf(listing, number).orElseThrow(() -> new IOException("group " + number + problem)));
    }

    /** Checks the arguments, stores the goal and follows it. Returns the exit code. */
    int change(List<String> arguments, Function<List<String>, LayoutRequest> parser, WaitOption wait)
            throws IOException, InterruptedException {
        checkFlag(wait.seconds == null || wait.seconds >= 0, "--wait: " + wait.seconds + " is negative");
        List<String> words = arguments.stream()
                .map(word -> word.strip().replaceAll("\\s*,\\s*", ","))
                .toList();
        LayoutRequest request = readFlags(() -> parser.apply(words));
        CommandPorts ports = ports();
        if (!request.isRepeatable() && ports.servers().size() > 1) {
            throw new BadFlagException(
                    "--server: name only " + (isResolve(words) ? "one host" : "the host that has the files"));
        }
        // A restore often follows the first start of its host, which has no listing yet.
        if (request.isRepeatable() || !ports.ask(ports.current(), null).is(Code.TRYAGAIN, Code.LOADING)) {
            var _ = ports.list(); // fails at once if no host answers, and selects one that has a quorum
        }
        ChangeKind kind = request.isRepeatable() ? ChangeKind.GOAL : ChangeKind.RESTORE;
        ChangeClient client = new ChangeClient(ports, String.join(" ", words), kind);
        ChangeReport report = client.run(
                wait.seconds == null ? null : Duration.ofSeconds(wait.seconds),
                text -> printToError("waiting: " + text));
        if (report.end() == ChangeEnd.DONE) {
            spec.commandLine().getOut().println(report.text());
            return 0;
        }
        if (report.end() == ChangeEnd.OPEN) {
            printToError(adviceFor(request, words, client));
        }
        printToError(spec.qualifiedName() + " " + words.get(0) + ": " + report.end().label + ": " + report.text());
        return report.end().exitCode;
    }

    private static boolean isResolve(List<String> words) {
        return words.get(0).equals("resolve");
    }

    private static String adviceFor(LayoutRequest request, List<String> words, ChangeClient client) {
        if (isResolve(words)) {
            return "The locks may be removed. Check 'transaction list' before you repeat the command.";
        }
        if (words.get(0).equals("split") && words.contains("at")) {
            return "The split may continue. Follow it with --at " + words.get(3)
                    + "; without that, it may split again.";
        }
        if (!request.isRepeatable()) {
            return "The restore may continue. Check 'group list' first: a second restore discards newer writes.";
        }
        return client.isStored()
                ? "The goal is stored, and the cluster continues. Repeat the command to follow it."
                : "The goal may be stored. Repeating the command is harmless.";
    }

    private CommandPorts ports() {
        return readFlags(() -> connection.ports(spec.name().toUpperCase(Locale.ROOT)));
    }

    private void printToError(String line) {
        spec.commandLine().getErr().println(line);
    }
}

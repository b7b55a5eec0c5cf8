// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.examples.admin.ChangeClient.ChangeEnd;
import io.paxos.examples.admin.ChangeClient.ChangeKind;
import io.paxos.examples.admin.ChangeClient.ChangeReport;
import io.paxos.examples.cli.UsageErrors;
import io.paxos.transport.netty.admin.member.LayoutRequest;
import io.paxos.transport.netty.admin.member.MemberListing;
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
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * The options of the commands {@code host} and {@code group}, and their common steps. Results go to standard output,
 * and progress goes to standard error.
 */
final class LayoutOptions {
    static final String EXIT_CODES =
            "Exit codes: 0 done, 1 refused, failed or not sent, 2 wrong arguments, 3 open (it may still happen).";

    /** The option of every change. */
    static final class WaitOption {
        @Option(
                names = "--wait",
                paramLabel = "SECONDS",
                description = "Time to wait for the goal (default: 600, or less if you must act first).")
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
        MemberListing listing = ports().list();
        Map<String, String> summary = listing.summary();
        PrintWriter out = spec.commandLine().getOut();
        out.println(summary.get("groups") + " groups, " + summary.get("moving") + " moving, " + listing.source());
        listing.printTable(out);
        out.flush();
    }

    /** Checks the arguments, stores the goal and follows it. Returns the exit code. */
    int change(List<String> arguments, Function<List<String>, LayoutRequest> parser, WaitOption wait)
            throws IOException, InterruptedException {
        if (wait.seconds != null && wait.seconds < 0) {
            throw usageError("--wait: " + wait.seconds + " is negative");
        }
        List<String> words = arguments.stream()
                .map(word -> word.strip().replaceAll("\\s*,\\s*", ","))
                .toList();
        LayoutRequest request = UsageErrors.read(spec.commandLine(), () -> parser.apply(words));
        CommandPorts ports = ports();
        if (!request.isRepeatable() && ports.servers().size() > 1) {
            throw usageError("--server: name only the host that has the files");
        }
        var unused = ports.list(); // fails at once if no host answers, and selects one that has a quorum
        ChangeKind kind = request.isRepeatable() ? ChangeKind.GOAL : ChangeKind.RESTORE;
        ChangeClient client = new ChangeClient(ports, String.join(" ", words), kind);
        ChangeReport report = client.run(
                wait.seconds == null ? null : Duration.ofSeconds(wait.seconds),
                text -> printToError("waiting: " + text));
        if (report.end() == ChangeEnd.DONE) {
            spec.commandLine().getOut().println(report.text());
            spec.commandLine().getOut().flush();
            return 0;
        }
        if (report.end() == ChangeEnd.OPEN) {
            printToError(adviceFor(request, client));
        }
        printToError(spec.qualifiedName() + " " + words.get(0) + ": " + report.end().label + ": " + report.text());
        return report.end().exitCode;
    }

    private static String adviceFor(LayoutRequest request, ChangeClient client) {
        if (!request.isRepeatable()) {
            return "The restore may continue. Check 'group list' first: a second restore discards newer writes.";
        }
        return client.isStored()
                ? "The goal is stored, and the cluster continues. Repeat the command to follow it."
                : "The goal may be stored. Repeating the command is harmless.";
    }

    private CommandPorts ports() {
        return UsageErrors.read(
                spec.commandLine(), () -> connection.ports(spec.name().toUpperCase(Locale.ROOT)));
    }

    private void printToError(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }

    ParameterException usageError(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}

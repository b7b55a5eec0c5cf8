// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.journal;

import io.paxos.examples.cli.Subcommand;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.internal.inspection.DirectoryReport;
import io.paxos.internal.journal.InspectedJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The command {@code journal verify}. It prints damage and verdict, and returns the verdict as its exit code. */
@Command(
        name = "verify",
        sortOptions = false,
        exitCodeOnInvalidInput = DirectoryInspection.EXIT_NO_VERDICT,
        exitCodeOnExecutionException = DirectoryInspection.EXIT_NO_VERDICT,
        description = "Verifies every record and snapshot, and reports what a start would do.",
        footer = {
            "",
            "Exit code: 0 sound (an unacknowledged torn tail is no damage);",
            "           1 damage that a start repairs, from the other members if necessary;",
            "           2 a start would be refused;",
            "           3 not judged: a node runs on it, there is no journal, or a flag is wrong.",
            "For a host, it is the highest code of its logs."
        })
final class VerifyCommand extends Subcommand implements Callable<Integer> {

    private static final int SOUND = 0;
    private static final int DAMAGED = 1;
    private static final int REFUSED = 2;

    @Parameters(paramLabel = "DIR", description = "The directory of a node, or of a host with groups.")
    private Path directory = Path.of("");

    @Override
    public Integer call() throws IOException {
        HostFiles host = HostFiles.of(directory).orElse(null);
        if (host == null) {
            return verify(directory);
        }
        int worst = SOUND;
        int unsound = 0;
        for (Path log : host.logs()) {
            out().println(log + ":");
            int verdict = verify(log);
            worst = Math.max(worst, verdict);
            unsound += verdict == SOUND ? 0 : 1;
        }
        out().println((host.logs().size() - unsound) + " of the " + host.logs().size() + " logs of " + host.host()
                + " are sound.");
        return worst;
    }

    private int verify(Path log) {
        DirectoryInspection inspection = new DirectoryInspection(log, out(), err(), spec.qualifiedName());
        InspectedJournal result = inspection.readJournal(new DirectoryInspection.Progress(inspection));
        if (result == null) {
            return DirectoryInspection.EXIT_NO_VERDICT;
        }
        var prepared = inspection.prepareReport(result, null);
        DirectoryReport report = prepared.report();
        report.printDamage();
        if (result.verdict() == InspectedJournal.Verdict.SOUND && !prepared.isComplete()) {
            return DirectoryInspection.EXIT_NO_VERDICT;
        }
        report.printVerdict();
        return switch (result.verdict()) {
            case SOUND -> report.hasDamagedSnapshot() ? DAMAGED : SOUND;
            case DAMAGED -> DAMAGED;
            case REFUSED -> REFUSED;
            case RUNNING, NO_JOURNAL -> DirectoryInspection.EXIT_NO_VERDICT;
        };
    }
}

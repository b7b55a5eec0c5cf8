// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.journal;

import io.paxos.examples.cli.HelpOption;
import io.paxos.journal.JournalInspection;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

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
            "           3 not judged: a node runs on it, there is no journal, or a flag is wrong."
        })
final class VerifyCommand implements Callable<Integer> {

    private static final int SOUND = 0;
    private static final int DAMAGED = 1;
    private static final int REFUSED = 2;

    @Parameters(paramLabel = "DIR", description = "The node's directory.")
    private Path directory = Path.of("");

    @Mixin
    HelpOption help = new HelpOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        DirectoryInspection inspection = new DirectoryInspection(
                directory, spec.commandLine().getOut(), spec.commandLine().getErr(), spec.qualifiedName());
        JournalInspection result = inspection.readJournal(new DirectoryInspection.Progress(inspection));
        if (result == null) {
            return DirectoryInspection.EXIT_NO_VERDICT;
        }
        Report report = new Report(inspection, result, null);
        report.printDamage();
        if (result.verdict() == JournalInspection.Verdict.SOUND && !report.isComplete()) {
            inspection.flushOutput();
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

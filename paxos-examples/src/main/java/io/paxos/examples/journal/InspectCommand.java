// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.journal;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.Subcommand;
import io.paxos.internal.inspection.DirectoryReport;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.InspectedJournal.Damage;
import io.paxos.internal.journal.InspectedJournal.Line;
import io.paxos.internal.journal.InspectedJournal.Segment;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code journal inspect}. It exits with 0 even if it finds damage, and with 3 if it cannot check the log.
 */
@Command(
        name = "inspect",
        sortOptions = false,
        exitCodeOnInvalidInput = DirectoryInspection.EXIT_NO_VERDICT,
        exitCodeOnExecutionException = DirectoryInspection.EXIT_NO_VERDICT,
        description = "Prints the journal's owner, segments, snapshots, promise, slots and damage.",
        footer = {"", "Exit code: 0 after any findings; 3 if a node runs, there is no journal, or a flag is wrong."})
final class InspectCommand extends Subcommand implements Callable<Integer> {

    @Parameters(paramLabel = "DIR", description = "The node's directory.")
    private Path directory = Path.of("");

    @Option(names = "--records")
    private boolean records;

    @Option(names = "--segment", paramLabel = "N")
    private @Nullable Long segment;

    @Override
    public Integer call() {
        OptionRange.requireIfSet("--segment", segment, 1, Long.MAX_VALUE);
        DirectoryInspection directoryInspection =
                new DirectoryInspection(directory, out(), err(), spec.qualifiedName());
        InspectedJournal result = directoryInspection.readJournal(new Listing(directoryInspection));
        if (result == null) {
            return DirectoryInspection.EXIT_NO_VERDICT;
        }
        if (segment != null && result.segments().stream().map(Segment::sequence).noneMatch(segment::equals)) {
            throw new BadFlagException("--segment: there is no segment " + segment + " in " + directory);
        }
        var prepared =
                directoryInspection.prepareReport(result, segment == null ? null : InspectedJournal.fileOf(segment));
        prepared.report().print();
        return prepared.isComplete() ? 0 : DirectoryInspection.EXIT_NO_VERDICT;
    }

    /** Prints records as they are read, so that memory use stays constant. */
    private final class Listing extends DirectoryInspection.Progress {

        private String currentFile = "";

        Listing(DirectoryInspection inspection) {
            super(inspection);
        }

        @Override
        public void record(Line line) {
            if (isWanted(line.file())) {
                printFileHeading(line.file());
                inspection.print(
                        "  %12d  record %-9d %-12s %-30s promise %s, forced up to %d, %d bytes",
                        line.offset(),
                        line.sequence(),
                        line.type(),
                        line.slot() == 0
                                ? line.ballot().isNone() ? "" : "ballot " + line.ballot()
                                : "slot " + line.slot() + (line.ballot().isNone() ? "" : " at ballot " + line.ballot()),
                        line.promised(),
                        line.forcedUpTo(),
                        line.payloadBytes());
            }
        }

        @Override
        public void damage(Damage damage) {
            if (isWanted(damage.place().file())) {
                printFileHeading(damage.place().file());
                inspection.print(
                        "  %12d  %s: %s",
                        damage.place().offset(), damage.label(), DirectoryReport.describeDamage(damage));
            }
        }

        private boolean isWanted(String fileName) {
            return records && (segment == null || fileName.equals(InspectedJournal.fileOf(segment)));
        }

        private void printFileHeading(String fileName) {
            if (!fileName.equals(currentFile)) {
                currentFile = fileName;
                inspection.print("%s", fileName);
            }
        }
    }
}

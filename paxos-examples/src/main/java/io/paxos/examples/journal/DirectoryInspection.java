// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.journal;

import io.paxos.internal.host.backup.BackupCollection;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.internal.inspection.DirectoryReport;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.snapshot.InspectedSnapshot;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Inspects one directory for a command, and prints errors and progress.
 *
 * @param directory the node's directory
 * @param out receives the report
 * @param err receives progress and errors
 * @param command the command's name, for errors
 */
record DirectoryInspection(Path directory, PrintWriter out, PrintWriter err, String command) {

    /** Exit code if the log is missing, unreadable or in use. */
    static final int EXIT_NO_VERDICT = 3;

    private static final double MEBIBYTE = 1 << 20;

    /** Prints the progress of a long inspection. */
    static class Progress implements InspectedJournal.Listener {

        /** Progress events per printed line. Events arrive twice a second. */
        private static final int CALLS_PER_LINE = 4;

        final DirectoryInspection inspection;
        private int calls;

        Progress(DirectoryInspection inspection) {
            this.inspection = inspection;
        }

        @Override
        public final void progress(long bytesRead, long bytesTotal) {
            if (++calls % CALLS_PER_LINE == 0) {
                inspection.err.printf(
                        Locale.ROOT, "%.0f of %.0f MiB read%n", bytesRead / MEBIBYTE, bytesTotal / MEBIBYTE);
            }
        }
    }

    /** Inspects the log. On failure, prints the reason and returns null. */
    @Nullable
    InspectedJournal readJournal(InspectedJournal.Listener listener) {
        if (!Files.isDirectory(directory)) {
            return fail(
                    Files.exists(directory)
                            ? "is not a directory; check a backup with 'backup verify'"
                            : "does not exist");
        }
        try {
            HostFiles host = HostFiles.of(directory).orElse(null);
            if (host != null) {
                return fail("holds the groups of " + host.host() + "; name one of its logs:"
                        + host.logs().stream()
                                .map(log -> System.lineSeparator() + "  " + log)
                                .collect(Collectors.joining()));
            }
            if (BackupCollection.isIn(directory)) {
                return fail("holds backups; check them with 'backup verify'");
            }
            return InspectedJournal.of(directory, System::nanoTime, listener);
        } catch (AccessDeniedException denied) {
            return fail("cannot be read: permission denied for " + denied.getFile());
        } catch (IOException failure) {
            return fail("cannot be read: " + failure);
        }
    }

    /** @param isComplete whether the journal and the requested snapshots could be inspected */
    record PreparedReport(DirectoryReport report, boolean isComplete) {}

    /**
     * If the node is stopped and all segments are listed, this also inspects the snapshots.
     *
     * @param onlyFile the only segment to list, or null for all
     */
    PreparedReport prepareReport(InspectedJournal journal, @Nullable String onlyFile) {
        boolean wasChecked = journal.verdict() != InspectedJournal.Verdict.RUNNING
                && journal.verdict() != InspectedJournal.Verdict.NO_JOURNAL;
        List<InspectedSnapshot> snapshots = wasChecked && onlyFile == null ? readSnapshots() : List.of();
        return new PreparedReport(
                new DirectoryReport(
                        directory, journal, snapshots == null ? List.of() : snapshots, onlyFile, out::println),
                wasChecked && snapshots != null);
    }

    /** Inspects the snapshots. On failure, prints the reason and returns null. */
    private @Nullable List<InspectedSnapshot> readSnapshots() {
        try {
            return InspectedSnapshot.of(directory);
        } catch (IOException failure) {
            fail("cannot be read: " + failure);
            return null;
        }
    }

    private @Nullable InspectedJournal fail(String reason) {
        err.println(command + ": " + directory + " " + reason);
        return null;
    }

    @SuppressWarnings("AnnotateFormatMethod") // Its annotation would need another dependency.
    void print(String format, @Nullable Object... values) {
        out.println(String.format(Locale.ROOT, format, values));
    }
}

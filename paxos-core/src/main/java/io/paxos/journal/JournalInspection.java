// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import io.paxos.internal.inspection.DirectoryReport;
import io.paxos.internal.journal.InspectedJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;

/**
 * The condition of a stopped node's log.
 *
 * @param verdict what a start of the node would find
 * @param report human-readable lines on the owner, the slots, the files and any damage. Their wording can change
 */
public record JournalInspection(Verdict verdict, String report) {

    /** What a start of the node would find. */
    public enum Verdict {
        /**
         * All forced records are intact. An incomplete last write is not damage, because the node never acknowledged
         * it.
         */
        SOUND,
        /** The node can start. It fetches any unknown slots from other members. */
        DAMAGED,
        /** The node would refuse to start. */
        REFUSED,
        /** The log was not checked, because a node has the directory open. */
        RUNNING,
        /** The directory holds no journal. */
        NO_JOURNAL
    }

    /**
     * Reads and checks every record, on the caller's thread. It changes no file.
     *
     * @param directory the node's directory
     * @throws IOException if the directory does not exist, or cannot be read
     */
    public static JournalInspection of(Path directory) throws IOException {
        InspectedJournal journal = InspectedJournal.of(DirectoryReport.requireDirectory(directory));
        var lines = new StringJoiner("\n");
        new DirectoryReport(directory, journal, List.of(), null, lines::add).print();
        return new JournalInspection(
                switch (journal.verdict()) {
                    case SOUND -> Verdict.SOUND;
                    case DAMAGED -> Verdict.DAMAGED;
                    case REFUSED -> Verdict.REFUSED;
                    case RUNNING -> Verdict.RUNNING;
                    case NO_JOURNAL -> Verdict.NO_JOURNAL;
                },
                lines.toString());
    }
}

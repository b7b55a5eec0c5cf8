// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.RecoveryCase.DirectoryState;
import io.paxos.internal.journal.RecoveryCase.Place;
import io.paxos.internal.journal.RecoveryCase.Proof;
import io.paxos.internal.journal.RecoveryCase.RecordState;
import io.paxos.internal.journal.RecoveryCase.SegmentState;
import io.paxos.internal.journal.RecoveryTable.Decision;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The recovery table is complete, has no overlapping rows, and matches the documentation. */
final class RecoveryTableTest {

    private static List<RecoveryCase> everySituation() {
        List<RecoveryCase> all = new ArrayList<>();
        for (DirectoryState directory : DirectoryState.values()) {
            for (SegmentState segment : SegmentState.values()) {
                for (Place place : Place.values()) {
                    for (RecordState record : RecordState.values()) {
                        for (Proof proof : Proof.values()) {
                            all.add(new RecoveryCase(directory, segment, place, record, proof));
                        }
                    }
                }
            }
        }
        return all;
    }

    @Test
    void everySituationMatchesExactlyOneRowAndEveryRowSome() {
        List<RecoveryCase> all = everySituation();
        assertEquals(8 * 6 * 2 * 11 * 2, all.size());
        EnumSet<RecoveryTable> used = EnumSet.noneOf(RecoveryTable.class);
        for (RecoveryCase recoveryCase : all) {
            List<RecoveryTable> rows = new ArrayList<>();
            for (RecoveryTable row : RecoveryTable.values()) {
                if (row.matches(recoveryCase)) {
                    rows.add(row);
                }
            }
            assertEquals(1, rows.size(), recoveryCase + " matches " + rows);
            assertEquals(rows.get(0), RecoveryTable.rowFor(recoveryCase));
            used.add(rows.get(0));
        }
        assertEquals(EnumSet.allOf(RecoveryTable.class), used);
    }

    /** Hazard S9: no row of the table discards a record that is known to be forced. */
    @Test
    void nothingThatIsProvenForcedIsCutOff() {
        for (RecoveryCase recoveryCase : everySituation()) {
            boolean forced = recoveryCase.proof() == Proof.FORCED || recoveryCase.place() == Place.FOLLOWED;
            Decision decision = RecoveryTable.rowFor(recoveryCase).decision();
            if (forced && recoveryCase.directory() == DirectoryState.ACTIVATED) {
                assertTrue(decision != Decision.STOP && decision != Decision.BEGIN, recoveryCase + ": " + decision);
            }
        }
    }

    @Test
    void theDocumentedTableIsThisOne() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/log-format.md"));
        assertTrue(
                page.contains(RecoveryTableMarkdown.render()),
                () -> "docs/reference/log-format.md has to contain:\n" + RecoveryTableMarkdown.render());
    }
}

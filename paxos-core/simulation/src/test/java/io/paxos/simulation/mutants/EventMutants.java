// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs that lose or double an event. */
final class EventMutants {
    private static final String LOG = "EventLog";
    private static final String LOG_TEST = "EventLogTest#";

    private EventMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("events-not-listed", "C7", "a restart loses the events before its snapshot")
                        .in("LogFiles", "manifest = stored.events();", "")
                        .inRunsWithLogReaders(),
                Mutant.of("events-not-forced", "C7", "a power loss takes events that the index lists")
                        .in(LOG, "file.force();", "file.size();")
                        .inRunsWithLogReaders(),
                Mutant.of("events-kept-after-snapshot", "C7", "a replay doubles the events after its snapshot")
                        .in(LOG, "if (file.firstSlot() > restoredSlot) {", "if (file.firstSlot() < 0) {")
                        .in(LOG, "file.lastSlot() <= restoredSlot && ", "")
                        .caughtBy(
                                LOG_TEST + "aStartInsideAFileGivesUpThatFile",
                                "in a run, the manifest refuses the overlapping files"),
                Mutant.of("events-shared-between-commands", "C7", "a command repeats the events of the previous one")
                        .in("EventReader", "if (record == null || order > 0) {", "if (record == null) {")
                        .in("EventReader", "} else if (order == 0) {", "} else if (order >= 0) {")
                        .in(
                                "EventReader",
                                "record = next();\n            } else",
                                "record = order > 0 ? record : next();\n            } else")
                        .inRunsWithLogReaders(),
                Mutant.of("events-not-committed", "C7", "a store loses the events of commands that it does not replay")
                        .in("CurrentSlot", "stored.addEvents(record);", "")
                        .caughtBy(
                                "EventsTest#everyReplicaHasEachEventOnceAcrossSnapshotsAndRestarts",
                                "the recorded runs with stores have no readers"),
                Mutant.of("events-trimmed-early", "R9", "a trim deletes a file that retained slots need")
                        .in(LOG, "segments.get(count).lastSlot() <= floor", "segments.get(count).firstSlot <= floor")
                        .caughtBy(
                                LOG_TEST + "aTrimKeepsTheFileThatItsFloorSplits", "a floor rarely lies inside a file"));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.ApplyTask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TaskApplierTest {

    private final SoleVoter node = new SoleVoter();

    @Test
    void resultsOfLargeSlotsDoNotWaitForTheWholeBatch() throws IOException {
        int half = TaskApplier.BYTES_PER_REPORT / 2;
        List<ApplyTask> slots =
                List.of(SoleVoter.slot(1), SoleVoter.slot(2, half), SoleVoter.slot(3, half), SoleVoter.slot(4, half));

        node.workers.applier().run(slots, () -> false);

        assertEquals(4, node.workers.applier().log().applied());
        assertEquals(2, node.reports.size());
    }

    /** A leader would otherwise take a slow future voter for a hanging one, and stop waiting for it. */
    @Test
    void slowSlotsAreReportedBeforeTheBatchEnds() throws IOException {
        node.applyMillis = TaskApplier.MILLIS_PER_REPORT / 2;
        List<Long> reportedSlots = new ArrayList<>();
        var owner = new TaskApplier.Owner() {
            @Override
            public boolean isStopped() {
                return false;
            }

            @Override
            public void afterSlots(AppliedReport report) {
                reportedSlots.add(report.slot());
            }
        };
        List<ApplyTask> slots =
                LongStream.rangeClosed(1, 8).mapToObj(SoleVoter::slot).toList();

        node.workers.applier().run(slots, owner);

        assertEquals(List.of(3L, 5L, 7L, 8L), reportedSlots); // Slot 1 only opens the session.
    }

    /** Unreported bytes would stay in the driver's backlog permanently. */
    @Test
    void earlyReportCountsExactlyItsSlots() {
        var slots = LongStream.rangeClosed(1, 2)
                .mapToObj(slot ->
                        ((ApplyTask.Slots) SoleVoter.slot(slot)).chosen().get(0))
                .toList();

        AppliedReport report = node.workers.applier().log().applyUntil(slots, () -> true);

        assertEquals(slots.get(0).value().length(), report.bytes());
    }

    /** The stop may have dropped the slots that the task must see. */
    @Test
    void noTaskRunsAfterAStop() throws IOException {
        TaskApplier applier = node.workers.applier();
        var lookup = new ApplyTask.StatusLookup(1, SoleVoter.SESSION, SoleVoter.BOOT, 2);
        applier.run(
                List.of(SoleVoter.slot(1), lookup, SoleVoter.slot(2)),
                () -> applier.log().applied() == 1);
        assertEquals(1, applier.log().applied());
        assertEquals(1, node.reports.size(), "only the first slot is reported");
    }
}

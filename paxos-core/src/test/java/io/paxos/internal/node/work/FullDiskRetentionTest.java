// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.SumStore;
import io.paxos.internal.journal.JournalSpace;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.read.LogAnswer;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start with a state above the journal's mark trims the whole log. A full disk must not cause such a state. */
class FullDiskRetentionTest {
    private SoleVoter node;
    private long slot;

    /** Fills the disk after a slot is applied, and before its mark is written. */
    private void fillDisk(Application application, int freeRecords) throws IOException {
        node = new SoleVoter(
                application, new MemoryStorage(), SnapshotOptions.DEFAULT, new LogRetention(1, 0, 1 << 20, false));
        node.start();
        for (int i = 0; i < 2; i++) {
            node.submit(5_000);
            run(500);
            requestSnapshot();
        }
        slot = status().applied() + 1;
        node.submit(5_000);
        node.force();
        node.journal.reserve = new JournalSpace(true, "full");
        node.journal.freeRecords = freeRecords;
        node.journal.forced.clear();
        run(500);
        assertEquals(slot, status().applied());
        assertEquals(List.of(), node.journal.forced);
    }

    private void freeDisk() throws IOException {
        node.journal.reserve = JournalSpace.ENOUGH;
        node.journal.freeRecords = Integer.MAX_VALUE;
        run(50);
    }

    private void run(long millis) throws IOException {
        for (long end = node.nowMillis + millis; node.nowMillis < end; ) {
            node.workers.journal().runPeriodicWork();
            node.runMillis(10);
            for (SnapshotTask task : HeldWork.takeAll(node.held.snapshotTasks)) {
                node.workers.snapshots().run(task, node.held.applyTasks::add);
            }
            HeldWork.takeAll(node.held.holdWrites).forEach(node.workers.snapshots()::storeHolds);
        }
    }

    private void requestSnapshot() throws IOException {
        node.iterate(driver -> driver.snapshots().takeNow());
        run(500);
    }

    private DriverStatus status() {
        return node.core.driver().status();
    }

    private long savedSlot() {
        return Math.max(status().snapshots().slot(), status().snapshots().flushedSlot());
    }

    @Test
    void snapshotOnAFullDiskWritesTheMarkAndThenTrims() throws IOException {
        assertMarksAndTrims(null);
    }

    @Test
    void flushOnAFullDiskWritesTheMarkAndThenTrims(@TempDir Path directory) throws IOException {
        assertMarksAndTrims(new SumStore().asApplicationIn(directory));
    }

    private void assertMarksAndTrims(Application application) throws IOException {
        fillDisk(application, 2);
        requestSnapshot();

        assertEquals(slot, savedSlot());
        assertEquals(
                List.of(new DurableRecord.KnownChosen(slot), new DurableRecord.Trimmed(slot - 1)), node.journal.forced);
    }

    @Test
    void snapshotFailsIfTheMarkCannotBeWritten() throws IOException {
        assertFailsWithoutMark(null);
    }

    @Test
    void flushFailsIfTheMarkCannotBeWritten(@TempDir Path directory) throws IOException {
        assertFailsWithoutMark(new SumStore().asApplicationIn(directory));
    }

    private void assertFailsWithoutMark(Application application) throws IOException {
        fillDisk(application, 0);
        requestSnapshot();
        run(10_000);
        assertEquals(slot - 1, savedSlot());
        assertFalse(status().snapshots().taking());

        freeDisk();
        requestSnapshot();
        assertEquals(slot, savedSlot());
    }

    @Test
    void holdFailsIfTheMarkCannotBeWritten() throws IOException {
        fillDisk(null, 0);
        List<Class<?>> answers = new ArrayList<>();
        DriverInput hold =
                driver -> driver.log().hold(new HoldName("billing"), slot, answer -> answers.add(answer.getClass()));
        node.iterate(hold);
        run(10_500);
        node.iterate(hold);
        run(500);
        assertEquals(List.of(LogAnswer.Failed.class), answers);

        freeDisk();
        assertEquals(List.of(LogAnswer.Failed.class, LogAnswer.Done.class), answers);
    }
}

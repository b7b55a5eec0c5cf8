// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.Journal;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.node.client.CommandOutcome;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class JournalTasksTest {

    private final SoleVoter node = new SoleVoter();
    private final ScriptedJournal journal = node.journal;
    private final JournalTasks tasks = node.workers.journal();

    private static List<DurableRecord> records(long... slots) {
        return LongStream.of(slots)
                .<DurableRecord>mapToObj(DurableRecord.KnownChosen::new)
                .toList();
    }

    private DriverInput append(long sequence, long... slots) throws IOException {
        return tasks.append(List.of(new JournalWrite(sequence, records(slots))), JournalTasks.Observer.NONE);
    }

    @Test
    void appendAfterALongSuspensionChecksTheDirectoryLockFirst() {
        IOException takenOver = new IOException("another process uses the directory");
        journal.onOwnershipCheck = () -> {
            throw takenOver;
        };
        node.nowMillis += Journal.OWNERSHIP_CHECK_MILLIS;
        assertSame(takenOver, assertThrows(IOException.class, () -> append(1, 1)));
        assertEquals(List.of(), journal.calls);
    }

    @Test
    void aLongerIdleIntervalDoesNotDelayTheCheckBeforeAnAppend() throws IOException {
        long idleMillis = 10 * Journal.OWNERSHIP_CHECK_MILLIS;
        node.nowMillis += Journal.OWNERSHIP_CHECK_MILLIS;
        assertEquals(idleMillis, tasks.runPeriodicWork(idleMillis));
        journal.onOwnershipCheck = () -> {
            throw new IOException("another process uses the directory");
        };
        node.nowMillis += Journal.OWNERSHIP_CHECK_MILLIS;
        assertThrows(IOException.class, () -> append(1, 1));
    }

    @Test
    void deferredRecordsAreAppendedOnceAndBeforeLaterOnes() throws IOException {
        journal.freeRecords = 1;
        assertNull(append(1, 1, 2));
        journal.freeRecords = 9;
        assertNull(append(2, 3), "the journal has not seen the free space yet");
        assertEquals(records(1), journal.forced);
        tasks.runPeriodicWork();
        assertNotNull(append(3, 4));
        assertEquals(records(1, 2, 3, 4), journal.forced);
        assertFalse(tasks.hasDeferred());
    }

    @Test
    void shortageEndsForTheDriverOnlyAfterTheDeferredRecordsAreForced() throws IOException {
        node.start();
        journal.freeRecords = 0;
        List<CommandOutcome> outcomes = node.submit(60_000);
        node.force();
        journal.freeRecords = 9;
        tasks.runPeriodicWork();
        assertEquals(1, node.reports.size(), "only the shortage is reported");
        node.iterate();
        assertFalse(node.core.driver().status().disk().mayVote());
        assertEquals(List.of(), outcomes);

        node.force();
        tasks.runPeriodicWork();
        node.iterate();
        assertTrue(node.core.driver().status().disk().mayVote());
    }

    @Test
    void idleMarkIsWrittenOnceWhenItIsDue() throws IOException {
        append(1, 1);
        node.nowMillis = Journal.IDLE_MARK_MILLIS - 1;
        assertEquals(1, tasks.runPeriodicWork());
        assertEquals(List.of("append"), journal.calls);
        node.nowMillis++;
        assertEquals(Journal.OWNERSHIP_CHECK_MILLIS - node.nowMillis, tasks.runPeriodicWork());
        tasks.runPeriodicWork();
        assertEquals(List.of("append", "mark"), journal.calls);
    }

    @Test
    void sharedWriteDoesNotOvertakeDeferredRecords() throws IOException {
        journal.hasHostLog = true;
        journal.freeRecords = 0;
        assertNull(append(1, 1));
        assertFalse(tasks.tryShare(List.of(new JournalWrite(2, records(2))), JournalTasks.Observer.NONE));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.journal.Journal;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.runtime.report.NodeClock;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.JournalTasks;
import io.paxos.internal.node.work.JournalWrite;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.SoleVoter;
import io.paxos.internal.node.work.TaskApplier;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the bodies of a node's threads on the test thread, so that each schedule is exact. */
@Timeout(60)
class ThreadBodiesTest {

    private final SoleVoter node = new SoleVoter();
    private final StopSignal stop = new StopSignal();
    private final CoreInbox inbox =
            new CoreInbox(NodeEnvironment.alone(new NodeId(1)), 1_000, false, stop, message -> {});
    private final NodeInstruments instruments = new NodeInstruments("n1", new NodeClock(), 20, new VolumeShare.Usage());

    private static List<JournalWrite> write(long sequence) {
        return List.of(new JournalWrite(sequence, List.of(new DurableRecord.KnownChosen(sequence))));
    }

    /** The close stays the reason for the stop. A mark would claim that the failed batch was forced. */
    @Test
    void noIdleMarkFollowsAnAppendThatFailsDuringAClose() throws IOException {
        JournalTasks tasks = node.workers.journal();
        tasks.append(write(1), JournalTasks.Observer.NONE);
        node.journal.beforeAppend = () -> {
            stop.close();
            throw new IOException("planted");
        };
        var writer = new JournalWriter(tasks, inbox, stop, instruments, Journal.OWNERSHIP_CHECK_MILLIS);
        writer.append(write(2), false);
        DedicatedThread.run("journal", writer, stop);
        assertEquals(List.of("append"), node.journal.calls);
    }

    /** Otherwise each caller would wait for the core's next tick. */
    @Test
    void applyThreadRunsTheCoreForAResultOfTheOwnSession() throws IOException {
        List<DriverInput> delivered = new ArrayList<>();
        inbox.setCoreLock(new CoreLock(inbox, stop, mayWait -> delivered.addAll(inbox.poll()), () -> {}));
        var applier = new TaskApplier(
                node.workers.applier().log(), node.workers.snapshots(), node.workers.recovered(), inbox, () -> 0);
        var worker = new ApplyWorker("n1", applier, false, 0, stop, instruments);
        worker.watchApplied(slot -> {
            if (slot == 2) {
                stop.close();
            }
        });
        var separator = new ApplyTask.StatusLookup(1, new SessionId(0, 77), 1, 2);
        worker.enqueue(List.of(SoleVoter.slot(1), separator, SoleVoter.slot(2)), true);
        DedicatedThread.run("apply", worker, stop);
        assertEquals(1, delivered.size());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static io.paxos.internal.node.work.SoleVoter.slot;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.SnapshotFiles;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.QuorumSystem;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A node receives the snapshot of slot 5 while earlier slots wait for its state machine. */
class OvertakingSnapshotTest {
    private static final Founding FOUNDING = new Founding(
            new FoundingId(7, 8),
            new Membership(1, List.of(SoleVoter.SELF), List.of(), new QuorumSystem.Majority(), 1_024));

    private final List<String> calls = new ArrayList<>();
    private final SoleVoter node = new SoleVoter(new Recorder(), new MemoryStorage(), SnapshotOptions.DEFAULT);
    private final TaskApplier applier = node.workers.applier();

    private final class Recorder implements Application {
        @Override
        public byte[] apply(Entry entry) {
            calls.add("apply " + entry.position().slot());
            return new byte[0];
        }

        @Override
        public void restore(DataInput in) throws IOException {
            calls.add("restore " + in.readByte());
        }
    }

    /** Stores the snapshot, and returns the task that the node queues for its installation. */
    private ApplyTask receiveSnapshot() throws IOException {
        var source = new SoleVoter();
        source.workers
                .applier()
                .run(LongStream.rangeClosed(1, 5).mapToObj(SoleVoter::slot).toList(), () -> false);
        SnapshotFiles files = source.workers.snapshots().files;
        SnapshotId id =
                files.write(FOUNDING, source.workers.applier().log().snapshots().capture(), WriteThrottle.NONE);
        Value bytes = files.read(new SnapshotReadRequest(1, id, 0, (int) id.bytes()), null)
                .bytes();

        List<ApplyTask> queued = new ArrayList<>();
        for (SnapshotTask task : List.of(
                new SnapshotTask.Receive(id), new SnapshotTask.Store(id, 0, bytes), new SnapshotTask.Finish(id))) {
            node.workers.snapshots().run(task, queued::add);
        }
        return queued.get(0);
    }

    @Test
    void queuedSlotsAreDroppedAndLaterOnesAreApplied() throws IOException {
        applier.run(List.of(slot(1), slot(2)), () -> false);
        ApplyTask install = receiveSnapshot();

        applier.run(List.of(slot(3)), () -> false);
        applier.run(List.of(slot(4), slot(5), install, slot(6)), () -> false);

        assertEquals(List.of("apply 2", "restore 1", "apply 6"), calls);
    }

    @Test
    void threadThatRunsTheCoreLeavesTheRestoreToTheApplyThread() throws IOException {
        var borrowed = new TaskApplier.Owner() {
            @Override
            public boolean isStopped() {
                return false;
            }

            @Override
            public boolean runsCoreNext() {
                return true;
            }
        };
        ApplyTask install = receiveSnapshot();

        applier.run(List.of(slot(1), slot(2)), borrowed);
        assertEquals(List.of("apply 2"), calls);

        applier.run(List.of(slot(3), install), () -> false);
        assertEquals(List.of("apply 2", "restore 1"), calls);
    }

    @Test
    void installationIsReportedOnce() throws IOException {
        ApplyTask install = receiveSnapshot();
        node.reports.clear();

        applier.run(List.of(slot(1), install), () -> false);

        assertEquals(1, node.reports.size());
    }

    @Test
    void snapshotThatMeetsNoSlotIsNotInstalledAgainByTheNextOne() throws IOException {
        ApplyTask install = receiveSnapshot();
        node.reports.clear();

        applier.run(List.of(install, slot(6)), () -> false);

        assertEquals(List.of("restore 1", "apply 6"), calls);
        assertEquals(2, node.reports.size());
    }

    @Test
    void taskAfterADroppedSlotSeesItsEffect() throws IOException {
        List<Long> seen = new ArrayList<>();
        var owner = new TaskApplier.Owner() {
            @Override
            public boolean isStopped() {
                return false;
            }

            @Override
            public void beforeCall(String name) {
                seen.add(applier.log().applied());
            }
        };

        applier.run(List.of(slot(1), slot(2), new ApplyTask.Reads(1, List.of()), receiveSnapshot()), owner);

        assertEquals(List.of(5L), seen);
    }
}

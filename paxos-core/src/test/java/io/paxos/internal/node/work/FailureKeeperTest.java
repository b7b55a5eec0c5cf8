// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.ApplyFailedException;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.StateDigest;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.node.failure.ProgressFile;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The applying thread of a replica that fails in slot 3. Slot 1 opens its session, and has a digest. */
class FailureKeeperTest implements Application, TaskApplier.Owner {

    private static final Skip SKIP = new Skip(new Position(3, 1), 0, "Odd");
    private static final ApplyTask FAILING_SLOT = new ApplyTask.Slots(List.of(new Proposal(
            3, new Ballot(1, SoleVoter.SELF), new Batch(0, 0, 0, List.of(command(3), command(4))).encode())));

    private final MemoryStorage directory = new MemoryStorage();
    private final TaskApplier applier = new SoleVoter(this, directory, SnapshotOptions.DEFAULT).workers.applier();
    private final List<Long> digestSlots = new ArrayList<>();
    private Position failing = SKIP.position();
    private Error error = new AssertionError("odd");

    private static final class CountingReceiver implements SessionReceiver {
        int attachments;

        @Override
        public void attached(long nextSequence, List<SessionResult> cached) {
            attachments++;
        }

        @Override
        public void results(List<SessionResult> results) {}

        @Override
        public void gap(long nextSequence) {}

        @Override
        public void refused(long firstSequence, Refusal reason) {}

        @Override
        public void ended(String reason) {}
    }

    @Override
    public byte[] apply(Entry entry) {
        if (entry.position().equals(failing)) {
            throw error;
        }
        return entry.command();
    }

    @Override
    public boolean restoreInitial() {
        return true;
    }

    @Override
    public boolean isStopped() {
        return false;
    }

    @Override
    public void afterSlots(AppliedReport report) {
        report.digests().stream().map(StateDigest::slot).forEach(digestSlots::add);
    }

    private static Command command(long sequence) {
        return new Command(Command.Kind.COMMAND, SoleVoter.SESSION, SoleVoter.BOOT, sequence, 0, new byte[0]);
    }

    private void run(ApplyTask... tasks) throws IOException {
        applier.run(List.of(tasks), this);
    }

    private void fail() throws IOException {
        applier.failureMemory.use(FailurePolicy.WAIT_UNLESS_TEMPORARY);
        run(SoleVoter.slot(1), SoleVoter.slot(2));
        run(FAILING_SLOT);
    }

    private void skip() throws IOException {
        List<Proposal> earlier = new ArrayList<>();
        for (long slot = 1; slot <= 2; slot++) {
            earlier.addAll(((ApplyTask.Slots) SoleVoter.slot(slot)).chosen());
        }
        run(new ApplyTask.StoreSkips(List.of(SKIP), 0), new ApplyTask.Rewind(), new ApplyTask.Repeat(earlier, 2));
        run(FAILING_SLOT);
    }

    private TaskApplier restart() {
        TaskApplier next = new SoleVoter(this, directory, SnapshotOptions.DEFAULT).workers.applier();
        next.failureMemory.use(FailurePolicy.WAIT_AFTER_RESTART);
        return next;
    }

    private ApplyFailure failAfterRestart() throws IOException {
        restart().run(List.of(SoleVoter.slot(1), SoleVoter.slot(2), FAILING_SLOT), this);
        return FailureFile.readFrom(directory).failure();
    }

    @Test
    void aPromisedCommandIsNotCalledAlsoAfterARestart() throws IOException {
        failing = null;
        new FailureFile(null, List.of(), List.of(SKIP)).writeTo(directory);

        ApplyFailure failure = failAfterRestart();

        assertEquals(SKIP.position(), failure.position());
        assertFalse(failure.call().hasThrown());
    }

    /** An earlier process may have applied the later command, and may have acknowledged it. */
    @Test
    void aFailureInAReplayMakesNoLaterCommandNew() throws IOException {
        long earlierBoot = SoleVoter.BOOT - 1;
        List<Command> replayed = List.of(
                new Command(Command.Kind.SESSION_OPEN, SoleVoter.SESSION, earlierBoot, 1, 0, new byte[0]),
                new Command(Command.Kind.COMMAND, SoleVoter.SESSION, earlierBoot, 2, 0, new byte[0]),
                new Command(Command.Kind.COMMAND, SoleVoter.SESSION, earlierBoot, 3, 0, new byte[0]));
        var slot = new ApplyTask.Slots(
                List.of(new Proposal(1, new Ballot(1, SoleVoter.SELF), new Batch(0, 0, 0, replayed).encode())));
        failing = new Position(1, 1);
        applier.failureMemory.use(FailurePolicy.WAIT);
        run(slot);
        assertFalse(FailureFile.readFrom(directory).failure().isNew());

        var skip = new ApplyTask.StoreSkips(List.of(new Skip(failing, 0, "Odd")), 0);
        failing = new Position(1, 2);
        run(skip, new ApplyTask.Rewind(), slot);

        ApplyFailure later = FailureFile.readFrom(directory).failure();
        assertEquals(failing, later.position());
        assertFalse(later.isNew());
    }

    /** The comparison of states would otherwise repeat its last hash, and miss a step that has modified its input. */
    @Test
    void aFailedCallCountsAsAChangeOfTheState() throws IOException {
        failing = new Position(3, 0);
        applier.failureMemory.use(FailurePolicy.WAIT);
        run(SoleVoter.slot(1), SoleVoter.slot(2));
        long before = applier.log().state().stateChanges();

        run(FAILING_SLOT);

        assertEquals(before + 1, applier.log().state().stateChanges());
    }

    @Test
    void theNextProcessLearnsWhichSlotsWereReported() throws IOException {
        run(SoleVoter.slot(1), SoleVoter.slot(2));
        applier.close();

        ProgressFile next = ProgressFile.open(directory, SoleVoter.SELF, SoleVoter.BOOT + 1, 0);

        assertFalse(next.provesNew(new Skip(new Position(2, 0), 0, "")));
        assertTrue(next.provesNew(new Skip(new Position(3, 0), 0, "")));
    }

    @Test
    void aCommandInWhichProcessesHaveEndedNeverCountsAsNew() throws IOException {
        ProgressFile previous = ProgressFile.open(directory, SoleVoter.SELF, SoleVoter.BOOT - 1, 0);
        previous.onRetry(SKIP.position());
        previous.beforeCall(SKIP.position());

        ApplyFailure failure = failAfterRestart();

        assertFalse(failure.call().hasThrown());
        assertFalse(failure.isNew());
    }

    @Test
    void aRebuildReportsNoDigestAgain() throws IOException {
        fail();
        skip();

        assertEquals(3, applier.log().applied());
        assertEquals(List.of(1L), digestSlots);
    }

    @Test
    void anExceptionBeforeTheEndOfARebuildStopsTheNode() throws IOException {
        fail();
        failing = new Position(3, 0);

        assertEquals(3, assertThrows(ApplyFailedException.class, this::skip).slot());
    }

    @Test
    void aHostsReplicaStopsAfterALackOfMemory() {
        error = new OutOfMemoryError();

        assertEquals(error, assertThrows(ApplyFailedException.class, this::fail).getCause());
    }

    @Test
    void onlyASnapshotThatIncludesTheFailedSlotIsInstalled() throws IOException {
        fail();

        assertTrue(applier.failures.take(new ApplyTask.Install(new SnapshotId(2, 100, 1), null), this));
        assertFalse(applier.failures.take(new ApplyTask.Install(new SnapshotId(3, 100, 1), null), this));
    }

    @Test
    void aClientIsAttachedAfterTheRebuildUnlessItHasLeft() throws IOException {
        var stays = new CountingReceiver();
        var leaves = new CountingReceiver();
        fail();
        run(
                new ApplyTask.Attach(new SessionId(0, 1), 1, stays),
                new ApplyTask.Attach(new SessionId(0, 2), 1, leaves),
                new ApplyTask.Detach(new SessionId(0, 2), leaves));
        assertEquals(0, stays.attachments);

        skip();

        assertEquals(List.of(1, 0), List.of(stays.attachments, leaves.attachments));
    }

    @Test
    void aSkipIsKeptUntilItsSlotIsTrimmed() throws IOException {
        run(new ApplyTask.StoreSkips(List.of(SKIP), 0), new ApplyTask.StoreSkips(List.of(), 2));
        assertEquals(List.of(SKIP), FailureFile.readFrom(directory).skips());

        run(new ApplyTask.StoreSkips(List.of(), 3));
        assertEquals(List.of(), FailureFile.readFrom(directory).skips());
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.node.apply.ApplyFailedException;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.ApplyTask.ReadBatchResult;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.StateRebuild;
import io.paxos.internal.node.driver.failure.FailureRecovery;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.message.Skip;
import io.paxos.model.Command;
import io.paxos.model.Position;
import io.paxos.model.Proposal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The applying thread's part of the way past a failed command. Stores the failure and the skips, keeps all tasks away
 * from the invalid state, and rebuilds it. {@link FailureRecovery} decides when.
 *
 * <pre>
 *   VALID ── the state machine throws ──▶ FAILED ── Rewind ──▶ REBUILDING ── the failed slot is applied ──▶ VALID
 *   FAILED, REBUILDING ── a snapshot includes that slot ──▶ VALID
 * </pre>
 */
final class FailureKeeper {

    private enum Stage {
        VALID,
        FAILED,
        REBUILDING
    }

    private final LogApplier log;
    private final StateRebuild rebuild;
    private final StateKeeper keeper;
    private final boolean isOnDisk;
    private final ReportInbox inbox;

    /** A step of a save, and the attachments of connected clients. */
    private final List<ApplyTask> deferred = new ArrayList<>(0);

    private FailurePolicy policy = FailurePolicy.STOP;
    private Stage stage = Stage.VALID;

    /** The failure in the file. It is deleted before this replica tries the slot again, because that may succeed. */
    private @Nullable ApplyFailure stored;

    /** The failure that has made the state invalid. */
    private @Nullable ApplyFailedException thrown;

    private @Nullable ApplyFailure beforeStart;

    /** Whether this process has failed at a call that no earlier one has passed. All later calls are new too. */
    private boolean isAhead;

    FailureKeeper(LogApplier log, StateKeeper keeper, boolean isOnDisk, ReportInbox inbox) {
        this.isOnDisk = isOnDisk;
        this.log = log;
        this.rebuild = new StateRebuild(log);
        this.keeper = keeper;
        this.inbox = inbox;
    }

    /** Reads the file, after the restore at startup. */
    void load() throws IOException {
        FailureFile file = FailureFile.readFrom(keeper.files().directory());
        file.skips().forEach(log.skips()::add);
        stored = file.failure();
        beforeSlot(log.stateSlot());
        beforeStart = stored;
    }

    /** Call it before the first slot. */
    void use(FailurePolicy configured) {
        policy = configured;
    }

    FailureFile file() {
        return new FailureFile(stored, log.skips().all());
    }

    /** Returns whether the driver's slots must be dropped. It sends them again after the rebuild. */
    boolean hasFailed() {
        return stage == Stage.FAILED;
    }

    // ---- slots ----------------------------------------------------------------------------------------------

    /** Deletes the stored failure if the state is about to include its slot, or does already. */
    void beforeSlot(long slot) throws IOException {
        if (stored != null && slot >= stored.slot()) {
            store(null);
        }
    }

    /** Follows slots or a snapshot. Returns the tasks that have waited for a valid state. */
    List<ApplyTask> afterSlots() {
        if (stage == Stage.VALID) {
            return List.of();
        }
        stage = Stage.VALID;
        thrown = null;
        log.reportSessions();
        List<ApplyTask> due = List.copyOf(deferred);
        deferred.clear();
        return due;
    }

    /** Stores the failure, and reports it. Throws if the node must stop instead. */
    void onThrown(ApplyFailedException exception, Proposal slot) throws IOException {
        FailedCall call = exception.call();
        if (call == null || log.skips().isRebuilding()) { // In a rebuild, this process has passed the call before.
            throw exception;
        }
        keeper.onApplyFailed(); // Precedes the slow write below. A flush of the failed store would stop the node.
        Skip skip = call.skip();
        boolean isNew = rebuild.hasPassedOwnStart() || isAhead || (beforeStart != null && beforeStart.provesNew(skip));
        boolean waits = policy != FailurePolicy.STOP && !mayBeTemporary(exception, skip.position());
        Command command = rebuild.failedCommandIn(slot);
        var origin = new Command(command.kind(), command.session(), command.boot(), command.sequence(), 0, new byte[0]);
        int checksum = slot.value().checksum() + call.skip().check(); // Several checks can share a position.
        var failure = new ApplyFailure(call, checksum, origin, isNew, waits);
        try {
            store(failure);
        } catch (IOException unstored) { // The disk is the likely cause of both.
            exception.addSuppressed(unstored);
            throw exception;
        }
        if (!waits) {
            throw exception.withAdvice(adviceAfterStop(failure, exception.getCause() instanceof OutOfMemoryError));
        }
        isAhead = isNew;
        stage = Stage.FAILED;
        thrown = exception;
        long commitMicros = log.previousCommitMicros();
        inbox.put(driver -> driver.onApplyFailed(failure, exception, commitMicros));
    }

    private boolean mayBeTemporary(ApplyFailedException exception, Position position) {
        boolean isRepeated = beforeStart != null && beforeStart.position().equals(position);
        return policy == FailurePolicy.WAIT_UNLESS_TEMPORARY
                && (exception.getCause() instanceof OutOfMemoryError || (isOnDisk && !isRepeated));
    }

    private String adviceAfterStop(ApplyFailure failure, boolean lacksMemory) {
        return policy == FailurePolicy.WAIT_UNLESS_TEMPORARY && !lacksMemory
                ? "Keep the directory if other hosts fail there too"
                : "If the other members stop there too, keep all directories. Start a corrected build, or restart all"
                        + " members with onFailedCommand(WAIT) or --on-failed-command wait, and then run `command skip "
                        + failure.position() + " " + failure.checksumText() + "`. See docs/one-log/failed-commands.md";
    }

    private void store(@Nullable ApplyFailure failure) throws IOException {
        new FailureFile(failure, log.skips().all()).writeTo(keeper.files().directory());
        stored = failure;
    }

    /** Stores the skip, so that the state that replaces the diverged one respects it. */
    void onMissed(Skip skip) throws IOException {
        log.skips().add(skip);
        store(stored);
    }

    // ---- other tasks ----------------------------------------------------------------------------------------

    /** Runs a step of the recovery. While the state is invalid, refuses or defers other tasks. Else returns false. */
    boolean take(ApplyTask task, TaskApplier.Owner calls) throws IOException {
        if (task instanceof ApplyTask.Recovery step) {
            run(step, calls);
            return true;
        }
        if (task instanceof ApplyTask.Install install) {
            return ignores(install);
        }
        if (stage == Stage.VALID) {
            return false;
        }
        if (task instanceof ApplyTask.Detach detach) {
            deferred.removeIf(each -> each instanceof ApplyTask.Attach attach
                    && attach.receiver() == detach.receiver()
                    && attach.session().equals(detach.session()));
            return false;
        }
        if (task instanceof ApplyTask.Reads reads) {
            reads.ready().forEach(each -> each.read().reader().failed(FailureRecovery.READ_REFUSAL));
            inbox.put(driver -> driver.onReadsDone(new ReadBatchResult(reads.id(), List.of(), List.of())));
        } else if (!(task instanceof ApplyTask.StatusLookup)) { // A lookup ends at its deadline.
            deferred.add(task);
        }
        return true;
    }

    /** A snapshot ends a failure only if it includes the failed slot. */
    private boolean ignores(ApplyTask.Install install) throws IOException {
        if (thrown != null && install.id().slot() < thrown.slot()) {
            if (install.prepared() != null) {
                install.prepared().cancel();
            }
            var skipped = log.installResult(install.id(), true);
            inbox.put(driver -> driver.snapshots().onInstallFinished(skipped));
            return true;
        }
        if (thrown != null) {
            rebuild.abandonState(null);
        }
        return false;
    }

    private void run(ApplyTask.Recovery step, TaskApplier.Owner calls) throws IOException {
        if (step instanceof ApplyTask.StoreSkips learned) {
            log.skips().trim(learned.floor());
            learned.skips().forEach(log.skips()::add);
            store(stored);
            List<Skip> all = log.skips().all();
            inbox.put(driver -> driver.failures().onSkipsStored(all));
            return;
        }
        ApplyFailedException failure = thrown;
        if (failure == null) {
            return; // A snapshot has replaced the state meanwhile.
        }
        if (step instanceof ApplyTask.GiveUp giveUp) {
            throw failure.withAdvice(giveUp.advice());
        } else if (step instanceof ApplyTask.Repeat repeat) {
            calls.beforeRepeat(repeat.chosen());
            rebuild.repeatSlots(repeat.chosen(), repeat.reportedSlot());
        } else {
            calls.beforeInstall(keeper.installName());
            stage = Stage.REBUILDING;
            rebuild.abandonState(Objects.requireNonNull(failure.call()).skip());
            keeper.rewind(failure.slot(), log);
            calls.afterRewind();
        }
        calls.afterCall();
        long slot = log.applied();
        inbox.put(driver -> driver.failures().onRebuiltUpTo(slot));
    }
}

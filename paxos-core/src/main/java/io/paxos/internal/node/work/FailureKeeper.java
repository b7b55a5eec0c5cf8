// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.ApplyFailedException;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.StateRebuild;
import io.paxos.internal.node.driver.failure.FailureRecovery;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.OpenFailure;
import io.paxos.internal.node.failure.OpenFailure.Cause;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The applying thread's part of the way past a failed command. Stores the failure and the skips, keeps all tasks away
 * from the incomplete state, and resumes or rebuilds it. {@link FailureRecovery} decides when.
 *
 * <pre>
 *   VALID ── a call fails, changes nothing, and needs no operator ──▶ PAUSED ── its skip is stored ──▶ VALID
 *   VALID ── any other call fails ──▶ FAILED ◀── EndPause, or a snapshot arrives ── PAUSED
 *   FAILED ── Resume or Rewind ──▶ REBUILDING ── the failed slot is applied ──▶ VALID
 *   FAILED, REBUILDING ── a snapshot includes that slot ──▶ VALID
 * </pre>
 *
 * <p>A pause lasts milliseconds, so all tasks wait for its end, in their order. After a failure, the driver takes the
 * slots back, and reads are refused.
 */
final class FailureKeeper {

    private enum Stage {
        VALID,
        PAUSED,
        FAILED,
        REBUILDING
    }

    private final LogApplier log;
    private final StateRebuild rebuild;
    private final StateKeeper keeper;
    private final FailureMemory memory;
    private final ReportInbox inbox;

    /** In a pause, all tasks. Otherwise a step of a save, and the attachments of connected clients. */
    private final List<ApplyTask> deferred = new ArrayList<>(0);

    private Stage stage = Stage.VALID;

    /** The failure that has left the state incomplete. Null if the stage is {@code VALID}. */
    private @Nullable Interruption interruption;

    /** Whether the attached clients must learn the state of their sessions, because their commands were refused. */
    private boolean owesSessionStates;

    private record Interruption(OpenFailure open, ApplyFailedException exception) {
        Skip call() {
            return open.failure().skip();
        }
    }

    FailureKeeper(LogApplier log, StateKeeper keeper, FailureMemory memory, ReportInbox inbox) {
        this.log = log;
        this.rebuild = new StateRebuild(log);
        this.keeper = keeper;
        this.memory = memory;
        this.inbox = inbox;
    }

    /** Returns whether the driver's slots must be dropped. It sends them again after the skip. */
    boolean hasFailed() {
        return stage == Stage.FAILED;
    }

    boolean isPaused() {
        return stage == Stage.PAUSED;
    }

    // ---- slots ----------------------------------------------------------------------------------------------

    /** Keeps slots until the pause ends. The driver gets them too, because they hold the notices and the skip. */
    void hold(List<Proposal> slots) {
        List<Proposal> held = List.copyOf(slots);
        deferred.add(new ApplyTask.Slots(held));
        inbox.put(driver -> driver.failures().onHeld(held));
    }

    /** Follows slots or a snapshot. Returns the tasks that have waited for a valid state. */
    List<ApplyTask> afterSlots() {
        if (owesSessionStates) {
            owesSessionStates = false;
            log.sessions().reportAll();
        }
        return stage == Stage.VALID ? List.of() : endInterruption();
    }

    /** Follows a step of the recovery. If that has ended a pause, returns its tasks, beginning with the failed slot. */
    List<ApplyTask> afterStep() {
        if (stage != Stage.PAUSED || !log.skips().contains(current().call())) {
            return List.of();
        }
        rebuild.resume();
        return endInterruption();
    }

    private List<ApplyTask> endInterruption() {
        stage = Stage.VALID;
        interruption = null;
        List<ApplyTask> due = List.copyOf(deferred);
        deferred.clear();
        return due;
    }

    private Interruption current() {
        return Objects.requireNonNull(interruption);
    }

    /**
     * Stores the failure, and reports it. Throws if the node must stop instead.
     *
     * @param slots the failed slot, and those that were to follow it
     */
    void onThrown(ApplyFailedException exception, List<Proposal> slots) throws IOException {
        FailedCall call = exception.call();
        if (call == null || log.skips().isRebuilding()) { // In a rebuild, this process has passed the call before.
            throw exception;
        }
        if (!exception.failureCause().keepsState()) {
            keeper.onApplyFailed(); // Precedes the slow write below. A flush of the failed store would stop the node.
        }
        OpenFailure open = memory.store(exception, call, slots.get(0));
        interruption = new Interruption(open, exception);
        if (!open.cause().keepsState() || !(open.isAutomatic() || open.cause() == Cause.PROMISED)) {
            reportFailure();
            return;
        }
        stage = Stage.PAUSED;
        inbox.put(driver -> driver.failures().onPaused(open, exception));
        List<ApplyTask> later = List.copyOf(deferred); // They wait since an earlier failure in this slot.
        deferred.clear();
        hold(slots);
        deferred.addAll(later);
    }

    private void reportFailure() {
        stage = Stage.FAILED;
        owesSessionStates = true;
        rebuild.onBacklogDropped();
        Interruption failed = current();
        long commitMicros = log.state().previousCommitMicros();
        inbox.put(driver -> driver.onApplyFailed(failed.open, failed.exception, commitMicros));
    }

    private void endPause() {
        reportFailure();
        List<ApplyTask> waiting = List.copyOf(deferred);
        deferred.clear();
        waiting.stream().filter(task -> !(task instanceof ApplyTask.Slots)).forEach(this::refuseOrDefer);
    }

    // ---- other tasks ----------------------------------------------------------------------------------------

    /** Runs a step of the recovery. Returns false for another task, unless it is refused or deferred. */
    @SuppressWarnings("ReferenceEquality") // Each connection has its own receiver.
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
        if (stage == Stage.PAUSED) {
            deferred.add(task);
        } else {
            refuseOrDefer(task);
        }
        return true;
    }

    private void refuseOrDefer(ApplyTask task) {
        if (task instanceof ApplyTask.Reads reads) {
            reads.ready().forEach(each -> each.read().reader().failed(FailureRecovery.READ_REFUSAL));
            inbox.put(driver -> driver.onReadsDone(new ApplyTask.ReadBatchResult(reads.id(), List.of(), List.of())));
        } else if (!(task instanceof ApplyTask.StatusLookup)) { // A lookup ends at its deadline.
            deferred.add(task);
        }
    }

    /** A snapshot ends a failure only if it includes the failed slot. */
    private boolean ignores(ApplyTask.Install install) throws IOException {
        if (stage == Stage.PAUSED) {
            endPause();
        }
        if (interruption != null && install.id().slot() < interruption.exception.slot()) {
            if (install.prepared() != null) {
                install.prepared().cancel();
            }
            var skipped = log.snapshots().installResult(install.id(), true);
            inbox.put(driver -> driver.snapshotReceiver().onInstallFinished(skipped));
            return true;
        }
        if (interruption != null) {
            rebuild.abandonState(null);
        }
        return false;
    }

    private void run(ApplyTask.Recovery step, TaskApplier.Owner calls) throws IOException {
        if (step instanceof ApplyTask.StoreSkips learned) {
            boolean endsPause =
                    isPaused() && learned.skips().stream().anyMatch(current().call()::isSameCall);
            memory.storeSkips(learned.skips(), learned.floor(), endsPause);
            inbox.put(driver -> driver.failures().onSkipsStored(learned.skips(), learned.floor()));
        } else if (step instanceof ApplyTask.EndPause end) {
            if (isPaused() && current().call().isSameCall(end.call())) {
                endPause();
            }
        } else if (interruption != null) { // Otherwise a snapshot has replaced the state meanwhile.
            repair(step, interruption, calls);
        }
    }

    private void repair(ApplyTask.Recovery step, Interruption failed, TaskApplier.Owner calls) throws IOException {
        switch (step) {
            case ApplyTask.GiveUp giveUp -> throw failed.exception.withAdvice(giveUp.advice());
            case ApplyTask.Resume _ -> {
                stage = Stage.REBUILDING;
                memory.onResume(failed.open);
                rebuild.resume();
            }
            case ApplyTask.Repeat repeat -> {
                calls.beforeRepeat(repeat.chosen());
                rebuild.repeatSlots(repeat.chosen(), repeat.reportedSlot());
                calls.afterCall();
            }
            default -> {
                calls.beforeInstall(keeper.installName());
                stage = Stage.REBUILDING;
                rebuild.abandonState(failed.call());
                keeper.rewind(failed.exception.slot(), log);
                calls.afterRewind();
                calls.afterCall();
            }
        }
        long slot = log.applied();
        inbox.put(driver -> driver.failures().onRebuiltUpTo(slot));
    }
}

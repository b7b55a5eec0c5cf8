// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.ApplyFailedException;
import io.paxos.internal.node.apply.CallGuard;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.StateRebuild;
import io.paxos.internal.node.driver.failure.FailureAdvice;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.internal.node.failure.FailureStore;
import io.paxos.internal.node.failure.OpenFailure;
import io.paxos.internal.node.failure.OpenFailure.Cause;
import io.paxos.internal.node.failure.ProgressFile;
import io.paxos.internal.storage.Storage;
import io.paxos.model.Position;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replica remembers of failed commands across restarts, and what it concludes from that: whether to make a call,
 * whether a failed call is new, and whether to wait or to stop. Used only by the applying thread.
 */
final class FailureMemory implements CallGuard {

    private static final String ENDED = "earlier processes have hung or ended while they applied the command";
    private static final String PROMISED = "this node has promised not to try the command, at which others have failed";

    private final LogApplier log;
    private final StateRebuild rebuild;
    private final boolean isOnDisk;
    private final FailureStore store;
    private final ProgressFile progress;
    private final @Nullable ApplyFailure beforeStart;

    private FailureFile atStart;
    private FailurePolicy policy = FailurePolicy.STOP;

    /** Whether this process has failed at a call that no earlier one has passed. All later calls are new too. */
    private boolean isAhead;

    /** Whether the progress file knows the call that has interrupted the current slot. */
    private boolean isFailureRecorded;

    /** Reads the files. The state must be restored already. */
    FailureMemory(LogApplier log, Storage directory, boolean isOnDisk, DurableState recovered) throws IOException {
        this.log = log;
        this.rebuild = new StateRebuild(log);
        this.isOnDisk = isOnDisk;
        this.store = FailureStore.open(directory);
        this.progress = ProgressFile.open(
                directory, recovered.self(), recovered.boot(), log.state().stateSlot());
        beforeSlot(log.state().stateSlot());
        this.atStart = store.content();
        this.beforeStart = store.failure();
        atStart.skips().forEach(log.skips()::add);
        if (beforeStart != null && !beforeStart.call().hasThrown()) {
            progress.onRetry(beforeStart.position());
        }
    }

    /** Call it before the first slot. */
    void use(FailurePolicy configured) {
        policy = configured;
    }

    /** Returns what the earlier processes have left, and forgets it, because it can hold many skips. */
    FailureFile takeFileOfStart() {
        FailureFile file = atStart;
        atStart = FailureFile.EMPTY;
        return file;
    }

    // ---- calls ----------------------------------------------------------------------------------------------

    /** Deletes the stored failure if the state is about to include its slot, because the call may now succeed. */
    void beforeSlot(long slot) throws IOException {
        ApplyFailure stored = store.failure();
        if (stored != null && slot >= stored.slot()) {
            store.putFailure(null);
        }
    }

    @Override
    public void beforeCall(Position position, byte[] command) {
        if (store.hasPromised(position)) {
            throw ApplyFailedException.ofUncalled(position, command, Cause.PROMISED, PROMISED);
        }
        if (progress.hasEndedAt(position) && policy != FailurePolicy.STOP) {
            throw ApplyFailedException.ofUncalled(position, command, Cause.ENDED, ENDED);
        }
        progress.beforeCall(position);
    }

    @Override
    public void afterCall() {
        progress.afterCall();
    }

    @Override
    public void beforeReport() {
        isFailureRecorded = false;
        progress.onApplied(log.applied(), hasPassedEarlierProcesses());
    }

    private boolean hasPassedEarlierProcesses() {
        return isAhead || rebuild.hasPassedOwnStart();
    }

    private boolean isNew(Skip call) {
        return hasPassedEarlierProcesses()
                || progress.provesNew(call)
                || (beforeStart != null && beforeStart.provesNew(call));
    }

    // ---- failures -------------------------------------------------------------------------------------------

    /** Stores the failure of a call in this slot, and returns it. Throws if the node must stop instead of waiting. */
    OpenFailure store(ApplyFailedException exception, FailedCall call, Proposal slot) {
        Cause cause = exception.failureCause();
        // A process that has ended in the call may have revealed any of its effects, so only force can skip it.
        boolean isNew = cause != Cause.ENDED && isNew(call.skip());
        boolean waits = waitsAt(exception, call.skip());
        Command command = rebuild.failedCommandIn(slot);
        var origin = new Command(command.kind(), command.session(), command.boot(), command.sequence(), 0, new byte[0]);
        int checksum = slot.value().checksum() + call.skip().check(); // Several checks can share a position.
        var failure = new ApplyFailure(call, checksum, origin, isNew, waits || cause == Cause.PROMISED);
        isAhead |= isNew;
        try {
            progress.onFailed(call.skip(), hasPassedEarlierProcesses());
            isFailureRecorded = true;
            store.putFailure(failure);
        } catch (IOException | UncheckedIOException unstored) { // The disk is the likely cause of both.
            exception.addSuppressed(unstored);
            throw exception;
        }
        if (!failure.isReported()) {
            throw exception.withAdvice(adviceAfterStop(failure, lacksMemory(exception)));
        }
        return new OpenFailure(
                failure, cause, log.state().history(), log.state().attendance(), policy.isAutomatic(cause));
    }

    private boolean waitsAt(ApplyFailedException exception, Skip call) {
        boolean needsNoStop = exception.failureCause() != Cause.THROWN;
        return switch (policy) {
            case STOP -> exception.failureCause().isOverLimit();
            case WAIT, SKIP -> true;
            case WAIT_UNLESS_TEMPORARY -> !lacksMemory(exception) && (needsNoStop || !isOnDisk || isExpected(call));
            case WAIT_AFTER_RESTART -> needsNoStop || isExpected(call);
        };
    }

    private static boolean lacksMemory(ApplyFailedException exception) {
        return exception.getCause() instanceof OutOfMemoryError;
    }

    /** Returns whether the previous process has failed at this call, or at a skipped one that may begin a series. */
    private boolean isExpected(Skip call) {
        return beforeStart != null
                && (beforeStart.position().equals(call.position())
                        || log.skips().contains(beforeStart.skip()));
    }

    private String adviceAfterStop(ApplyFailure failure, boolean lacksMemory) {
        if (policy == FailurePolicy.WAIT_UNLESS_TEMPORARY && !lacksMemory) {
            return "Keep the directory if other hosts fail there too";
        }
        String restart = policy == FailurePolicy.WAIT_AFTER_RESTART
                ? "start all members again as they are"
                : "restart all members with onFailedCommand(WAIT), paxos.on-failed-command=wait or"
                        + " --on-failed-command wait";
        return "If the other members stop there too, keep all directories. Start a corrected build, or " + restart
                + ", and then run " + FailureAdvice.beginSkip(failure)
                + "`. See docs/one-log/manual-skip.md";
    }

    /** Precedes the continuation at a call that has changed nothing. Unless it is skipped, the replica makes it. */
    void onResume(OpenFailure open) {
        if (!open.cause().wasCalled()) {
            progress.onRetry(open.failure().position());
        }
    }

    /** See {@link FailureStore#putSkips}. */
    void storeSkips(List<Skip> skips, long floor, boolean endsFailure) throws IOException {
        log.skips().trim(floor);
        skips.forEach(log.skips()::add);
        store.putSkips(skips, floor, endsFailure);
    }

    /** Completes the files for the next process. Nothing may be applied afterwards. */
    void close() throws IOException {
        progress.close(log.integrity().isIntact() || isFailureRecorded);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.ApplyFailedException;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.ApplyTask.CommandStatus;
import io.paxos.internal.node.apply.ApplyTask.ReadBatchResult;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.PreparedRestore;
import io.paxos.internal.node.apply.store.DiskState;
import io.paxos.internal.node.apply.store.StoreFailedException;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.failure.MissedSkipException;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies chosen slots in order, and runs the tasks between them: snapshots, reads, lookups and session attachments.
 * One thread at a time may run it. If {@link #run} throws, the node must stop before the next call.
 *
 * <p>A received snapshot <em>overtakes</em> the queued slots, because it includes them all. A slow state machine could
 * otherwise need minutes for slots whose effects it then replaces. The other queued tasks see the new state.
 */
public final class TaskApplier {

    /**
     * Maximum number of slots to apply before their results are reported to the core. Without a limit, the first
     * results of a long batch would wait for its last slot.
     */
    public static final int SLOTS_PER_REPORT = 64;

    /** A report also ends with the slot that reaches this total size. */
    static final int BYTES_PER_REPORT = 256 << 10;

    /** A report also ends with the slot that reaches this duration. Otherwise a slow node would seem to hang. */
    static final long MILLIS_PER_REPORT = 500;

    /** Controls and observes a batch, on the applying thread. */
    public interface Owner {

        /** Returns whether the node has stopped. The rest of the batch is then dropped. */
        boolean isStopped();

        /** Returns whether the applying thread will run the core after this batch in any case. */
        default boolean runsCoreNext() {
            return false;
        }

        /** The following report may end before the last of these slots. The remaining ones are then announced again. */
        default void beforeSlots(List<Proposal> slots) {}

        /** Precedes the delivery of the report. */
        default void afterSlots(AppliedReport report) {}

        /** Returns the input that brings these results of the node's own session to the driver. */
        default DriverInput track(List<SessionResult> results, DriverInput input) {
            return input;
        }

        /** Follows the delivery of a report, and may wait until the callers have taken their results. */
        default void afterReport() {}

        /** Precedes a call that blocks further slots. Its name is for the operator, such as "a query". */
        default void beforeCall(String name) {}

        /** Precedes an installation, instead of {@link #beforeCall}. It may take long while it makes progress. */
        default void beforeInstall(String name) {}

        default void afterCall() {}

        /** Follows when a failed state has returned to an earlier slot. */
        default void afterRewind() {}

        /** Precedes slots that rebuild a failed state. {@link #afterCall} follows them. */
        default void beforeRepeat(List<Proposal> slots) {
            beforeSlots(slots);
        }

        /** Runs a read that is safe to repeat, because it changes nothing until it has opened all its files. */
        default void readFiles(ThrowingRunnable<IOException> read) throws IOException {
            read.run();
        }

        /** Precedes the delivery of the report. */
        default void afterInstall(InstallResult report) {}

        /** Follows each task that does not apply slots. */
        default void afterTask() {}
    }

    private final LogApplier logApplier;
    private final SnapshotTasks snapshots;
    private final StateKeeper keeper;
    final FailureMemory failureMemory;
    final FailureKeeper failures;
    private final StateHasher hasher;
    private final ReportInbox inbox;
    private final LongSupplier clockMillis;

    private volatile boolean reportsAtOnce;

    /** The size limit of a command, or 0 in a replica of a host. */
    private volatile int loneCommandBytesMax;

    /** The installation that has run ahead of its place in the queue, until that place is reached. */
    private ApplyTask.@Nullable Install overtaking;

    /** The queued slots up to this one are dropped. */
    private long overtakenSlot;

    /**
     * @param logApplier has restored its state
     * @param clockMillis the clock that also times the driver's iterations
     */
    public TaskApplier(
            LogApplier logApplier,
            SnapshotTasks snapshots,
            DurableState recovered,
            ReportInbox inbox,
            LongSupplier clockMillis)
            throws IOException {
        this.logApplier = logApplier;
        this.snapshots = snapshots;
        this.keeper = snapshots.keeper;
        this.hasher = new StateHasher(logApplier, keeper.files().directory(), snapshots.owner, inbox, clockMillis);
        this.failureMemory =
                new FailureMemory(logApplier, keeper.files().directory(), keeper.diskState() != null, recovered);
        this.failures = new FailureKeeper(logApplier, keeper, failureMemory, inbox);
        logApplier.useGuard(failureMemory);
        this.inbox = inbox;
        this.clockMillis = clockMillis;
    }

    /** Returns the applier of slots. Only the applying thread may use it, unless a method allows others. */
    public LogApplier log() {
        return logApplier;
    }

    /** Returns the state on disk, or null if the state is in memory. */
    public @Nullable DiskState diskState() {
        return keeper.diskState();
    }

    /** Follows the last task of a process that ends in good order, or stops itself. */
    public void close() throws IOException {
        failureMemory.close();
    }

    /** Sets the cluster. Any thread may call this, before the first slot. */
    void setFounding(Founding founding) {
        logApplier.setFoundingMembership(founding.membership());
        keeper.setFounding(founding);
    }

    /** Sets whether each report wakes the core, because readers of the log wait. Any thread may call this. */
    void setReportsAtOnce(boolean atOnce) {
        reportsAtOnce = atOnce;
    }

    /** Returns whether readers of the log, or remote clients, follow the slots of this node. */
    public boolean hasReceivers() {
        return reportsAtOnce || logApplier.sessions().hasClients();
    }

    /**
     * Runs the tasks in order. Consecutive slots share their reports.
     *
     * @throws IOException if a received snapshot cannot be restored
     */
    public void run(List<ApplyTask> batch, Owner owner) throws IOException {
        if (batch.size() == 1 && batch.get(0) instanceof ApplyTask.Slots only) {
            apply(only.chosen(), owner);
            return;
        }
        List<Proposal> slots = new ArrayList<>();
        for (ApplyTask task : batch) {
            if (task instanceof ApplyTask.Slots more) {
                slots.addAll(more.chosen());
                continue;
            }
            apply(slots, owner);
            slots.clear();
            if (owner.isStopped()) {
                return;
            }
            runTask(task, owner);
            owner.afterTask();
        }
        apply(slots, owner);
    }

    private void apply(List<Proposal> slots, Owner owner) throws IOException {
        int from = 0;
        while (from < slots.size() && !owner.isStopped() && !failures.hasFailed()) {
            if (failures.isPaused()) {
                failures.hold(slots.subList(from, slots.size()));
                return;
            }
            if (slots.get(from).slot() <= overtakenSlot) {
                from++;
                continue;
            }
            ApplyTask.Install install = snapshots.queuedInstall;
            // A restore must not block an event loop.
            if (install != null
                    && !owner.runsCoreNext()
                    && !logApplier.integrity().isInterrupted()) {
                runTask(install, owner);
                owner.afterTask();
                overtaking = install;
                overtakenSlot = logApplier.applied();
                continue;
            }
            int to = endOfReport(slots, from);
            List<Proposal> chunk = to - from == slots.size() ? slots : slots.subList(from, to);
            owner.beforeSlots(chunk);
            failureMemory.beforeSlot(chunk.get(chunk.size() - 1).slot());
            long beganMillis = clockMillis.getAsLong();
            long commandsBefore = logApplier.state().appliedCommands();
            AppliedReport report;
            try {
                report = applyOrFail(chunk);
            } catch (ApplyFailedException failed) {
                int failedIndex = from + (int) (failed.slot() - chunk.get(0).slot());
                failures.onThrown(failed, slots.subList(failedIndex, slots.size()));
                owner.afterCall();
                return;
            }
            DriverInput input = owner.track(report.results(), inputOf(report, commandsBefore, beganMillis));
            from += (int) (report.slot() - chunk.get(0).slot()) + 1;
            owner.afterSlots(report);
            keeper.onSlotsApplied();
            long eventBytes = logApplier.recording().takeEventBytes();
            if (eventBytes > 0) { // Only a snapshot lets the node delete events, so they bring it forward.
                inbox.putWithoutWakeup(driver -> driver.snapshots().onResultsStored(eventBytes));
            }
            if (logApplier.takeHasPostponed()) {
                inbox.put(Driver::onCommandPostponed);
            }
            // The core completes the futures, so it must run at once if a caller waits for these results.
            if ((report.concernsOwnSession() || reportsAtOnce) && !owner.runsCoreNext()) {
                inbox.putAndRun(input);
            } else {
                inbox.putWithoutWakeup(input);
            }
            owner.afterReport();
            if (loneCommandBytesMax > 0 && logApplier.rules().hasMessagesToDeliver()) {
                owner.beforeCall("validate()");
                deliverAlone();
                owner.afterCall();
            }
            runAll(failures.afterSlots(), owner);
        }
    }

    private DriverInput inputOf(AppliedReport report, long commandsBefore, long beganMillis) {
        long commands = logApplier.state().appliedCommands() - commandsBefore;
        long millis = clockMillis.getAsLong() - beganMillis;
        return driver -> {
            driver.snapshots().onExecuted(commands, millis);
            if (commands > 0) {
                driver.comparison().onCommandsApplied(report.slot());
            }
            driver.onApplied(report);
        };
    }

    private void reportRepeat(long millis) {
        if (millis > 0) {
            inbox.putWithoutWakeup(driver -> driver.snapshots().onRepeated(millis));
        }
    }

    private void runAll(List<ApplyTask> deferred, Owner owner) throws IOException {
        if (!deferred.isEmpty()) {
            run(deferred, owner);
        }
    }

    /** Lets the node deliver its own messages, because no host does. Call it before the first slot. */
    void deliverAloneUpTo(int commandBytesMax) {
        loneCommandBytesMax = commandBytesMax;
    }

    private void deliverAlone() {
        byte[] payload = logApplier.rules().nextDelivery(loneCommandBytesMax);
        if (payload != null) {
            int required = logApplier.release() > logApplier.state().agreedRelease() ? requiredReleaseOf(payload) : 0;
            inbox.put(driver -> driver.submitDelivery(payload, required, logApplier.rules()));
        }
    }

    private int requiredReleaseOf(byte[] delivery) {
        var command = new Command(Command.Kind.EXCHANGE, SessionId.NONE, 0, 0, 0, delivery);
        int required = 0;
        for (byte[] message : logApplier.rules().entriesOf(command)) {
            try {
                required = Math.max(required, logApplier.application().requiredRelease(message));
            } catch (RuntimeException malformed) {
                // Only a refund can be malformed here, and it cannot be refused.
            }
        }
        return Math.min(required, logApplier.release());
    }

    private AppliedReport applyOrFail(List<Proposal> slots) throws IOException {
        try {
            if (slots.size() == 1) {
                return logApplier.apply(slots); // The common case needs no clock.
            }
            long dueMillis = clockMillis.getAsLong() + MILLIS_PER_REPORT;
            return logApplier.applyUntil(slots, () -> clockMillis.getAsLong() >= dueMillis);
        } catch (MissedSkipException missed) {
            snapshots.markAsDiverged();
            // The state that replaces the diverged one must respect the skip.
            failureMemory.storeSkips(List.of(missed.skip()), 0, false);
            throw missed.withAdvice(keeper.diskState() != null);
        } catch (StoreFailedException failed) {
            if (failed.isDivergence()) {
                snapshots.markAsDiverged();
            }
            throw failed;
        }
    }

    private static int endOfReport(List<Proposal> slots, int from) {
        int to = from;
        long bytes = 0;
        while (to < slots.size() && to - from < SLOTS_PER_REPORT && bytes < BYTES_PER_REPORT) {
            bytes += slots.get(to++).value().length();
        }
        return to;
    }

    private void runTask(ApplyTask task, Owner owner) throws IOException {
        if (task.equals(overtaking)) {
            overtaking = null;
            return;
        }
        if (task instanceof ApplyTask.Install) {
            snapshots.queuedInstall = null;
        }
        long repeatBeganMillis = task instanceof ApplyTask.Repeat ? clockMillis.getAsLong() : 0;
        if (failures.take(task, owner)) {
            if (task instanceof ApplyTask.Repeat) {
                reportRepeat(clockMillis.getAsLong() - repeatBeganMillis);
            }
            runAll(failures.afterStep(), owner);
            return;
        }
        switch (task) {
            case ApplyTask.Install install -> {
                owner.beforeInstall(keeper.installName());
                owner.readFiles(() -> install(install, owner));
                owner.afterCall();
                if (!owner.isStopped()) {
                    failureMemory.beforeSlot(logApplier.applied());
                    runAll(failures.afterSlots(), owner);
                }
            }
            case ApplyTask.Reads reads -> {
                owner.beforeCall("a query");
                ReadBatchResult report = reads.readAll(logApplier, clockMillis);
                owner.afterCall();
                inbox.putAndRun(driver -> driver.onReadsDone(report));
            }
            case ApplyTask.Hash hash -> {
                owner.beforeCall("digest() or snapshot()");
                hasher.begin(hash);
                owner.afterCall();
            }
            case ApplyTask.Attach attach -> {
                owner.beforeCall("a lookup of results");
                logApplier.sessions().attach(attach.session(), attach.boot(), attach.receiver());
                owner.afterCall();
            }
            case ApplyTask.Detach detach -> logApplier.sessions().detach(detach.session(), detach.receiver());
            case ApplyTask.StatusLookup lookup -> {
                owner.beforeCall("a lookup of results");
                CommandStatus status = logApplier.state().statusOf(lookup.session(), lookup.boot(), lookup.sequence());
                owner.afterCall();
                inbox.put(driver -> driver.completeLookup(lookup.id(), status));
            }
            default -> keeper.runApplyStep(task, logApplier, owner);
        }
    }

    private void install(ApplyTask.Install install, Owner owner) throws IOException {
        PreparedRestore prepared = install.prepared();
        InstallResult early = prepared == null ? null : prepared.install(logApplier);
        if (early == null && prepared != null && owner.isStopped()) {
            return; // the stop has cancelled the preparation
        }
        InstallResult report = early == null ? keeper.install(install.id(), logApplier) : early;
        owner.afterInstall(report);
        inbox.put(driver -> driver.snapshotReceiver().onInstallFinished(report));
    }
}

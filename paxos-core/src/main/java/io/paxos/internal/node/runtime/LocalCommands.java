// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.runtime.report.CommandMeter;
import io.paxos.internal.node.runtime.request.CallbackExecutor;
import io.paxos.internal.node.runtime.request.CapacityQueue;
import io.paxos.internal.node.runtime.request.OpenReads;
import io.paxos.internal.node.runtime.request.OpenSubmissions;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.model.SessionId;
import org.jspecify.annotations.Nullable;

/** Admits or refuses the commands of local callers, and passes them to the core. Thread-safe. */
public final class LocalCommands {

    private final SubmissionLimiter limiter;
    private final OpenSubmissions submissions;
    private final OpenReads reads;
    private final CallbackExecutor callbacks;
    private final CoreInbox inbox;
    private final CoreLock coreLock;
    private final StopSignal stop;
    private final NodeShutdown shutdown;
    private final CommandMeter counters;
    private final CapacityQueue capacity = new CapacityQueue(this::refusesWaiting);

    LocalCommands(
            SubmissionLimiter limiter,
            OpenSubmissions submissions,
            OpenReads reads,
            CallbackExecutor callbacks,
            CoreInbox inbox,
            CoreLock coreLock,
            StopSignal stop,
            NodeShutdown shutdown,
            CommandMeter counters) {
        this.limiter = limiter;
        this.submissions = submissions;
        this.reads = reads;
        this.callbacks = callbacks;
        this.inbox = inbox;
        this.coreLock = coreLock;
        this.stop = stop;
        this.shutdown = shutdown;
        this.counters = counters;
    }

    /**
     * Submits a command.
     *
     * @param submission its completion receives the outcome of an accepted command once, on the completion executor
     * @return the refusal, or null if the node accepted the command
     */
    public @Nullable CommandOutcome submit(SubmittedCommand submission) {
        return submit(submission, tryAdmit(submission), !submissions.willRunCore());
    }

    /**
     * Works like {@link #submit}, but waits for capacity. The wait leaves a quarter of the timeout for the command.
     * Under a lasting overload, each caller would otherwise be admitted at its deadline, and get an unknown outcome.
     */
    public @Nullable CommandOutcome submitWhenAdmitted(SubmittedCommand submission) {
        long beganNanos = System.nanoTime();
        boolean isAdmitted = capacity.await(() -> tryAdmit(submission), 3 * submission.timeoutMillis() / 4);
        long leftMillis = Math.max(1, submission.timeoutMillis() - (System.nanoTime() - beganNanos) / 1_000_000);
        var shortened = new SubmittedCommand(
                submission.payload(), leftMillis, submission.requiredRelease(), submission.completion());
        return submit(shortened, isAdmitted, true);
    }

    /** Works like {@link #submit}, but the command may wait for {@link #flush} or the core's next tick. */
    public @Nullable CommandOutcome submitWithoutFlush(SubmittedCommand submission) {
        return submit(submission, tryAdmit(submission), false);
    }

    /** Lets the core take the submitted commands. */
    public void flush() {
        if (!submissions.willRunCore() && !coreLock.isHeldByCurrentThread()) {
            inbox.wakeCore();
        }
    }

    /** Callbacks that wait for capacity would take the last threads of a saturated pool, which deliver results. */
    private boolean refusesWaiting() {
        return stop.isRequested() || callbacks.isSaturated();
    }

    /** Reserves capacity for the command, unless the node is overloaded or has stopped. */
    private boolean tryAdmit(SubmittedCommand submission) {
        return !stop.isRequested()
                && !callbacks.isOverloaded()
                && !inbox.limits().refusesCommands()
                && limiter.tryReserve(submission.payload().length);
    }

    private @Nullable CommandOutcome submit(SubmittedCommand submission, boolean isAdmitted, boolean wakesCore) {
        StopSignal.Stop earlierStop = stop.reason();
        if (earlierStop != null || !isAdmitted) {
            counters.onRefused();
            return earlierStop != null ? earlierStop.outcome() : overload();
        }
        OpenSubmissions.Ticket ticket = submissions.open(submission.payload(), submission.completion());
        DriverInput input = driver -> driver.submit(submission.with(ticket));
        if (!inbox.tryHold(input, 1, submission.payload().length)) {
            if (wakesCore) {
                inbox.put(input);
            } else {
                inbox.putWithoutWakeup(input);
            }
        }
        shutdown.completeIfMissed(ticket);
        return null;
    }

    private CommandOutcome overload() {
        return callbacks.lacksSpace()
                ? new CommandOutcome.Refused(CommandOutcome.Reason.OVERLOADED, HeapBudget.RESULTS.describeRefusal())
                : NodeOutcomes.OVERLOADED;
    }

    /**
     * Looks up a command whose outcome was unknown.
     *
     * @param completion receives one outcome by the timeout, on the completion executor unless it is refused at once
     */
    public void lookUpOutcome(
            SessionId session, long boot, long sequence, long timeoutMillis, SubmittedCommand.Completion completion) {
        SubmittedCommand.Completion counted = reads.tryCount(completion);
        if (counted == null) {
            completion.complete(NodeOutcomes.OVERLOADED);
            return;
        }
        OpenSubmissions.Ticket ticket = submissions.openLookup(counted);
        inbox.put(driver -> driver.lookUpOutcome(session, boot, sequence, timeoutMillis, ticket));
        shutdown.completeIfMissed(ticket);
    }

    /** Returns the node's share of the heap for results that wait for their callbacks. */
    public HeapBudget.Account results() {
        return callbacks.results();
    }
}

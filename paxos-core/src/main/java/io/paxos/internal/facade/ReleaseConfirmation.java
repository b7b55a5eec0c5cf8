// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.InvalidCommandException;
import io.paxos.NodeClosedException;
import io.paxos.UnknownOutcomeException;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.facade.node.OutcomeMapper;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.node.runtime.request.RetryTimer;
import io.paxos.model.SessionId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One request to raise the agreed release of a log. Asks the driver until that has happened, or is refused. */
public final class ReleaseConfirmation {
    private static final long POLL_MILLIS = 20;

    private final NodeRuntime runtime;
    private final int release;
    private final boolean isTrial;
    private final long deadlineNanos;
    private final CompletableFuture<Void> done = new CommandFuture<>();

    /** One request at a time, because a second one could raise the release after the first was refused. */
    private final AtomicBoolean isAsking = new AtomicBoolean();

    /** Once the rise may have left this node, an obstacle is no definite refusal. */
    private volatile boolean wasAccepted;

    private ReleaseConfirmation(NodeRuntime runtime, int release, boolean isTrial, Duration timeout) {
        this.runtime = runtime;
        this.release = (int) AllowedRange.require("release", release, 1, Integer.MAX_VALUE);
        this.isTrial = isTrial;
        this.deadlineNanos =
                runtime.instruments().uptimeNanos() + TimeUnit.MILLISECONDS.toNanos(Timeouts.millisOf(timeout));
    }

    /** Begins the request. A trial only checks that nothing prevents the rise. */
    public static CompletableFuture<Void> start(RunningNode node, int release, boolean isTrial, Duration timeout) {
        if (node.configuration().isWitness()) {
            return CompletableFuture.failedFuture(new NodeClosedException(NodeOutcomes.WITNESS.detail()));
        }
        var confirmation = new ReleaseConfirmation(node.runtime(), release, isTrial, timeout);
        confirmation.poll();
        return confirmation.done;
    }

    private void poll() {
        CommandOutcome stop = runtime.stopOutcome();
        if (release <= runtime.agreedRelease()) {
            done.complete(null);
        } else if (stop != null) {
            done.completeExceptionally(OutcomeMapper.stopExceptionOf(stop));
        } else if (runtime.instruments().uptimeNanos() >= deadlineNanos) {
            String text = "the members have not agreed on release " + release + " in time, but may still do so";
            done.completeExceptionally(
                    new UnknownOutcomeException(text, SessionId.NONE, 0, CommandOutcome.SEQUENCE_UNKNOWN));
        } else if (!done.isDone()) {
            if (isAsking.compareAndSet(false, true)) {
                runtime.confirmRelease(release, isTrial, answer -> RetryTimer.POOL.execute(() -> onAnswer(answer)));
            }
            var _ = RetryTimer.schedule(POLL_MILLIS, RetryTimer.POOL, this::poll);
        }
    }

    private void onAnswer(@Nullable Objection objection) {
        if (objection != null && !objection.isUndecided() && !wasAccepted) {
            done.completeExceptionally(new InvalidCommandException(objection.reasonForConfirmation()));
        } else if (objection == null && isTrial) {
            done.complete(null);
        } else {
            wasAccepted = wasAccepted || objection == null;
            isAsking.set(false);
        }
    }
}

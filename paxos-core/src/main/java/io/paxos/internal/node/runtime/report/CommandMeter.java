// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.runtime.report.TimingObservers.Measurement;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the outcomes of commands, and times the successful ones. <em>Local</em> commands come from the application in
 * this process, and remote ones from clients.
 *
 * <p>Local commands that arrive between two iterations of the core form a group. They share the
 * timestamp of the first, so a command needs no clock reading of its own.
 */
public final class CommandMeter {

    /** The timestamp of a command that arrived while no observer or listener was registered. */
    static final long UNTIMED = -1;

    /**
     * Receives the latencies of commands. Unlike the {@link TimingObservers}, a listener does not turn on the timers
     * for slots, fsyncs and applying.
     */
    public interface AnswerListener {
        /** Reports commands that succeeded at the uptime {@code nowNanos}, with the latency {@code nanos}. */
        void answered(long nowNanos, long nanos, int commands);

        /** Reports that the core has published its status. */
        void onStatus();
    }

    private final NodeClock clock;
    private final TimingObservers observers;

    /** Only the holder of the {@code CoreLock} writes this counter, so it needs no atomic increment. */
    private final AtomicLong localDone = new AtomicLong();

    private final LongAdder remoteDone = new LongAdder();
    private final LongAdder remoteWaiting = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private volatile @Nullable AnswerListener listener;
    private volatile long arrivingGroupNanos = UNTIMED;

    // Guarded by the core lock.
    private long answeredGroupNanos = UNTIMED;
    private int answeredCommands;

    public CommandMeter(NodeClock clock, TimingObservers observers) {
        this.clock = clock;
        this.observers = observers;
    }

    /** Sets the only listener, which must not block or throw. */
    public void setListener(AnswerListener listener) {
        this.listener = listener;
    }

    public void onStatus() {
        AnswerListener current = listener;
        if (current != null) {
            current.onStatus();
        }
    }

    private boolean isTimed() {
        return listener != null || observers.isActive();
    }

    /** Returns the current time, or {@link #UNTIMED} if no observer or listener needs it. */
    public long timestamp() {
        return isTimed() ? clock.nowNanos() : UNTIMED;
    }

    /** Returns the timestamp for a local command. Call it before the command enters the inbox. */
    public long groupTimestamp() {
        long nanos = arrivingGroupNanos;
        if (nanos == UNTIMED && isTimed()) {
            nanos = clock.nowNanos();
            arrivingGroupNanos = nanos;
        }
        return nanos;
    }

    /** Starts a new group. The core calls this method after it has emptied its inbox. */
    public void beginGroup() {
        if (arrivingGroupNanos != UNTIMED) {
            arrivingGroupNanos = UNTIMED;
        }
    }

    /**
     * Counts the outcome of an accepted local command. If the command succeeded, the caller must hold the core lock.
     */
    public void onLocalOutcome(CommandOutcome outcome, long submittedNanos) {
        if (outcome instanceof CommandOutcome.Applied || outcome instanceof CommandOutcome.ResultGone) {
            localDone.setRelease(localDone.getPlain() + 1);
            if (submittedNanos != answeredGroupNanos) {
                flushAnswers();
                answeredGroupNanos = submittedNanos;
            }
            answeredCommands++;
        } else if (outcome instanceof CommandOutcome.Refused) {
            refused.increment();
        } else {
            unknown.increment();
        }
    }

    /** Reports the local successes since the last call. Requires the core lock. */
    public void flushAnswers() {
        reportAnswers(answeredGroupNanos, answeredCommands);
        answeredCommands = 0;
    }

    private void reportAnswers(long submittedNanos, int commands) {
        if (commands > 0 && submittedNanos != UNTIMED) {
            long nowNanos = clock.nowNanos();
            AnswerListener current = listener;
            if (current != null) {
                current.answered(nowNanos, nowNanos - submittedNanos, commands);
            }
            observers.report(Measurement.ANSWERED, nowNanos - submittedNanos, commands);
        }
    }

    /** Counts a command that the node refused at once. */
    public void onRefused() {
        refused.increment();
    }

    void onRemoteSubmitted(int commands) {
        remoteWaiting.add(commands);
    }

    void onRemoteDone(long submittedNanos, int commands) {
        remoteDone.add(commands);
        remoteWaiting.add(-commands);
        reportAnswers(submittedNanos, commands);
    }

    void onRemoteFailed(boolean wasRefused, int commands) {
        (wasRefused ? refused : unknown).add(commands);
        remoteWaiting.add(-commands);
    }

    public long remoteWaiting() {
        return Math.max(0, remoteWaiting.sum()); // The sum is not atomic.
    }

    public long done() {
        return localDone.get() + remoteDone.sum();
    }

    public long refused() {
        return refused.sum();
    }

    public long unknown() {
        return unknown.sum();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.UserFailures;
import io.paxos.internal.base.admission.AgreedReleaseException;
import io.paxos.internal.node.apply.ApplyFailedException;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.store.StoreFailedException;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.MissedSkipException;
import io.paxos.internal.node.failure.RestartNeededException;
import io.paxos.internal.protocol.InvariantViolation;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a node must stop, and later that it has stopped. The first reason wins. A stop request works even if the
 * heap is exhausted. Thread-safe.
 */
public final class StopSignal {

    /** Distinguishes a regular close from a failure. */
    enum Kind {
        CLOSED,
        /** A resource has failed, such as the disk, the heap or a thread. */
        FAILED,
        /** The state machine threw an exception. */
        APPLY_FAILED,
        /** The node's data or settings contradict the cluster's. */
        UNSAFE
    }

    /**
     * The reason for a stop.
     *
     * @param reason a sentence for any reader, without the text of an exception from the application's code
     * @param cause the exception, if there was one. It is for the log and the owner of the node
     * @param openCause the exception, if any caller may get it
     * @param applyFailure set if the state machine has thrown
     */
    public record Stop(
            Kind kind,
            String reason,
            @Nullable Throwable cause,
            @Nullable Throwable openCause,
            @Nullable ApplyFailedException applyFailure) {
        Stop(Kind kind, String reason) {
            this(kind, reason, null, null, null);
        }

        boolean isFailure() {
            return kind != Kind.CLOSED;
        }

        /**
         * Returns whether a restart would fail again or do harm.
         *
         * @param isStateOnDisk whether {@code apply} uses a disk, whose errors can be temporary
         */
        boolean needsOperator(boolean isStateOnDisk) {
            return kind == Kind.UNSAFE
                    || (kind == Kind.APPLY_FAILED && !isStateOnDisk && !(cause instanceof OutOfMemoryError));
        }

        /** Returns whether a command has caused the stop, or its skip. */
        boolean concernsCommand() {
            return kind == Kind.APPLY_FAILED || cause instanceof RestartNeededException;
        }

        CommandOutcome outcome() {
            return kind == Kind.CLOSED ? NodeOutcomes.CLOSED : new CommandOutcome.Failed(reason, openCause);
        }

        /** Returns the outcome for the caller of this command. Only the failed command's caller gets the text. */
        CommandOutcome outcomeFor(byte @Nullable [] command) {
            FailedCall call = applyFailure == null ? null : applyFailure.call();
            return applyFailure != null
                            && call != null
                            && call.kind() == FailedCall.Kind.COMMAND
                            && Arrays.equals(call.commands().get(0), command)
                    ? new CommandOutcome.Failed(String.valueOf(applyFailure.getMessage()), cause)
                    : outcome();
        }

        ReadFailure readFailure() {
            return kind == Kind.CLOSED
                    ? new ReadFailure(ReadFailure.Kind.CLOSED, reason, null)
                    : new ReadFailure(ReadFailure.Kind.FAILED, "the node stopped permanently: " + reason, openCause);
        }
    }

    static final Stop CLOSED = new Stop(Kind.CLOSED, "the node was closed");
    private static final Stop OUT_OF_MEMORY = new Stop(Kind.FAILED, "the JVM is out of memory");

    private final AtomicReference<@Nullable Stop> stop = new AtomicReference<>();
    final CountDownLatch requestedLatch = new CountDownLatch(1);
    final CountDownLatch endedLatch = new CountDownLatch(1);
    private volatile Runnable listener = () -> {};

    public void close() {
        request(CLOSED);
    }

    /** The name of an internal class would make a mistake of the operator look like a bug of the library. */
    private static String describe(Throwable cause) {
        boolean isExpected = cause instanceof AgreedReleaseException || cause instanceof MissedSkipException;
        return UserFailures.openTextOf(cause)
                .orElseGet(() -> isExpected ? String.valueOf(cause.getMessage()) : cause.toString());
    }

    /** Stops the node because of an exception. The activity, such as "journal", begins the message. Never throws. */
    public void fail(Object activity, Throwable cause) {
        Stop failure;
        try {
            boolean isUnsafe = cause instanceof InvariantViolation
                    || cause instanceof AgreedReleaseException
                    || cause instanceof MissedSkipException
                    || (cause instanceof StoreFailedException store && store.isDivergence());
            Kind kind = isUnsafe ? Kind.UNSAFE : Kind.FAILED;
            failure = cause instanceof ApplyFailedException thrown
                    ? new Stop(Kind.APPLY_FAILED, thrown.openText(), thrown.getCause(), null, thrown)
                    : new Stop(kind, activity + ": " + describe(cause), cause, UserFailures.ifOpen(cause), null);
        } catch (Throwable noMemory) {
            failure = OUT_OF_MEMORY;
        }
        request(failure);
    }

    /** Like {@link #fail(Object, Throwable)}, for a failure in a callback of the application. */
    public void failInCallback(String activity, Throwable error) {
        if (error instanceof OutOfMemoryError) {
            fail(activity, error);
            return;
        }
        Stop failure;
        try {
            failure = new Stop(Kind.FAILED, activity + ": " + error.getClass().getName(), error, null, null);
        } catch (Throwable noMemory) {
            failure = OUT_OF_MEMORY;
        }
        request(failure);
    }

    /** Stops the node because of a failure without an exception. */
    void fail(String reason) {
        request(new Stop(Kind.FAILED, reason));
    }

    /** Stops the node because continuing would be unsafe, also after a restart. */
    void failAsUnsafe(String reason) {
        request(new Stop(Kind.UNSAFE, reason));
    }

    private void request(Stop reason) {
        stop.compareAndSet(null, reason);
        requestedLatch.countDown();
        try {
            listener.run();
        } catch (OutOfMemoryError noMemory) {
            // The watchdog sees the stop at its next check.
        }
    }

    /** Sets what runs after each request. It must not block. */
    void setListener(Runnable action) {
        listener = action;
    }

    public boolean isRequested() {
        return stop.get() != null;
    }

    /** Returns whether the node was closed without an earlier failure. */
    boolean isOrderly() {
        Stop reason = stop.get();
        return reason != null && reason.kind() == Kind.CLOSED;
    }

    /** Returns the reason for the stop, or null while the node runs. */
    public @Nullable Stop reason() {
        return stop.get();
    }

    /** Waits for this long, or until the stop is requested. */
    void pause(long nanos) {
        try {
            var _ = requestedLatch.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException ignored) {
            // Do not restore the interrupt status. A FileChannel closes itself when an interrupted thread uses it.
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.internal.tables.batch.RemoteUpdate;
import io.paxos.internal.tables.batch.UpdateCall;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.remote.TableSettings;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.UpdateRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link RemoteUpdate} its thread, and its waits. Other threads may end it, and take from a slow function what
 * other calls wait for: its place among the running ones, and the head of its line.
 */
final class RemoteCall implements Runnable {
    /** A run follows a refusal or a failed read after this time. */
    private static final long PAUSE_MILLIS = 20;

    /** A member that needs longer for a query is given up, and the function runs again. */
    private static final long QUERY_MILLIS_MAX = 3_000;

    /** A call that waits for its turn runs after this time anyway, because only a command ends an expired turn. */
    private static final long TURN_WAIT_MILLIS_MAX = 100;

    /** After its timeout, a call whose function does not run has this long to end by itself. */
    private static final long GRACE_MILLIS = 1_000;

    private static final long NOT_RUNNING = Long.MAX_VALUE;

    private final RemoteWriter writer;
    private final int number = ThreadLocalRandom.current().nextInt(BatchSender.REMOTE_NUMBER_MIN, Integer.MAX_VALUE);
    private final RemoteUpdate update;
    private final Consumer<RemoteRows> onState;
    private final Runnable onEnd;

    private final AtomicReference<BusyRows.@Nullable CallerLine> line = new AtomicReference<>();
    private final AtomicBoolean hasPlace = new AtomicBoolean();
    private final AtomicBoolean isReported = new AtomicBoolean();

    /** The time at which the running function began, or {@link #NOT_RUNNING}. */
    private volatile long functionBeginMillis = NOT_RUNNING;

    // Only the call's own thread uses these fields.

    /** The key for whose line the next run waits. */
    private byte @Nullable [] busyKey;

    /** Why the call would end now. */
    private String obstacle = "it was queued";

    private @Nullable Thread turnReturner;

    /**
     * @param onState receives the state of each run before it
     * @param onEnd runs once, when the call has its end
     */
    RemoteCall(RemoteWriter writer, UpdateCall call, Consumer<RemoteRows> onState, Runnable onEnd) {
        this.writer = writer;
        this.update = new RemoteUpdate(call, number);
        this.onState = onState;
        this.onEnd = onEnd;
    }

    @Override
    public void run() {
        try {
            while (!update.hasEnded() && millisLeft() > 0) {
                if (step() && !update.hasEnded()) {
                    Thread.sleep(Math.clamp(millisLeft(), 0, PAUSE_MILLIS));
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            obstacle = "its thread was interrupted";
        } finally {
            leaveLine();
            byte[] turnReturn = update.turnReturn();
            if (turnReturn != null) { // A callback of the future may block, and even wait for the same row.
                turnReturner = Thread.startVirtualThread(() -> returnTurn(turnReturn));
            }
            giveUp(obstacle);
        }
    }

    /** Waits until the turn is returned. Call it after {@link #run}, on the same thread, before the process exits. */
    void awaitTurnReturn() {
        try {
            if (turnReturner != null) {
                turnReturner.join();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** If this fails, the turn expires. */
    private void returnTurn(byte[] command) {
        try {
            var _ = writer.link.executeAndWait(command, Duration.ofMillis(QUERY_MILLIS_MAX));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the call, unless it has ended. Any thread may call this. */
    void giveUp(String cause) {
        update.giveUp(cause);
        if (!isReported.getAndSet(true)) {
            writer.onEnded(this);
            onEnd.run();
        }
    }

    /** Ends the call without a run. */
    void refuse(Outcome.Refused refusal) {
        update.onRefusal(refusal);
        giveUp(refusal.detail());
    }

    /** Called by the timer. Returns whether the call needs no further check. */
    boolean check(long nowMillis) {
        boolean isSlow = functionBeginMillis <= nowMillis - UpdateRunner.SLOW_MILLIS;
        if (isSlow) {
            leaveLine();
            leavePlace();
        }
        boolean isLate = update.millisLeft(nowMillis) <= (isSlow ? 0 : -GRACE_MILLIS);
        if (isLate) { // A callback of the future may block.
            RemoteWriter.startPlatformThread(
                    () -> giveUp(isSlow ? "its function was still running" : "its thread has not run in time"));
        }
        return isLate;
    }

    private void leaveLine() {
        Optional.ofNullable(line.getAndSet(null)).ifPresent(BusyRows.CallerLine::leave);
    }

    private void leavePlace() {
        if (hasPlace.getAndSet(false)) {
            writer.places.release();
        }
    }

    private long millisLeft() {
        return update.millisLeft(UpdateRunner.nowMillis());
    }

    private Duration timeoutUpTo(long millisMax) {
        return Duration.ofMillis(Math.clamp(millisLeft(), 1, millisMax));
    }

    /** Makes at most one run. Returns whether the next one should wait a moment. */
    private boolean step() throws InterruptedException {
        if (line.get() == null && busyKey != null) {
            obstacle = "it waited for an earlier update";
            line.set(writer.busyRows.join(busyKey, millisLeft()));
            return false;
        }
        obstacle = "it was queued";
        byte[] command;
        try (RemoteRows state = writer.reader.open(ReadLevel.LOCAL, () -> timeoutUpTo(QUERY_MILLIS_MAX))) {
            awaitTurn();
            hasPlace.set(writer.places.tryAcquire(millisLeft(), TimeUnit.MILLISECONDS));
            command = millisLeft() > 0 && !update.hasEnded() ? runIn(state) : null;
        } catch (RuntimeException failed) {
            update.onReadFailure(failed);
            return true;
        } finally {
            leavePlace();
        }
        if (command == null) {
            return busyKey == null;
        }
        obstacle = "the log has not confirmed its reads";
        boolean pauses = update.onOutcome(writer.link.executeAndWait(command, timeoutUpTo(Long.MAX_VALUE)));
        // A slow function has left its line. At the end of that line, it would hold up all callers with its turn.
        busyKey = update.hasAskedForTurn() ? null : update.contendedKey();
        return pauses;
    }

    /** A run before the turn would only lose. With many clients, such runs would fill the log. */
    private void awaitTurn() throws InterruptedException {
        long endMillis = UpdateRunner.nowMillis() + Math.min(TURN_WAIT_MILLIS_MAX, millisLeft());
        while (update.hasAskedForTurn()
                && UpdateRunner.nowMillis() < endMillis
                && writer.reader.isQueuedForTurn(number, timeoutUpTo(QUERY_MILLIS_MAX))) {
            Thread.sleep(1);
        }
    }

    /** Returns the command, or null if nothing must be sent. */
    private byte @Nullable [] runIn(RemoteRows state) {
        TableSettings last = writer.reader.lastSettings();
        TableSettings settings = last != null && last.usesNewFormats() ? last : state.settings();
        if (!settings.usesNewFormats()) {
            obstacle = TableSettings.BEFORE_SWITCH;
            return null;
        }
        boolean needsNoLine = line.get() != null || update.hasAskedForTurn();
        onState.accept(state);
        functionBeginMillis = UpdateRunner.nowMillis();
        UpdateRecord run = update.run(state, settings.commandBytesMax());
        functionBeginMillis = NOT_RUNNING;
        var _ = Thread.interrupted(); // A function must not end its own call in this way.
        RuntimeException failure = state.failure();
        if (failure != null) {
            throw failure;
        }
        obstacle = "its function was still running";
        busyKey = needsNoLine ? null : writer.busyRows.busyKeyOf(run);
        if (millisLeft() <= 0 || busyKey != null) {
            return null;
        }
        settings = state.settings();
        return update.send(settings.cluster(), state.version(), settings.retentionMillis());
    }
}

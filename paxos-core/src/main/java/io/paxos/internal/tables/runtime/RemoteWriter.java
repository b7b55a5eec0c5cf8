// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.internal.facade.MemberLink;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.batch.RemoteUpdate;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.batch.UpdateCall;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.remote.TableSettings;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.UpdateRecord;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the updates of one remote client or tool, each on its caller's thread. Thread-safe. */
public final class RemoteWriter {
    /** Maximum number of functions that run at once. Each keeps a capture in a member. */
    static final int RUNNING_MAX = 256;

    /** A run follows a refusal or a failed read after this time. */
    private static final long PAUSE_MILLIS = 20;

    private final MemberLink link;
    private final RemoteReader reader;
    private final BusyRows busyRows = new BusyRows();
    private final Semaphore running = new Semaphore(RUNNING_MAX, true);

    public RemoteWriter(MemberLink link, RemoteReader reader) {
        this.link = link;
        this.reader = reader;
    }

    /**
     * Makes an update for a tool.
     *
     * @param function also gets the state that it reads, which knows the versions of the rows
     */
    public CallEnd update(Duration timeout, BiConsumer<UpdateAttempt, RemoteRows> function) {
        var state = new AtomicReference<RemoteRows>();
        var call = new UpdateCall(UpdateRunner.nowMillis() + timeout.toMillis(), false) {
            @Override
            protected @Nullable Object run(UpdateAttempt attempt) {
                function.accept(attempt, Objects.requireNonNull(state.get()));
                return null;
            }
        };
        new CallRun(call, state::set).finish();
        return call.end();
    }

    /** Returns when the call has ended. An interrupt ends it, and the thread keeps its interrupt status. */
    void run(UpdateCall call) {
        new CallRun(call, _ -> {}).finish();
    }

    /** Ends a call without a run. */
    static void refuse(UpdateCall call, Outcome.Reason reason, String detail) {
        var update = new RemoteUpdate(call, BatchSender.REMOTE_NUMBER_MIN);
        update.onRefusal(new Outcome.Refused(reason, detail));
        update.giveUp(detail);
    }

    private final class CallRun {
        private final RemoteUpdate update;
        private final Consumer<RemoteRows> onState;
        private BusyRows.@Nullable CallerLine line;

        /** The key for whose line the next run waits. */
        private byte @Nullable [] busyKey;

        /** Why the call would end now. */
        private String obstacle = "its timeout has passed";

        CallRun(UpdateCall call, Consumer<RemoteRows> onState) {
            int number = ThreadLocalRandom.current().nextInt(BatchSender.REMOTE_NUMBER_MIN, Integer.MAX_VALUE);
            this.update = new RemoteUpdate(call, number);
            this.onState = onState;
        }

        void finish() {
            link.prepareToWait();
            try {
                while (!update.hasEnded() && millisLeft() > 0) {
                    if (step() && !update.hasEnded()) {
                        Thread.sleep(Math.clamp(millisLeft(), 0, PAUSE_MILLIS));
                    }
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                obstacle = "the caller was interrupted";
            } finally {
                if (line != null) {
                    line.leave();
                }
            }
            if (!update.hasEnded()) {
                update.giveUp(obstacle);
            }
        }

        private long millisLeft() {
            return update.millisLeft(UpdateRunner.nowMillis());
        }

        private Duration timeout() {
            return Duration.ofMillis(Math.max(1, millisLeft()));
        }

        /** Makes at most one run. Returns whether the next one should wait a moment. */
        private boolean step() throws InterruptedException {
            if (line == null && busyKey != null) {
                obstacle = "it waited for an earlier update";
                line = busyRows.join(busyKey, millisLeft());
                return false;
            }
            obstacle = "it was queued";
            if (!running.tryAcquire(millisLeft(), TimeUnit.MILLISECONDS)) {
                return false;
            }
            byte[] command;
            try (RemoteRows state = reader.open(ReadLevel.LOCAL, this::timeout)) {
                command = runIn(state);
            } catch (RuntimeException failed) {
                update.onReadFailure(failed);
                return true;
            } finally {
                running.release();
            }
            if (command == null) {
                return busyKey == null || line != null;
            }
            obstacle = "the log has not confirmed its reads";
            boolean pauses = update.onOutcome(link.executeAndWait(command, timeout()));
            busyKey = update.contendedKey();
            return pauses;
        }

        /** Returns the command, or null if nothing must be sent. */
        private byte @Nullable [] runIn(RemoteRows state) {
            TableSettings last = reader.lastSettings();
            TableSettings settings = last != null && last.usesNewFormats() ? last : state.settings();
            if (!settings.usesNewFormats()) {
                obstacle = "a remote update must wait until all members run library 0.7.0 or later";
                return null;
            }
            onState.accept(state);
            UpdateRecord run = update.run(state, settings.commandBytesMax());
            RuntimeException failure = state.failure();
            if (failure != null) {
                throw failure;
            }
            obstacle = "its function was still running";
            busyKey = line == null ? busyRows.busyKeyOf(run) : busyKey;
            if (millisLeft() <= 0 || (line == null && busyKey != null)) {
                return null;
            }
            settings = state.settings();
            return update.send(settings.cluster(), state.version(), settings.retentionMillis());
        }
    }
}

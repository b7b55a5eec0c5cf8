// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.snapshot.GrowingSnapshot;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds the state of an incoming snapshot while its pieces arrive, apart from the current state.
 * <pre>
 *   NEW ── run ──▶ READING ── last checksum ──▶ READY ── install ──▶ ENDED
 *   any ── cancel, failure, or no support ──▶ ENDED, without a new state
 * </pre>
 *
 * <p>Only {@link #install} changes the node, and it runs after the file is durable. So a crash or a failed transfer
 * never leaves half of a state. Thread-safe.
 */
public final class PreparedRestore implements Runnable {

    /**
     * @param reader is closed, but still has the header and the session table
     * @param replace makes the new state the current one
     */
    private record ReadyState(SnapshotReader reader, Runnable replace) {}

    private final GrowingSnapshot snapshot;
    private final Application application;
    private final LongConsumer progress;
    private final Consumer<Throwable> onFailure;

    /** Completes when the application no longer reads the snapshot. */
    private final CompletableFuture<Boolean> readingEnded = new CompletableFuture<>();

    /** Completes when the reading has ended, and the new state is installed or dropped. */
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    // Guarded by this object.
    private boolean isStarted;
    private boolean isEnded;
    private @Nullable ReadyState ready;

    /**
     * @param progress receives the number of bytes that the application has read
     * @param onFailure receives the reason why the state could not be built, unless that was a cancellation
     */
    public PreparedRestore(
            GrowingSnapshot snapshot, Application application, LongConsumer progress, Consumer<Throwable> onFailure) {
        this.snapshot = snapshot;
        this.application = application;
        this.progress = progress;
        this.onFailure = onFailure;
    }

    public SnapshotId id() {
        return snapshot.id();
    }

    /** Returns whether {@link #run} would find all bytes without waiting. */
    public boolean hasAllBytes() {
        return snapshot.isComplete();
    }

    /** Runs a short action when this restore holds neither a thread nor a second state any more. */
    public void afterRelease(Runnable action) {
        var _ = released.thenRun(action);
    }

    /** Builds the state. Blocks while bytes are missing. Only the first call has an effect. */
    @Override
    public void run() {
        if (!tryStart()) {
            return;
        }
        try {
            keep(build());
        } catch (Throwable thrown) {
            if (!isEnded()) {
                onFailure.accept(thrown);
            }
        } finally {
            snapshot.close();
            readingEnded.complete(true);
            releaseIfUnused();
        }
    }

    /** Returns null if the snapshot or the application needs an ordinary restore. */
    private @Nullable ReadyState build() throws IOException {
        SnapshotReader reader = snapshot.read(progress);
        if (reader.meta().isArchive() || reader.meta().isRestored()) {
            return null;
        }
        Runnable replace = application.prepareRestore(reader.state()).orElse(null);
        if (replace == null) {
            return null;
        }
        long unreadBytes = reader.readToEnd();
        checkIo(unreadBytes == 0, "the state machine's prepareRestore left " + unreadBytes + " bytes unread");
        return new ReadyState(reader, replace);
    }

    /**
     * Waits for the new state, and replaces the current one. Runs on the apply thread, when the snapshot is durable.
     *
     * @return null if nothing has changed, so that the caller must restore from the file
     */
    public @Nullable InstallResult install(LogApplier logApplier) throws IOException {
        run();
        readingEnded.join();
        ReadyState state = end();
        try {
            if (state == null) {
                return null;
            }
            SnapshotMeta meta = state.reader().meta();
            byte[] sessions = state.reader().sessions();
            return logApplier
                    .snapshots()
                    .restore(id(), meta.agreedTimeMillis(), meta.chain(), sessions, state.replace()::run);
        } finally {
            releaseIfUnused();
        }
    }

    /** Drops the new state, and fails the application's next read. Does not wait for the application. */
    public void cancel() {
        end();
        snapshot.close();
        if (tryStart()) {
            readingEnded.complete(true);
        }
        releaseIfUnused();
    }

    private void releaseIfUnused() {
        if (readingEnded.isDone() && !holdsState()) {
            released.complete(true);
        }
    }

    private synchronized boolean holdsState() {
        return ready != null;
    }

    private synchronized boolean tryStart() {
        boolean isFirst = !isStarted;
        isStarted = true;
        return isFirst;
    }

    private synchronized void keep(@Nullable ReadyState state) {
        ready = isEnded ? null : state;
    }

    private synchronized boolean isEnded() {
        return isEnded;
    }

    private synchronized @Nullable ReadyState end() {
        ReadyState state = ready;
        ready = null;
        isEnded = true;
        return state;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.internal.node.runtime.request.RetryTimer;
import io.paxos.model.Position;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the reads of a reader's subscribers in the order of their arrival, a few at a time. Thread-safe.
 *
 * <p>Only one read waits at each position, so idle subscribers take no capacity. The others there are <em>parked</em>.
 * They share its empty page, or its transient failure. Otherwise each then reads for itself, because entries are
 * mutable and a subscriber may block. Each subscriber has one read, which bounds the queues.
 */
public final class FollowerReads {
    private static final Logger LOG = LoggerFactory.getLogger("io.paxos.PaxosNode");

    public static final int OPEN_MAX = 16;

    /** Further warnings follow whenever the number of failures has doubled. */
    private static final int WARN_AFTER_FAILURES = 16;

    /** @param mayPark false if the position is known to have an answer */
    private record Read(Position from, CompletableFuture<LogPage> page, boolean mayPark) {}

    private final Function<Position, CompletableFuture<LogPage>> source;

    // Guarded by this object's monitor.
    private final ArrayDeque<Read> queued = new ArrayDeque<>(1);
    private final Map<Position, List<Read>> parkedByPosition = new HashMap<>();
    private int open;
    private long failuresInARow;

    public FollowerReads(Function<Position, CompletableFuture<LogPage>> source) {
        this.source = source;
    }

    /** Cancelling the future ends the read. */
    public CompletableFuture<LogPage> read(Position from) {
        Read read = new Read(from, new CompletableFuture<>(), true);
        synchronized (this) {
            queued.add(read);
        }
        startQueued();
        return read.page;
    }

    private void startQueued() {
        for (Read next = takeNext(); next != null; next = takeNext()) {
            start(next);
        }
    }

    private synchronized @Nullable Read takeNext() {
        while (open < OPEN_MAX && !queued.isEmpty()) {
            Read read = queued.remove();
            if (read.page.isDone()) {
                continue;
            }
            List<Read> parked = read.mayPark ? parkedByPosition.putIfAbsent(read.from, new ArrayList<>()) : null;
            if (parked == null) {
                open++;
                return read;
            }
            parked.add(read);
        }
        return null;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callbacks handle every outcome.
    private void start(Read read) {
        CompletableFuture<LogPage> answer = ask(read.from);
        Thread starter = Thread.currentThread();
        AtomicBoolean isStarting = new AtomicBoolean(true);
        answer.whenComplete((page, thrown) -> {
            if (isStarting.get() && Thread.currentThread().equals(starter)) {
                // This thread may serve another subscriber.
                RetryTimer.schedule(0, RetryTimer.POOL, () -> finish(read, page, thrown));
            } else {
                finish(read, page, thrown);
            }
        });
        isStarting.set(false);
        read.page.whenComplete((page, thrown) -> answer.cancel(false));
    }

    private CompletableFuture<LogPage> ask(Position from) {
        try {
            return source.apply(from);
        } catch (RuntimeException thrown) {
            return CompletableFuture.failedFuture(thrown);
        }
    }

    /** Passes the capacity on first, because completing a page runs its subscriber. */
    private void finish(Read read, @Nullable LogPage page, @Nullable Throwable thrown) {
        boolean isTransient = thrown != null && LogReader.canRetry(thrown);
        List<Read> answered =
                release(read, isTransient || (page != null && page.entries().isEmpty()));
        if (isWarningDue(isTransient)) {
            LOG.warn("the subscribers of the log get no page, and keep retrying: {}", String.valueOf(thrown));
        }
        startQueued();
        answered.add(read);
        for (Read each : answered) {
            if (page != null) {
                each.page.complete(page);
            } else {
                each.page.completeExceptionally(Objects.requireNonNull(thrown));
            }
        }
    }

    /** Returns the parked reads that share the answer, and queues the others. */
    private synchronized List<Read> release(Read read, boolean isShared) {
        open--;
        List<Read> parked = read.mayPark ? parkedByPosition.remove(read.from) : null;
        if (parked != null && !isShared) {
            boolean wasCancelled = read.page.isDone();
            parked.forEach(each -> queued.add(new Read(each.from, each.page, wasCancelled)));
        }
        return parked != null && isShared ? parked : new ArrayList<>();
    }

    private synchronized boolean isWarningDue(boolean hasFailed) {
        failuresInARow = hasFailed ? failuresInARow + 1 : 0;
        return failuresInARow >= WARN_AFTER_FAILURES && Long.bitCount(failuresInARow) == 1;
    }
}

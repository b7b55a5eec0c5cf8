// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import io.paxos.LogPage;
import io.paxos.internal.facade.LogMark;
import io.paxos.internal.node.callback.ConsumerThreads;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Measures the lag of one log, and publishes its {@link ConsumerStatus}. Thread-safe. */
final class ConsumerProgress {
    /** A node had applied this slot at this time. */
    private record AppliedMark(long slot, long nanos) {}

    private final int group;
    private final ConsumerThreads threads;

    // Guarded by this object's monitor.
    private Optional<ConsumerPosition> stored = Optional.empty();
    private long appliedSlot;
    /** No entry before this slot needs the store now. */
    private long passedSlot;

    private long completeAtNanos;
    /** The oldest observation that the store has not reached. It lets a reader that never reaches the end show lag. */
    private @Nullable AppliedMark mark;

    private @Nullable Throwable failure;
    private boolean isStopped;

    ConsumerProgress(int group, ConsumerThreads threads) {
        this.group = group;
        this.threads = threads;
        this.completeAtNanos = threads.nowNanos();
    }

    synchronized void onLoaded(Optional<ConsumerPosition> position) {
        if (!position.map(ConsumerPosition::log).equals(stored.map(ConsumerPosition::log))) {
            appliedSlot = 0; // The slots of another log mean nothing.
            mark = null;
        }
        stored = position;
        passedSlot = 0;
    }

    /** Records that the entries before this position are stored, or are {@link PostponedEntries}. */
    synchronized void onPassed(Position next) {
        passedSlot = next.slot();
    }

    synchronized void onRead(LogPage page) {
        appliedSlot = Math.max(appliedSlot, page.appliedSlot());
        if (mark == null || page.next().slot() > page.appliedSlot()) {
            mark = new AppliedMark(page.appliedSlot(), threads.nowNanos());
        }
    }

    /** Records that the last page is stored, or had nothing to store. */
    synchronized void onConsumed(Optional<ConsumerPosition> position) {
        stored = position;
        failure = null;
        isStopped = false;
        if (mark != null && nextSlot() > mark.slot) {
            completeAtNanos = mark.nanos;
            mark = null;
        }
    }

    synchronized void onFailed(Throwable thrown, boolean stops) {
        failure = thrown;
        isStopped = stops;
    }

    private long nextSlot() {
        long storedSlot = stored.map(
                        position -> LogMark.decode(position.next()).next().slot())
                .orElse(1L);
        return Math.max(storedSlot, passedSlot);
    }

    synchronized ConsumerStatus status() {
        long lagSlots = Math.max(0, appliedSlot + 1 - nextSlot());
        Duration lag = Duration.ofNanos(threads.nowNanos() - completeAtNanos);
        return new ConsumerStatus(group, stored, lagSlots, lag, Optional.ofNullable(failure), isStopped);
    }
}

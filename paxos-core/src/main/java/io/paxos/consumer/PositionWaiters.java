// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callers that wait until one log is consumed up to a position. A future completes with true then, and with false
 * if the group is deleted first. Runs on the loop.
 */
final class PositionWaiters {
    private static final class PositionWaiter {
        private final CompletableFuture<Boolean> future;
        /** Null while the end of the log is unknown. */
        private @Nullable Position target;

        PositionWaiter(CompletableFuture<Boolean> future) {
            this.future = future;
        }
    }

    private final List<PositionWaiter> waiters = new ArrayList<>();

    /** The position that is stored and held, or null while the consumer is not sure of one. */
    private @Nullable Position reached;

    /** Adds a caller, and returns the action that sets its target. */
    Consumer<Position> add(CompletableFuture<Boolean> future) {
        PositionWaiter waiter = new PositionWaiter(future);
        waiters.add(waiter);
        return target -> {
            waiter.target = target;
            onReached(reached);
        };
    }

    /** Returns whether a caller waits for a position after the first one, up to the second one. */
    boolean awaitsBetween(Position stored, Position read) {
        return waiters.stream()
                .anyMatch(waiter -> waiter.target != null
                        && waiter.target.compareTo(stored) > 0
                        && waiter.target.compareTo(read) <= 0);
    }

    /** Also forgets the callers that have stopped waiting. */
    void onReached(@Nullable Position position) {
        reached = position;
        for (PositionWaiter waiter : waiters) {
            if (position != null && waiter.target != null && position.compareTo(waiter.target) >= 0) {
                waiter.future.complete(true);
            }
        }
        waiters.removeIf(waiter -> waiter.future.isDone());
    }

    void onDeleted() {
        waiters.forEach(waiter -> waiter.future.complete(false));
        waiters.clear();
    }

    void fail(Throwable failure) {
        waiters.forEach(waiter -> waiter.future.completeExceptionally(failure));
        waiters.clear();
    }
}

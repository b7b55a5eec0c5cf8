// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.jvm.Futures;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * Reads the applied commands in the order of the log. Thread-safe. It keeps no position, so any number of consumers can
 * share one instance.
 *
 * <p>A reader gets exactly the entries that {@link StateMachine#apply} gets. It sees no duplicates of retried commands,
 * and no internal commands. Each entry has the {@linkplain Entry#events events} that {@code apply} has emitted. A
 * position means the same entry on every member, also after restarts.
 *
 * <p>A position belongs to one log. Store the {@link #logId} with it, and call {@link #requireLog} before you continue.
 *
 * <p>Nodes trim their logs. {@link NodeBuilder#logRetainedBytes}, {@link NodeBuilder#logRetainedAge} and {@link #hold}
 * keep more. Callbacks of the futures may block.
 */
public interface LogReader {
    /**
     * Returns whether a call that has failed may succeed if it is repeated on the same reader. Unlike
     * {@link PaxosException#isTransient}, this is false if the reader's node or client has stopped.
     *
     * @param failure the exception of the call, also inside the exception of {@code join} or {@code get}
     */
    static boolean canRetry(Throwable failure) {
        boolean isWrapped = failure instanceof CompletionException || failure instanceof ExecutionException;
        return (isWrapped ? failure.getCause() : failure) instanceof PaxosException cause
                && cause.isTransient()
                && !(cause instanceof NodeClosedException || cause instanceof NodeFailedException);
    }

    /**
     * Returns the id of the log, which is the cluster's founding id. A restored cluster has another one.
     *
     * <p>A reader stays with the log that first answers it. If its client changes to another cluster, all calls fail
     * with an {@link OtherLogException}. The client's {@code reader()} then returns a new reader. The reads of
     * a client fail in the same way if the log was rewound, and lacks entries that this reader has returned.
     */
    CompletableFuture<FoundingId> logId();

    /** Fails with an {@link OtherLogException} unless {@link #logId} is the given one. Check once per reader. */
    default CompletableFuture<Void> requireLog(FoundingId expected) {
        Objects.requireNonNull(expected, "expected");
        return Futures.map(logId(), actual -> {
            if (!expected.equals(actual)) {
                throw new OtherLogException(expected, actual);
            }
            return null;
        });
    }

    /**
     * Returns the split at which this log began. To get the entries of a key in order, read the parent's log up to the
     * origin's slot, and then this log from {@link LogOrigin#first}. The log inherits the holds of its parent.
     * Release those that no reader advances, because they retain the log and delay moves.
     *
     * @return empty if no split has created the group, or if it was restored afterwards
     */
    default CompletableFuture<Optional<LogOrigin>> origin() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /**
     * Reads about 1 MiB of entries, from a position inclusive. Never blocks. Cancelling the future ends the read.
     *
     * @param from {@link Position#FIRST}, the position of an entry, or a result of {@link LogPage#next}, {@link #first}
     *     or {@link #end}
     * @param wait how long to wait if no entry is applied yet, from 0 to 1 day. The page is then empty
     * @return the page, or a {@link PaxosException}: {@link LogTrimmedException} if the position is trimmed, and
     *     {@link NoLeaderException} in place of an empty page that may be outdated. A position beyond the end of the
     *     log fails with an {@link IllegalArgumentException}. A closed node or client fails with a
     *     {@link NodeClosedException}
     */
    CompletableFuture<LogPage> read(Position from, Duration wait);

    /** Like {@link #read}, but waits for the page. */
    LogPage readAndWait(Position from, Duration wait) throws InterruptedException;

    /** Returns the first readable position. The next snapshot can trim it, unless a {@link #hold} covers it. */
    CompletableFuture<Position> first();

    /** Returns a position after all commands that were acknowledged before this call. It is linearizable. */
    CompletableFuture<Position> end();

    /**
     * Retains the log from a position for a named reader, or moves the hold of that name. Move it after each page.
     *
     * <p>A hold belongs to one node, and survives its restarts. {@code PaxosClient} sets it on all nodes that it
     * reaches. A node has at most 1,024 holds. It drops a hold that exceeds {@link NodeBuilder#logRetainedBytesMax}.
     *
     * <p>A hold does not help a replica that is new or catches up from a snapshot. That replica lacks the earlier
     * entries.
     *
     * @param name 1 to 64 ASCII letters, digits, dots, hyphens and underscores
     * @return completes when the hold is durable on at least one node. A trimmed position, or one beyond the end, fails
     *     as in {@link #read} and changes nothing
     * @throws IllegalArgumentException if the name is invalid
     */
    CompletableFuture<HoldResult> hold(String name, Position from);

    /** Removes the hold of that name, if there is one. The members that the result names may still have it. */
    CompletableFuture<HoldResult> release(String name);
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.runtime.RetryTimer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes one call to several replicas of a group, and collects their answers. Thread-safe. */
final class ReplicaRound<T> {

    /** Once one replica has succeeded, the others get this long. */
    private static final long OTHERS_WAIT_MILLIS = 500;

    /**
     * @param trimmed the first slots of the replicas that have trimmed the position
     * @param failure one of the other failures, preferably a final one
     */
    record Answers<T>(
            RelayedReader reader,
            Map<NodeId, T> done,
            SortedMap<NodeId, Long> trimmed,
            @Nullable Throwable failure) {

        /** Completes the future with the value if any replica has succeeded, and otherwise with the best reason. */
        <R> void completeWith(CompletableFuture<R> result, Position from, Supplier<R> value) {
            if (!done.isEmpty()) {
                result.complete(value.get());
            } else if (trimmed.isEmpty() || (failure != null && hasReachableVoterWithoutAnswer())) {
                result.completeExceptionally(Objects.requireNonNull(failure));
            } else {
                result.completeExceptionally(reader.trimmed(from, trimmed));
            }
        }

        private boolean hasReachableVoterWithoutAnswer() {
            return reader.voters().stream()
                    .anyMatch(voter -> !trimmed.containsKey(voter) && reader.log.isReachable(voter));
        }
    }

    private final RelayedReader reader;
    private final ReplicaCall<T> call;
    private final CompletableFuture<Answers<T>> answers = new CompletableFuture<>();

    // Guarded by this object.
    private final Map<NodeId, T> done = new TreeMap<>();
    private final TreeMap<NodeId, Long> trimmed = new TreeMap<>();
    private @Nullable Throwable failure;
    private int openCalls;

    ReplicaRound(RelayedReader reader, ReplicaCall<T> call) {
        this.reader = reader;
        this.call = call;
    }

    /** Asks each host once, or any replica if the list is empty. The future never fails. */
    CompletableFuture<Answers<T>> ask(List<NodeId> hosts) {
        synchronized (this) {
            openCalls = Math.max(1, hosts.size());
        }
        for (NodeId host : hosts.isEmpty() ? List.of(NodeId.NONE) : hosts) {
            var unused = reader.call(host, call).whenComplete((answer, thrown) -> onEnded(host, answer, thrown));
        }
        return answers;
    }

    private void onEnded(NodeId host, @Nullable T answer, @Nullable Throwable thrown) {
        boolean isLast;
        boolean isFirstSuccess;
        synchronized (this) {
            if (answer != null) {
                done.put(host, answer);
            } else if (thrown instanceof ReplicaCall.TrimmedException gap) {
                trimmed.put(gap.host, gap.firstSlot);
            } else if (failure == null || LogReader.canRetry(failure)) {
                failure = thrown;
            }
            isLast = --openCalls == 0;
            isFirstSuccess = answer != null && done.size() == 1;
        }
        if (isLast) {
            finish();
        } else if (isFirstSuccess) {
            Runnable cancelTimer = RetryTimer.schedule(OTHERS_WAIT_MILLIS, reader.log::runCallback, this::finish);
            var unused = answers.whenComplete((all, cancelled) -> cancelTimer.run());
        }
    }

    private void finish() {
        Answers<T> collected;
        synchronized (this) {
            collected = new Answers<>(reader, new TreeMap<>(done), new TreeMap<>(trimmed), failure);
        }
        answers.complete(collected);
    }
}

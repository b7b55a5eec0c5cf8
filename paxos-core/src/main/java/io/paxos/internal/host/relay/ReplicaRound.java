// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes one call to several replicas of a group, and collects their answers. */
final class ReplicaRound<T> {

    /** Once one replica has succeeded, the others get this long. */
    private static final long OTHERS_WAIT_MILLIS = 500;

    private final ReaderSession reader;
    private final Consumer<ReplicaRound<T>> onFinished;

    /** The answers of the replicas that have succeeded so far. */
    final Map<NodeId, T> done = new TreeMap<>();

    /** The first slots of the replicas that have trimmed the position. */
    private final TreeMap<NodeId, Long> trimmed = new TreeMap<>();

    /** One of the other failures, preferably a final one. */
    private @Nullable Throwable failure;

    private int openCalls;
    private Runnable cancelTimer = () -> {};
    private boolean isFinished;

    private ReplicaRound(ReaderSession reader, int calls, Consumer<ReplicaRound<T>> onFinished) {
        this.reader = reader;
        this.openCalls = calls;
        this.onFinished = onFinished;
    }

    /** Asks each host once, or any replica if the list is empty. */
    static <T> void ask(
            ReaderSession reader, ReplicaCall<T> call, List<NodeId> hosts, Consumer<ReplicaRound<T>> onFinished) {
        ReplicaRound<T> round = new ReplicaRound<>(reader, Math.max(1, hosts.size()), onFinished);
        for (NodeId host : hosts.isEmpty() ? List.of(NodeId.NONE) : hosts) {
            reader.port.call(host, call, answer -> round.onAnswer(host, answer), round::onFailure);
        }
    }

    private void onAnswer(NodeId host, T answer) {
        done.put(host, answer);
        if (--openCalls == 0) {
            finish();
        } else if (done.size() == 1) {
            cancelTimer = reader.port.schedule(OTHERS_WAIT_MILLIS, this::finish);
        }
    }

    private void onFailure(Throwable thrown) {
        if (thrown instanceof ReplicaCall.TrimmedException gap) {
            trimmed.put(gap.host, gap.firstSlot());
        } else if (failure == null || reader.port.canRetry(failure)) {
            failure = thrown;
        }
        if (--openCalls == 0) {
            finish();
        }
    }

    private void finish() {
        if (!isFinished) {
            isFinished = true;
            cancelTimer.run();
            onFinished.accept(this);
        }
    }

    /** Returns the best reason why no replica has succeeded. */
    Throwable failureAt(Position from) {
        return trimmed.isEmpty() || (failure != null && hasReachableVoterWithoutAnswer())
                ? Objects.requireNonNull(failure)
                : reader.trimmed(from, trimmed);
    }

    private boolean hasReachableVoterWithoutAnswer() {
        return reader.voters().stream()
                .anyMatch(voter -> !trimmed.containsKey(voter) && reader.port.isReachable(voter));
    }
}

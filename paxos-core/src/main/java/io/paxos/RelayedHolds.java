// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.HoldName;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.runtime.RetryTimer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sets the holds of a {@link RelayedReader}. The voters decide whether a hold succeeds, because a new replica without a
 * log would accept any position. The other replicas get it afterwards, also those that a later move adds. A replica
 * whose log begins later holds all that it has, so that the reader can reach it. Thread-safe.
 */
final class RelayedHolds {

    private static final long CHECK_MILLIS = 1_000;

    private static final class Held {
        private final Position from;

        /** The hosts that have the hold, or are being asked. */
        private final Set<NodeId> hosts = new TreeSet<>();

        private boolean isAccepted;

        Held(Position from) {
            this.from = from;
        }
    }

    private final RelayedReader reader;

    // Guarded by this object. Calls begin under its lock, so each replica gets the changes of a hold in order.
    private final Map<HoldName, Held> holds = new TreeMap<>();
    private boolean isCheckScheduled;

    RelayedHolds(RelayedReader reader) {
        this.reader = reader;
    }

    void hold(HoldName name, Position from, CompletableFuture<HoldResult> result) {
        Held held = new Held(from);
        Held earlier;
        CompletableFuture<ReplicaRound.Answers<Boolean>> round;
        synchronized (this) {
            earlier = holds.put(name, held);
            round = new ReplicaRound<>(reader, ReplicaCall.hold(name, from)).ask(reader.voters());
        }
        var unused = round.thenAccept(answers -> {
            onAnswers(name, held, earlier, answers.done().keySet());
            answers.completeWith(result, from, () -> resultOf(answers));
        });
    }

    private synchronized void onAnswers(HoldName name, Held held, @Nullable Held earlier, Set<NodeId> holders) {
        if (holders.isEmpty()) {
            if (holds.remove(name, held) && earlier != null) {
                holds.put(name, earlier);
            }
        } else {
            held.isAccepted = true;
            held.hosts.addAll(holders);
            spread(name, held);
        }
        scheduleCheck();
    }

    private HoldResult resultOf(ReplicaRound.Answers<Boolean> answers) {
        return new HoldResult(reader.replicas().stream()
                .filter(host -> !answers.done().containsKey(host))
                .toList());
    }

    void release(HoldName name, CompletableFuture<HoldResult> result) {
        CompletableFuture<ReplicaRound.Answers<Boolean>> round;
        synchronized (this) {
            holds.remove(name);
            round = new ReplicaRound<>(reader, ReplicaCall.release(name)).ask(reader.replicas());
        }
        var unused = round.thenAccept(answers -> answers.completeWith(result, Position.FIRST, () -> resultOf(answers)));
    }

    /** Stops setting the holds on further replicas. */
    synchronized void forgetAll() {
        holds.clear();
    }

    private void scheduleCheck() {
        if (!isCheckScheduled && !holds.isEmpty()) {
            isCheckScheduled = true;
            RetryTimer.schedule(CHECK_MILLIS, RetryTimer.TIMER, this::check);
        }
    }

    private synchronized void check() {
        isCheckScheduled = false;
        if (reader.log.record() == null || reader.isOfEarlierLog()) {
            holds.clear();
        }
        holds.forEach(this::spread);
        scheduleCheck();
    }

    private void spread(HoldName name, Held held) {
        List<NodeId> replicas = reader.replicas();
        held.hosts.retainAll(replicas);
        for (NodeId host : replicas) {
            if (held.isAccepted && held.hosts.add(host)) {
                send(name, held, host, held.from);
            }
        }
    }

    private synchronized void send(HoldName name, Held held, NodeId host, Position from) {
        if (!held.equals(holds.get(name))) {
            return;
        }
        var unused = reader.call(host, ReplicaCall.hold(name, from)).whenComplete((done, thrown) -> {
            if (thrown instanceof ReplicaCall.TrimmedException trimmed) {
                send(name, held, host, new Position(trimmed.firstSlot, 0));
            } else if (thrown != null) {
                onFailed(held, host);
            }
        });
    }

    private synchronized void onFailed(Held held, NodeId host) {
        held.hosts.remove(host);
    }
}

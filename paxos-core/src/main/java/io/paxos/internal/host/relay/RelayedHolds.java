// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.model.HoldName;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sets the holds of a {@link ReaderSession}. The voters decide whether a hold succeeds, because a new replica without a
 * log would accept any position. The other replicas get it afterwards, also those that a later move adds. A replica
 * whose log begins later holds all that it has, so that the reader can reach it.
 */
final class RelayedHolds {

    private static final long CHECK_MILLIS = 1_000;

    private static final class Held {
        private final Position from;

        /** The directories that have the hold, or are being asked. A host's next directory needs it again. */
        private final Map<NodeId, Incarnation> directories = new TreeMap<>();

        private boolean isAccepted;

        Held(Position from) {
            this.from = from;
        }
    }

    private final ReaderSession reader;
    private final Map<HoldName, Held> holds = new TreeMap<>();
    private boolean isCheckScheduled;

    RelayedHolds(ReaderSession reader) {
        this.reader = reader;
    }

    void hold(HoldName name, Position from, Consumer<ReplicaRound<Boolean>> onFinished) {
        Held held = new Held(from);
        Held earlier = holds.put(name, held);
        held.directories.putAll(currentDirectories());
        ReplicaRound.ask(reader, ReplicaCall.hold(name, from), reader.voters(), round -> {
            onAnswers(name, held, earlier, round.done.keySet());
            onFinished.accept(round);
        });
    }

    private void onAnswers(HoldName name, Held held, @Nullable Held earlier, Set<NodeId> holders) {
        if (holders.isEmpty()) {
            if (holds.remove(name, held) && earlier != null) {
                holds.put(name, earlier);
            }
        } else {
            held.isAccepted = true;
            held.directories.keySet().retainAll(holders);
            spread(name, held);
        }
        scheduleCheck();
    }

    void release(HoldName name, Consumer<ReplicaRound<Boolean>> onFinished) {
        holds.remove(name);
        ReplicaRound.ask(reader, ReplicaCall.release(name), reader.replicas(), onFinished);
    }

    void forgetAll() {
        holds.clear();
    }

    private void scheduleCheck() {
        if (!isCheckScheduled && !holds.isEmpty()) {
            isCheckScheduled = true;
            reader.port.schedule(CHECK_MILLIS, this::check);
        }
    }

    private void check() {
        isCheckScheduled = false;
        if (reader.port.group() == null || reader.port.isOfEarlierLog()) {
            holds.clear();
        }
        holds.forEach(this::spread);
        scheduleCheck();
    }

    private Map<NodeId, Incarnation> currentDirectories() {
        Map<NodeId, Incarnation> directories = new TreeMap<>();
        GroupRecord group = reader.port.group();
        if (group != null) {
            group.replicas().forEach((host, replica) -> directories.put(host, replica.incarnation()));
            directories.keySet().retainAll(group.fullReplicas());
        }
        return directories;
    }

    private void spread(HoldName name, Held held) {
        if (!held.isAccepted) {
            return;
        }
        Map<NodeId, Incarnation> current = currentDirectories();
        held.directories.keySet().retainAll(current.keySet());
        current.forEach((host, directory) -> {
            if (!directory.equals(held.directories.put(host, directory))) {
                send(name, held, host, held.from);
            }
        });
    }

    private void send(HoldName name, Held held, NodeId host, Position from) {
        if (!held.equals(holds.get(name))) {
            return;
        }
        reader.port.call(host, ReplicaCall.hold(name, from), done -> {}, thrown -> {
            if (thrown instanceof ReplicaCall.TrimmedException trimmed) {
                send(name, held, host, new Position(trimmed.firstSlot(), 0));
            } else {
                held.directories.remove(host);
            }
        });
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.work.ReplicaReader.Page;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and holds one log through the relay. Replicas trim separately, so it asks all of them before it reports a
 * trimmed position. One thread at a time may use it.
 */
public final class ReaderSession {

    /** A longer wait takes several calls, so that a replica without a leader cannot keep the reader for long. */
    private static final long CALL_WAIT_MILLIS_MAX = 5_000;

    private static final long RETRY_MILLIS = 100;

    /** The reader's host. It runs no callback during a call from the session. */
    public interface Port {

        /** Returns the group's record in the host's placement, or null. */
        @Nullable
        GroupRecord group();

        /** Returns whether the group has another log now, because it was restored. */
        boolean isOfEarlierLog();

        boolean isReachable(NodeId host);

        long nowMillis();

        /** Returns how long a call may take, besides the replica's wait. */
        long timeoutMillis();

        /** Returns the action that cancels the task. */
        Runnable schedule(long delayMillis, Runnable task);

        /**
         * Calls a replica of the log, and returns the action that cancels the call.
         *
         * @param host see {@link RelayCall#host}
         */
        <T> Runnable call(NodeId host, ReplicaCall<T> call, Consumer<T> onAnswer, Consumer<Throwable> onFailure);

        /** Returns whether the call that has failed may succeed if it is repeated. */
        boolean canRetry(Throwable failure);

        /** Returns the reader's {@code LogTrimmedException}. */
        RuntimeException trimmed(Position from, long firstSlot, List<NodeId> nodes, List<NodeId> unchecked);
    }

    final Port port;

    private final RelayedHolds holds = new RelayedHolds(this);

    public ReaderSession(Port port) {
        this.port = port;
    }

    List<NodeId> voters() {
        GroupRecord group = port.group();
        return group == null ? List.of() : group.fullVoters();
    }

    List<NodeId> replicas() {
        GroupRecord group = port.group();
        return group == null ? List.of() : group.fullReplicas();
    }

    RuntimeException trimmed(Position from, SortedMap<NodeId, Long> firstSlots) {
        return port.trimmed(
                from,
                Collections.min(firstSlots.values()),
                List.copyOf(firstSlots.keySet()),
                replicas().stream()
                        .filter(host -> !firstSlots.containsKey(host))
                        .toList());
    }

    /**
     * Reads a page, and returns the action that cancels the read.
     *
     * @param waitEndMillis until when the read waits for an entry
     */
    public Runnable read(Position from, long waitEndMillis, Consumer<Page> onPage, Consumer<Throwable> onFailure) {
        PageRead read = new PageRead(from, waitEndMillis, onPage, onFailure);
        read.ask(NodeId.NONE);
        return read::cancel;
    }

    /** A replica that a move has just added reports the position 1:0, so only voters count. */
    public void first(Consumer<Position> onFirst, Consumer<Throwable> onFailure) {
        ReplicaRound.ask(this, ReplicaCall.first(), voters(), round -> {
            if (round.done.isEmpty()) {
                onFailure.accept(round.failureAt(Position.FIRST));
            } else {
                onFirst.accept(Collections.min(round.done.values()));
            }
        });
    }

    /** Sets a hold. {@code onDone} gets the replicas that have not confirmed it. */
    public void hold(HoldName name, Position from, Consumer<List<NodeId>> onDone, Consumer<Throwable> onFailure) {
        holds.hold(name, from, round -> report(round, from, onDone, onFailure));
    }

    /** Removes a hold, and reports like {@link #hold}. */
    public void release(HoldName name, Consumer<List<NodeId>> onDone, Consumer<Throwable> onFailure) {
        holds.release(name, round -> report(round, Position.FIRST, onDone, onFailure));
    }

    private void report(
            ReplicaRound<Boolean> round, Position from, Consumer<List<NodeId>> onDone, Consumer<Throwable> onFailure) {
        if (round.done.isEmpty()) {
            onFailure.accept(round.failureAt(from));
        } else {
            onDone.accept(replicas().stream()
                    .filter(host -> !round.done.containsKey(host))
                    .toList());
        }
    }

    /** Stops setting the holds on further replicas. */
    public void forgetHolds() {
        holds.forgetAll();
    }

    private final class PageRead {
        private final long waitEndMillis;
        private final Consumer<Page> onPage;
        private final Consumer<Throwable> onFailure;
        private final TreeMap<NodeId, Long> firstSlotsOfTrimmed = new TreeMap<>();
        private final Set<NodeId> unanswered = new TreeSet<>();
        private Position from;
        private Runnable cancelStep = () -> {};
        private boolean isCancelled;

        PageRead(Position from, long waitEndMillis, Consumer<Page> onPage, Consumer<Throwable> onFailure) {
            this.from = from;
            this.waitEndMillis = waitEndMillis;
            this.onPage = onPage;
            this.onFailure = onFailure;
        }

        void cancel() {
            isCancelled = true;
            cancelStep.run();
        }

        void ask(NodeId host) {
            if (!isCancelled) {
                long waitMillis = Math.max(0, Math.min(CALL_WAIT_MILLIS_MAX, waitEndMillis - port.nowMillis()));
                cancelStep = port.call(
                        host, ReplicaCall.read(from, waitMillis), this::onAnswer, thrown -> onFailed(host, thrown));
            }
        }

        private void onAnswer(Page read) {
            if (read.entries().isEmpty() && port.nowMillis() < waitEndMillis) {
                from = read.next();
                firstSlotsOfTrimmed.clear();
                unanswered.clear();
                ask(NodeId.NONE);
            } else {
                onPage.accept(read);
            }
        }

        private void onFailed(NodeId asked, Throwable thrown) {
            if (thrown instanceof ReplicaCall.TrimmedException trimmed) {
                firstSlotsOfTrimmed.put(trimmed.host, trimmed.firstSlot());
            } else if (!asked.isNone() && port.canRetry(thrown)) {
                unanswered.add(asked);
            } else {
                onFailure.accept(thrown);
                return;
            }
            askOtherVoter();
        }

        private void askOtherVoter() {
            voters().stream()
                    .filter(host -> !firstSlotsOfTrimmed.containsKey(host) && !unanswered.contains(host))
                    .findFirst()
                    .ifPresentOrElse(this::ask, this::onAllAsked);
        }

        /** A gap is final for the caller, so a reachable voter that has not answered gets the whole timeout. */
        private void onAllAsked() {
            boolean mayAnswer = unanswered.stream().anyMatch(port::isReachable);
            if (mayAnswer && port.nowMillis() < waitEndMillis + port.timeoutMillis()) {
                unanswered.clear();
                cancelStep = port.schedule(RETRY_MILLIS, this::askOtherVoter);
            } else {
                onFailure.accept(trimmed(from, firstSlotsOfTrimmed));
            }
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.callback.CallbackDispatcher;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.HoldName;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.placement.GroupRecord;
import io.paxos.runtime.RelayThread;
import io.paxos.runtime.RetryTimer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Reads the log of one group through the relay. Replicas trim separately, so it asks all of them before it reports a
 * trimmed position.
 */
final class RelayedReader implements LogReader {

    /** A longer wait takes several calls, so that a replica without a leader cannot keep the reader for long. */
    private static final long CALL_WAIT_MILLIS_MAX = 5_000;

    private static final long RETRY_MILLIS = 100;

    final RelayedLog log;

    private final RelayedHolds holds = new RelayedHolds(this);
    private final LogFollowers followers;
    private final AtomicReference<FoundingId> founding = new AtomicReference<>(FoundingId.NONE);

    RelayedReader(RelayedLog log) {
        this.log = log;
        this.followers = new LogFollowers(this::read, log::runCallback);
    }

    /** Returns the group's present log, or {@link FoundingId#NONE} while it has none. */
    private FoundingId currentLog() {
        GroupRecord group = log.record();
        GroupRecord.Log known = group == null ? null : group.log();
        return known == null ? FoundingId.NONE : known.founding().id();
    }

    /** Returns the log that this reader reads, or {@link FoundingId#NONE} before its first call. */
    private FoundingId boundLog() {
        return Objects.requireNonNull(founding.get());
    }

    boolean isOfEarlierLog() {
        FoundingId current = currentLog();
        return !current.isNone() && !boundLog().isNone() && !current.equals(boundLog());
    }

    PaxosException otherLogException() {
        return new OtherLogException(boundLog(), currentLog());
    }

    void endSubscriptions(PaxosException reason) {
        followers.end(reason);
        holds.forgetAll();
    }

    /**
     * Binds the reader to its log, at the first call. A host that has just started can have an old placement, so a
     * linearizable read first confirms that the log still serves.
     */
    @Override
    public CompletableFuture<FoundingId> logId() {
        if (isOfEarlierLog()) {
            return CompletableFuture.failedFuture(otherLogException());
        }
        CompletableFuture<FoundingId> id = new CompletableFuture<>();
        FoundingId candidate = currentLog();
        if (boundLog().isNone()) {
            then(
                    log.call(candidate, NodeId.NONE, ReplicaCall.end(), log.defaultTimeout),
                    id,
                    end -> {
                        founding.compareAndSet(FoundingId.NONE, candidate);
                        then(logId(), id, id::complete);
                    },
                    thrown -> {
                        if (thrown instanceof OtherLogException) {
                            then(logId(), id, id::complete);
                        } else {
                            id.completeExceptionally(thrown);
                        }
                    });
        } else {
            id.complete(boundLog());
        }
        return id;
    }

    @Override
    public CompletableFuture<Optional<LogOrigin>> origin() {
        CompletableFuture<Optional<LogOrigin>> origin = new CompletableFuture<>();
        then(logId(), origin, id -> origin.complete(GroupSplits.originOf(log.record())));
        return origin;
    }

    private static <T> void then(CompletableFuture<T> step, CompletableFuture<?> result, Consumer<T> next) {
        then(step, result, next, result::completeExceptionally);
    }

    /** Continues after the step. The end of the result cancels it. A derived future would wrap failures. */
    private static <T> void then(
            CompletableFuture<T> step, CompletableFuture<?> result, Consumer<T> next, Consumer<Throwable> onFailure) {
        var unused = step.whenComplete((value, thrown) -> {
            if (thrown != null) {
                onFailure.accept(thrown);
            } else if (!result.isDone()) {
                next.accept(value);
            }
        });
        var unusedToo = result.whenComplete((value, thrown) -> step.cancel(false));
    }

    <T> CompletableFuture<T> call(NodeId host, ReplicaCall<T> call) {
        return log.call(boundLog(), host, call, log.defaultTimeout);
    }

    List<NodeId> voters() {
        GroupRecord group = log.record();
        return group == null ? List.of() : group.fullVoters();
    }

    List<NodeId> replicas() {
        GroupRecord group = log.record();
        return group == null ? List.of() : group.fullReplicas();
    }

    // ---- pages ----

    @Override
    public CompletableFuture<LogPage> read(Position from, Duration wait) {
        PageReads.requireValid(from, wait);
        PageRead read = new PageRead(from, RelayThread.nowMillis() + wait.toMillis());
        then(logId(), read.page, id -> read.ask(NodeId.NONE));
        return read.page;
    }

    private final class PageRead {
        private final CompletableFuture<LogPage> page = new CompletableFuture<>();
        private final long waitEndMillis;
        private final TreeMap<NodeId, Long> firstSlotsOfTrimmed = new TreeMap<>();
        private final Set<NodeId> unanswered = new TreeSet<>();
        private Position from;

        PageRead(Position from, long waitEndMillis) {
            this.from = from;
            this.waitEndMillis = waitEndMillis;
        }

        void ask(NodeId host) {
            long waitMillis = Math.max(0, Math.min(CALL_WAIT_MILLIS_MAX, waitEndMillis - RelayThread.nowMillis()));
            then(call(host, ReplicaCall.read(from, waitMillis)), page, this::onPage, thrown -> onFailure(host, thrown));
        }

        private void onPage(LogPage read) {
            if (read.entries().isEmpty() && RelayThread.nowMillis() < waitEndMillis) {
                from = read.next();
                firstSlotsOfTrimmed.clear();
                unanswered.clear();
                ask(NodeId.NONE);
            } else {
                page.complete(read);
            }
        }

        private void onFailure(NodeId asked, Throwable thrown) {
            if (thrown instanceof ReplicaCall.TrimmedException trimmed) {
                firstSlotsOfTrimmed.put(trimmed.host, trimmed.firstSlot);
            } else if (!asked.isNone() && LogReader.canRetry(thrown)) {
                unanswered.add(asked);
            } else {
                page.completeExceptionally(thrown);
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
            boolean mayAnswer = unanswered.stream().anyMatch(log::isReachable);
            if (mayAnswer && RelayThread.nowMillis() < waitEndMillis + log.defaultTimeout.toMillis()) {
                unanswered.clear();
                RetryTimer.schedule(RETRY_MILLIS, RetryTimer.TIMER, () -> {
                    if (!page.isDone()) {
                        askOtherVoter();
                    }
                });
            } else {
                Throwable gap = trimmed(from, firstSlotsOfTrimmed);
                log.runCallback(() -> page.completeExceptionally(gap));
            }
        }
    }

    LogTrimmedException trimmed(Position from, SortedMap<NodeId, Long> firstSlots) {
        return new LogTrimmedException(
                from,
                Collections.min(firstSlots.values()),
                List.copyOf(firstSlots.keySet()),
                replicas().stream()
                        .filter(host -> !firstSlots.containsKey(host))
                        .toList());
    }

    @Override
    public LogPage readAndWait(Position from, Duration wait) throws InterruptedException {
        CallbackDispatcher.beforeBlocking();
        return PageReads.await(read(from, wait));
    }

    @Override
    public Flow.Publisher<Entry> follow(Position from) {
        return followers.follow(from);
    }

    @Override
    public CompletableFuture<Position> end() {
        CompletableFuture<Position> end = new CompletableFuture<>();
        then(logId(), end, id -> then(call(NodeId.NONE, ReplicaCall.end()), end, end::complete));
        return end;
    }

    // ---- calls to all replicas ----

    /** A replica that a move has just added reports the position 1:0, so only voters count. */
    @Override
    public CompletableFuture<Position> first() {
        CompletableFuture<Position> first = new CompletableFuture<>();
        then(
                logId(),
                first,
                id -> then(
                        new ReplicaRound<>(this, ReplicaCall.first()).ask(voters()),
                        first,
                        answers -> answers.completeWith(
                                first,
                                Position.FIRST,
                                () -> Collections.min(answers.done().values()))));
        return first;
    }

    @Override
    public CompletableFuture<HoldResult> hold(String name, Position from) {
        HoldName holdName = new HoldName(name);
        CompletableFuture<HoldResult> result = new CompletableFuture<>();
        then(logId(), result, id -> holds.hold(holdName, from, result));
        return result;
    }

    @Override
    public CompletableFuture<HoldResult> release(String name) {
        HoldName holdName = new HoldName(name);
        CompletableFuture<HoldResult> result = new CompletableFuture<>();
        then(logId(), result, id -> holds.release(holdName, result));
        return result;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.ApiAccess.api;

import io.paxos.apply.LogSlice;
import io.paxos.apply.ReadFailure;
import io.paxos.callback.CallbackDispatcher;
import io.paxos.driver.DriverStatus;
import io.paxos.driver.LogAnswer;
import io.paxos.driver.LogRead;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.HoldName;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.runtime.NodeRuntime;
import io.paxos.runtime.RetryTimer;
import io.paxos.runtime.StatusObserver;
import io.paxos.storage.IoFailures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the log of this process's node. The completion executor decodes the pages. */
final class NodeLogReader implements LogReader {
    /** Bounds the memory of the pages that wait for the completion executor. */
    static final int READS_MAX = 256;

    /** A longer wait takes several requests, each of which has its own timeout for the journal. */
    private static final long REQUEST_WAIT_MILLIS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(PaxosNode.class);
    private static final long STATUS_POLL_MILLIS = 10;

    private final LocalNode node;
    private final NodeRuntime runtime;
    private final OutcomeMapper outcomeMapper;
    private final Semaphore capacity = new Semaphore(READS_MAX);
    private final LogFollowers followers;
    private final boolean completesInline;
    private final AtomicBoolean observesStop = new AtomicBoolean();
    private final AtomicBoolean hasWarnedOfEvents = new AtomicBoolean();

    /** The calls of {@link #hold} that wait for {@link #checkEnd}. A later call with the same name replaces one. */
    private final Map<HoldName, CompletableFuture<HoldResult>> uncheckedHolds = new ConcurrentHashMap<>();

    /** Only the placement knows the origin, so a host supplies it for its replicas. */
    private volatile Supplier<CompletableFuture<Optional<LogOrigin>>> origin = LogReader.super::origin;

    NodeLogReader(LocalNode node, NodeRuntime runtime, OutcomeMapper outcomeMapper) {
        this.node = node;
        this.runtime = runtime;
        this.outcomeMapper = outcomeMapper;
        this.completesInline =
                CallbackDispatcher.INLINE.equals(node.configuration().completionExecutor());
        this.followers = new LogFollowers((from, wait) -> startRead(from, wait, false), runtime::runCallback);
    }

    @Override
    public CompletableFuture<LogPage> read(Position from, Duration wait) {
        PageReads.requireValid(from, wait);
        if (!capacity.tryAcquire()) {
            return CompletableFuture.failedFuture(api().overloaded(node.configuration()
                            .node() + " has " + READS_MAX + " open reads of its log; try again later"));
        }
        return startRead(from, wait, true);
    }

    /** @param hasPermit false for a read of the subscribers, which have their own limit */
    private CompletableFuture<LogPage> startRead(Position from, Duration wait, boolean hasPermit) {
        PageRead read = new PageRead(runtime.instruments().uptimeNanos() + wait.toNanos(), hasPermit);
        read.start(from);
        return read.page;
    }

    @Override
    public Flow.Publisher<Entry> follow(Position from) {
        if (!observesStop.getAndSet(true)) {
            runtime.observeStatus(new StatusObserver() {
                @Override
                public void onStatus(DriverStatus status) {}

                @Override
                public void onStop() {
                    followers.end(OutcomeMapper.stopExceptionOf(Objects.requireNonNull(runtime.stopOutcome())));
                }
            });
        }
        return followers.follow(from);
    }

    @Override
    public LogPage readAndWait(Position from, Duration wait) throws InterruptedException {
        node.prepareToBlock();
        return PageReads.await(read(from, wait));
    }

    @Override
    public CompletableFuture<FoundingId> logId() {
        CompletableFuture<FoundingId> id = new CompletableFuture<>();
        completeLogId(id);
        return id;
    }

    void useOrigin(Supplier<CompletableFuture<Optional<LogOrigin>>> ofGroup) {
        origin = ofGroup;
    }

    @Override
    public CompletableFuture<Optional<LogOrigin>> origin() {
        return origin.get();
    }

    /** A node that can find the end of the log has adopted the id, but may not have published it yet. */
    private void completeLogId(CompletableFuture<FoundingId> id) {
        FoundingId founding = node.status().founding();
        if (founding.isNone()) {
            checkEnd(
                    Position.FIRST,
                    () -> RetryTimer.schedule(STATUS_POLL_MILLIS, RetryTimer.POOL, () -> completeLogId(id)),
                    id::completeExceptionally);
        } else {
            id.complete(founding);
        }
    }

    @Override
    public CompletableFuture<Position> first() {
        CompletableFuture<Position> first = new CompletableFuture<>();
        runtime.requestLog(
                (driver, completion) ->
                        completion.accept(new LogAnswer.Done(driver.log().firstSlot())),
                answer -> {
                    if (answer instanceof LogAnswer.Done done) {
                        first.complete(new Position(done.firstSlot(), 0));
                    } else {
                        first.completeExceptionally(exceptionOf(Position.FIRST, answer));
                    }
                });
        return first;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every outcome.
    public CompletableFuture<Position> end() {
        CompletableFuture<Position> end = new CompletableFuture<>(); // A derived future would wrap the failure.
        node.catchUp().whenComplete((state, thrown) -> {
            if (thrown == null) {
                end.complete(new Position(state.slot() + 1, 0));
            } else {
                end.completeExceptionally(thrown);
            }
        });
        return end;
    }

    /** Accepting a position beyond the end would silently skip the entries that are written before it. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every outcome.
    private void checkEnd(Position position, Runnable onValid, Consumer<Throwable> onFailure) {
        end().whenComplete((end, thrown) -> {
            if (thrown != null) {
                onFailure.accept(thrown);
            } else if (position.compareTo(end) > 0) {
                onFailure.accept(new IllegalArgumentException("position " + position
                        + " is beyond the end of the log, which is " + end + "; it does not come from this cluster"));
            } else {
                onValid.run();
            }
        });
    }

    @Override
    public CompletableFuture<HoldResult> hold(String name, Position from) {
        HoldName holdName = new HoldName(name);
        long requiredSlot = from.index() == 0 ? from.slot() - 1 : from.slot();
        CompletableFuture<HoldResult> result = new CompletableFuture<>();
        runtime.requestLog(
                (driver, completion) -> {
                    if (driver.log().isKnownChosen(requiredSlot)) {
                        uncheckedHolds.remove(holdName);
                        driver.log().hold(holdName, from.slot(), completion);
                    } else {
                        uncheckedHolds.put(holdName, result);
                        completion.accept(new LogAnswer.Ahead());
                    }
                },
                answer -> {
                    if (answer instanceof LogAnswer.Ahead) {
                        holdAfterCheck(holdName, from, result);
                    } else {
                        completeChange(result, from, answer);
                    }
                });
        return result;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback only removes the entry.
    private void holdAfterCheck(HoldName name, Position from, CompletableFuture<HoldResult> result) {
        result.whenComplete((done, thrown) -> uncheckedHolds.remove(name, result));
        Runnable hold = () -> runtime.requestLog(
                (driver, completion) -> {
                    if (uncheckedHolds.remove(name, result)) {
                        driver.log().hold(name, from.slot(), completion);
                    } else {
                        String detail = "a later call has replaced this change of the hold " + name.text();
                        completion.accept(new LogAnswer.Failed(ReadFailure.of(ReadFailure.Kind.TIMED_OUT, detail)));
                    }
                },
                answer -> completeChange(result, from, answer));
        checkEnd(from, hold, result::completeExceptionally);
    }

    @Override
    public CompletableFuture<HoldResult> release(String name) {
        HoldName holdName = new HoldName(name);
        CompletableFuture<HoldResult> result = new CompletableFuture<>();
        runtime.requestLog(
                (driver, completion) -> {
                    uncheckedHolds.remove(holdName);
                    driver.log().release(holdName, completion);
                },
                answer -> completeChange(result, Position.FIRST, answer));
        return result;
    }

    private void completeChange(CompletableFuture<HoldResult> result, Position from, LogAnswer answer) {
        if (answer instanceof LogAnswer.Done) {
            result.complete(new HoldResult(otherMembers()));
        } else {
            result.completeExceptionally(exceptionOf(from, answer));
        }
    }

    private List<NodeId> otherMembers() {
        return node.status().membership().members().stream()
                .map(MemberStatus::node)
                .filter(member -> !member.equals(node.configuration().node()))
                .sorted()
                .toList();
    }

    private PaxosException exceptionOf(Position from, LogAnswer answer) {
        return answer instanceof LogAnswer.Trimmed trimmed
                ? new LogTrimmedException(
                        from, trimmed.firstSlot(), List.of(node.configuration().node()), otherMembers())
                : outcomeMapper.exceptionOf(((LogAnswer.Failed) answer).failure());
    }

    /** Repeats its request until it has an entry, or until it has reached the end of the log and of the wait. */
    private final class PageRead {
        private final CompletableFuture<LogPage> page = new CompletableFuture<>();
        private final AtomicBoolean hasPermit;
        private final long waitEndNanos;

        /** Whether an answer waits for the completion executor. It needs the permit even if the caller has left. */
        private volatile boolean isAnswerQueued;

        /** Whether the position lies inside a slot that may not exist yet. The read must not wait for that slot. */
        private volatile boolean needsCheck;

        PageRead(long waitEndNanos, boolean hasPermit) {
            this.hasPermit = new AtomicBoolean(hasPermit);
            this.waitEndNanos = waitEndNanos;
        }

        @SuppressWarnings("FutureReturnValueIgnored") // The callback only releases the permit.
        void start(Position from) {
            needsCheck = from.index() > 0;
            page.whenComplete((result, thrown) -> {
                if (!isAnswerQueued) {
                    releasePermit();
                }
            });
            request(from);
        }

        private void releasePermit() {
            if (hasPermit.getAndSet(false)) {
                capacity.release();
            }
        }

        private long waitLeftMillis() {
            return Math.max(
                    0, Math.floorDiv(waitEndNanos - runtime.instruments().uptimeNanos() + 999_999, 1_000_000));
        }

        private void request(Position from) {
            if (page.isDone()) { // the caller has cancelled it
                releasePermit();
                return;
            }
            long waitMillis = needsCheck ? 0 : Math.min(waitLeftMillis(), REQUEST_WAIT_MILLIS_MAX);
            long timeoutMillis = node.configuration().submitTimeout().toMillis();
            runtime.requestLog(
                    (driver, completion) -> driver.readLog(new LogRead(
                            from.slot(),
                            waitMillis,
                            timeoutMillis,
                            answer -> {
                                isAnswerQueued = true;
                                completion.accept(answer);
                            },
                            page::isDone)),
                    answer -> onAnswer(from, answer));
        }

        private void onAnswer(Position from, LogAnswer answer) {
            isAnswerQueued = false;
            boolean isAtEnd = answer instanceof LogAnswer.AtEnd
                    || (answer instanceof LogAnswer.Failed failed
                            && failed.failure().kind() == ReadFailure.Kind.NO_LEADER);
            boolean isUnchecked = answer instanceof LogAnswer.Ahead || (isAtEnd && needsCheck);
            needsCheck = false;
            if (page.isDone()) {
                releasePermit();
            } else if (answer instanceof LogAnswer.Slots slots) {
                if (completesInline && !runtime.events().isEmpty()) {
                    // The core must not wait for a file.
                    RetryTimer.schedule(0, RetryTimer.POOL, () -> onSlots(from, slots));
                } else {
                    onSlots(from, slots);
                }
            } else if (isUnchecked) {
                checkEnd(from, () -> request(from), this::fail);
            } else if (isAtEnd && waitLeftMillis() > 0) {
                request(from);
            } else if (answer instanceof LogAnswer.AtEnd atEnd) {
                complete(new LogPage(List.of(), from, atEnd.appliedSlot()));
            } else {
                fail(exceptionOf(from, answer));
            }
        }

        private void onSlots(Position from, LogAnswer.Slots slots) {
            LogSlice.Page read;
            try {
                read = slots.slice().pageFrom(from, runtime.events(), node.rules());
            } catch (IOException failure) {
                if (!hasWarnedOfEvents.getAndSet(true)) {
                    LOG.warn(
                            "{}: cannot read its events: {}",
                            node.configuration().node(),
                            IoFailures.describe(failure));
                }
                fail(api().readTimedOut("the events from " + from + " cannot be read on "
                        + node.configuration().node() + "; read from another node: " + IoFailures.describe(failure)));
                return;
            }
            if (read == null) {
                fail(exceptionOf(from, new LogAnswer.Trimmed(runtime.events().start() + 1)));
            } else if (read.entries().isEmpty()) {
                request(read.next());
            } else {
                complete(new LogPage(read.entries(), read.next(), slots.appliedSlot()));
            }
        }

        private void complete(LogPage result) {
            releasePermit();
            page.complete(result);
        }

        private void fail(Throwable thrown) {
            releasePermit();
            page.completeExceptionally(thrown);
        }
    }
}

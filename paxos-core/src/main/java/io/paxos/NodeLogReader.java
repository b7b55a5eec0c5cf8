// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.apply.ReadFailure;
import io.paxos.driver.LogAnswer;
import io.paxos.driver.LogRead;
import io.paxos.driver.RetainedLog;
import io.paxos.model.Entry;
import io.paxos.model.HoldName;
import io.paxos.model.Position;
import io.paxos.runtime.NodeRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the log of this process's node. The completion executor decodes the pages. */
final class NodeLogReader implements LogReader {
    /** Bounds the memory of the pages that wait for the completion executor. */
    static final int READS_MAX = 256;

    /** A longer wait takes several requests, so that a cancelled read ends soon. */
    private static final long REQUEST_WAIT_MILLIS_MAX = 1_000;

    private static final Duration WAIT_MAX = Duration.ofDays(1);

    private final PaxosNode node;
    private final NodeRuntime runtime;
    private final OutcomeMapper outcomeMapper;
    private final Semaphore capacity = new Semaphore(READS_MAX);

    NodeLogReader(PaxosNode node, NodeRuntime runtime, OutcomeMapper outcomeMapper) {
        this.node = node;
        this.runtime = runtime;
        this.outcomeMapper = outcomeMapper;
    }

    @Override
    public CompletableFuture<LogPage> read(Position from, Duration wait) {
        Objects.requireNonNull(from, "from");
        if (wait.isNegative() || wait.compareTo(WAIT_MAX) > 0) {
            throw new IllegalArgumentException("wait: " + wait + " is outside the allowed range PT0S.." + WAIT_MAX);
        }
        if (!capacity.tryAcquire()) {
            return CompletableFuture.failedFuture(new OverloadedException(
                    node.configuration().node() + " has " + READS_MAX + " open reads of its log; try again later"));
        }
        PageRead read = new PageRead(runtime.instruments().uptimeNanos() + wait.toNanos());
        read.request(from);
        return read.page;
    }

    @Override
    public LogPage readAndWait(Position from, Duration wait) throws InterruptedException {
        node.prepareToBlock();
        CompletableFuture<LogPage> page = read(from, wait);
        try {
            return PaxosNode.await(page);
        } finally {
            page.cancel(false); // ends the read after an interrupt
        }
    }

    @Override
    public CompletableFuture<Position> first() {
        return request(
                Position.FIRST,
                (log, completion) -> completion.accept(new LogAnswer.Done(log.firstSlot())),
                first -> first);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every outcome.
    public CompletableFuture<Position> end() {
        CompletableFuture<Position> end = new CompletableFuture<>(); // A derived future would wrap the failure.
        node.read(ReadLevel.LINEARIZABLE, () -> true).whenComplete((state, thrown) -> {
            if (thrown == null) {
                end.complete(new Position(state.slot() + 1, 0));
            } else {
                end.completeExceptionally(thrown);
            }
        });
        return end;
    }

    @Override
    public CompletableFuture<Void> hold(String name, Position from) {
        HoldName holdName = new HoldName(name);
        long slot = from.slot();
        return request(from, (log, completion) -> log.hold(holdName, slot, completion), first -> null);
    }

    @Override
    public CompletableFuture<Void> release(String name) {
        HoldName holdName = new HoldName(name);
        return request(Position.FIRST, (log, completion) -> log.release(holdName, completion), first -> null);
    }

    /** Runs a request that reads no slots. Its result is a function of the first readable position. */
    private <T extends @Nullable Object> CompletableFuture<T> request(
            Position from,
            BiConsumer<RetainedLog, Consumer<LogAnswer>> request,
            Function<Position, @Nullable T> resultOf) {
        CompletableFuture<T> result = new CompletableFuture<>();
        runtime.requestLog((driver, completion) -> request.accept(driver.log(), completion), answer -> {
            if (answer instanceof LogAnswer.Done done) {
                result.complete(resultOf.apply(new Position(done.firstSlot(), 0)));
            } else {
                result.completeExceptionally(exceptionOf(from, answer));
            }
        });
        return result;
    }

    private PaxosException exceptionOf(Position from, LogAnswer answer) {
        return answer instanceof LogAnswer.Trimmed trimmed
                ? new LogTrimmedException(
                        from, trimmed.firstSlot(), List.of(node.configuration().node()))
                : outcomeMapper.exceptionOf(((LogAnswer.Failed) answer).failure());
    }

    /** Repeats its request until it has an entry, or until it has reached the end of the log and of the wait. */
    private final class PageRead {
        private final CompletableFuture<LogPage> page = new CompletableFuture<>();
        private final long waitEndNanos;

        PageRead(long waitEndNanos) {
            this.waitEndNanos = waitEndNanos;
        }

        private long waitLeftMillis() {
            return Math.max(
                    0, Math.floorDiv(waitEndNanos - runtime.instruments().uptimeNanos() + 999_999, 1_000_000));
        }

        void request(Position from) {
            if (page.isDone()) { // the caller has cancelled it
                capacity.release();
                return;
            }
            long waitMillis = Math.min(waitLeftMillis(), REQUEST_WAIT_MILLIS_MAX);
            long timeoutMillis = node.configuration().submitTimeout().toMillis();
            runtime.requestLog(
                    (driver, completion) ->
                            driver.readLog(new LogRead(from.slot(), waitMillis, timeoutMillis, completion)),
                    answer -> onAnswer(from, answer));
        }

        private void onAnswer(Position from, LogAnswer answer) {
            boolean lacksLeader = answer instanceof LogAnswer.Failed failed
                    && failed.failure().kind() == ReadFailure.Kind.NO_LEADER;
            if (answer instanceof LogAnswer.Slots slots) {
                onSlots(from, slots);
            } else if (answer instanceof LogAnswer.Ahead) {
                checkEnd(from);
            } else if ((lacksLeader || answer instanceof LogAnswer.AtEnd) && waitLeftMillis() > 0) {
                request(from);
            } else if (answer instanceof LogAnswer.AtEnd atEnd) {
                complete(new LogPage(List.of(), from, atEnd.appliedSlot()));
            } else {
                fail(exceptionOf(from, answer));
            }
        }

        private void onSlots(Position from, LogAnswer.Slots slots) {
            List<Entry> entries = slots.slice().entriesFrom(from);
            if (entries.isEmpty()) {
                request(slots.slice().next());
            } else {
                complete(new LogPage(entries, slots.slice().next(), slots.appliedSlot()));
            }
        }

        /** Waiting for a position of another cluster would silently skip the entries before it. */
        @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every outcome.
        private void checkEnd(Position from) {
            end().whenComplete((end, thrown) -> {
                if (thrown != null) {
                    fail(thrown);
                } else if (from.slot() > end.slot()) {
                    fail(new IllegalArgumentException("position " + from + " is beyond the end of the log, which is "
                            + end + "; it does not come from this cluster"));
                } else {
                    request(from);
                }
            });
        }

        private void complete(LogPage result) {
            capacity.release();
            page.complete(result);
        }

        private void fail(Throwable thrown) {
            capacity.release();
            page.completeExceptionally(thrown);
        }
    }
}

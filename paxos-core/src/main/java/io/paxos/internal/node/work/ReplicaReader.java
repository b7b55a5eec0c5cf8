// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.LogRules;
import io.paxos.internal.node.apply.LogSlice;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.read.LogAnswer;
import io.paxos.internal.node.driver.read.LogRead;
import io.paxos.internal.node.event.EventLog;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads and holds the log of one replica, in a series of requests to its driver. It owns no thread, and any thread may
 * call it. Cancelling a future ends its series.
 */
public final class ReplicaReader {

    /** A longer wait takes several requests, each of which has its own timeout for the journal. */
    private static final long REQUEST_WAIT_MILLIS_MAX = 1_000;

    /** The replica. */
    public interface Port {

        /**
         * Passes a request to the driver.
         *
         * @param request runs during an iteration, and gets the completion for the driver
         * @param receiver gets one answer
         */
        void request(BiConsumer<Driver, Consumer<LogAnswer>> request, Consumer<LogAnswer> receiver);

        /** Returns the position after all acknowledged commands. */
        CompletableFuture<Position> end();

        long nowNanos();

        /** Returns how long the journal may take for one page. */
        long timeoutMillis();

        EventLog events();

        LogRules rules();

        /** Runs a task that reads the {@link #events}, and so may wait for a file. */
        void decode(Runnable task);

        /** Returns the exception for a {@link LogAnswer.Trimmed} or a {@link LogAnswer.Failed}. */
        RuntimeException exceptionOf(Position from, LogAnswer answer);

        RuntimeException onEventsUnreadable(Position from, IOException failure);
    }

    /** The content of a {@code LogPage}. */
    public record Page(List<Entry> entries, Position next, long appliedSlot) {}

    private final Port port;

    /** The calls of {@link #hold} that wait for {@link #checkEnd}. A later call with the same name replaces one. */
    private final Map<HoldName, CompletableFuture<?>> uncheckedHolds = Collections.synchronizedMap(new TreeMap<>());

    public ReplicaReader(Port port) {
        this.port = port;
    }

    /** Reads a page. {@code onIdle} runs at least once, when the read has ended and no answer waits for it. */
    public <P> CompletableFuture<P> read(Position from, Duration wait, Function<Page, P> form, Runnable onIdle) {
        PageRead<P> read = new PageRead<>(port.nowNanos() + wait.toNanos(), form, onIdle);
        read.start(from);
        return read.page;
    }

    public CompletableFuture<Position> first() {
        CompletableFuture<Position> first = new CompletableFuture<>();
        port.request(
                (driver, completion) ->
                        completion.accept(new LogAnswer.Done(driver.log().firstSlot())),
                answer -> {
                    if (answer instanceof LogAnswer.Done done) {
                        first.complete(new Position(done.firstSlot(), 0));
                    } else {
                        first.completeExceptionally(port.exceptionOf(Position.FIRST, answer));
                    }
                });
        return first;
    }

    /** Accepting a position beyond the end would silently skip the entries that are written before it. */
    public void checkEnd(Position position, Runnable onValid, Consumer<Throwable> onFailure) {
        var _ = port.end().whenComplete((end, thrown) -> {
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

    /** Sets a hold. Once it is durable, {@code success} supplies the value of the future. */
    public <R> CompletableFuture<R> hold(HoldName name, Position from, Supplier<R> success) {
        long requiredSlot = from.index() == 0 ? from.slot() - 1 : from.slot();
        CompletableFuture<R> result = new CompletableFuture<>();
        Consumer<LogAnswer> onChanged = answer -> completeChange(result, success, from, answer);
        port.request(
                (driver, completion) -> {
                    if (driver.log().isKnownChosen(requiredSlot)) {
                        uncheckedHolds.remove(name);
                        driver.log().hold(name, from.slot(), completion);
                    } else {
                        uncheckedHolds.put(name, result);
                        completion.accept(new LogAnswer.Ahead());
                    }
                },
                answer -> {
                    if (answer instanceof LogAnswer.Ahead) {
                        holdAfterCheck(name, from, result, onChanged);
                    } else {
                        onChanged.accept(answer);
                    }
                });
        return result;
    }

    private void holdAfterCheck(
            HoldName name, Position from, CompletableFuture<?> result, Consumer<LogAnswer> onChanged) {
        var _ = result.whenComplete((done, thrown) -> uncheckedHolds.remove(name, result));
        Runnable hold = () -> port.request(
                (driver, completion) -> {
                    if (uncheckedHolds.remove(name, result)) {
                        driver.log().hold(name, from.slot(), completion);
                    } else {
                        String detail = "a later call has replaced this change of the hold " + name.text();
                        completion.accept(new LogAnswer.Failed(ReadFailure.of(ReadFailure.Kind.TIMED_OUT, detail)));
                    }
                },
                onChanged);
        checkEnd(from, hold, result::completeExceptionally);
    }

    /** Removes a hold, and completes like {@link #hold}. */
    public <R> CompletableFuture<R> release(HoldName name, Supplier<R> success) {
        CompletableFuture<R> result = new CompletableFuture<>();
        port.request(
                (driver, completion) -> {
                    uncheckedHolds.remove(name);
                    driver.log().release(name, completion);
                },
                answer -> completeChange(result, success, Position.FIRST, answer));
        return result;
    }

    private <R> void completeChange(CompletableFuture<R> result, Supplier<R> success, Position from, LogAnswer answer) {
        if (answer instanceof LogAnswer.Done) {
            result.complete(success.get());
        } else {
            result.completeExceptionally(port.exceptionOf(from, answer));
        }
    }

    /** Repeats its request until it has an entry, or until it has reached the end of the log and of the wait. */
    private final class PageRead<P> {
        private final CompletableFuture<P> page = new CompletableFuture<>();
        private final long waitEndNanos;
        private final Function<Page, P> form;
        private final Runnable onIdle;

        /** Whether an answer waits for its receiver. It needs memory even if the caller has left. */
        private volatile boolean isAnswerQueued;

        /** Whether the position lies inside a slot that may not exist yet. The read must not wait for that slot. */
        private volatile boolean needsCheck;

        PageRead(long waitEndNanos, Function<Page, P> form, Runnable onIdle) {
            this.waitEndNanos = waitEndNanos;
            this.form = form;
            this.onIdle = onIdle;
        }

        void start(Position from) {
            needsCheck = from.index() > 0;
            var _ = page.whenComplete((result, thrown) -> {
                if (!isAnswerQueued) {
                    onIdle.run();
                }
            });
            request(from);
        }

        private long waitLeftMillis() {
            return Math.max(0, Math.floorDiv(waitEndNanos - port.nowNanos() + 999_999, 1_000_000));
        }

        private void request(Position from) {
            if (page.isDone()) { // the caller has cancelled it
                onIdle.run();
                return;
            }
            long waitMillis = needsCheck ? 0 : Math.min(waitLeftMillis(), REQUEST_WAIT_MILLIS_MAX);
            long timeoutMillis = port.timeoutMillis();
            port.request(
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
                onIdle.run();
            } else if (answer instanceof LogAnswer.Slots slots) {
                port.decode(() -> onSlots(from, slots));
            } else if (isUnchecked) {
                checkEnd(from, () -> request(from), this::fail);
            } else if (isAtEnd && waitLeftMillis() > 0) {
                request(from);
            } else if (answer instanceof LogAnswer.AtEnd atEnd) {
                complete(new Page(List.of(), from, atEnd.appliedSlot()));
            } else {
                fail(port.exceptionOf(from, answer));
            }
        }

        private void onSlots(Position from, LogAnswer.Slots slots) {
            LogSlice.Page read;
            try {
                read = slots.slice().pageFrom(from, port.events(), port.rules());
            } catch (IOException failure) {
                fail(port.onEventsUnreadable(from, failure));
                return;
            }
            if (read == null) {
                fail(port.exceptionOf(from, new LogAnswer.Trimmed(port.events().start() + 1)));
            } else if (read.entries().isEmpty()) {
                request(read.next());
            } else {
                complete(new Page(read.entries(), read.next(), slots.appliedSlot()));
            }
        }

        private void complete(Page result) {
            onIdle.run();
            page.complete(form.apply(result));
        }

        private void fail(Throwable thrown) {
            onIdle.run();
            page.completeExceptionally(thrown);
        }
    }
}

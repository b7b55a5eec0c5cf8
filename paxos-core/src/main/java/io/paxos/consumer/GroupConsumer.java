// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import io.paxos.HoldResult;
import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.OtherLogException;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.LogMark;
import io.paxos.internal.facade.MarkCheck;
import io.paxos.internal.node.callback.TableWrites;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Consumes one log. Exactly one step is in progress at a time. Runs on the loop, unless a method states otherwise.
 *
 * <pre>
 *   load the position ──▶ check id and mark ───▶ hold ──▶ read ──▶ store
 *          ▲                                       ▲                 │
 *          │                                       └─────────────────┘
 *          └── any step fails
 * </pre>
 *
 * <p>Every failure leads back to the store, because only the store knows which pages count. That includes a gap:
 * another consumer with this name may have advanced the position and the hold. A failure is permanent only if no retry
 * helps, and the stored position is still the same.
 */
final class GroupConsumer {
    private static final Logger LOG = Loggers.of(LogConsumer.class);

    /**
     * The wait of a read at the end of the log. A waiting read leaves a group asleep. Slots without entries advance the
     * position only after this wait, and a move of the group can depend on that.
     */
    private static final Duration WAIT = Duration.ofSeconds(1);

    /** An idle log gets its hold again after this number of reads, in case it was released. */
    private static final int IDLE_READS_PER_HOLD = 10;

    /** After a split or a move, a healthy replica can miss holds for this long. It gets them when it starts. */
    private static final Duration REPLICA_START = Duration.ofSeconds(30);

    /** A stopped log tries again after this time, because a member may return or an operator may have acted. */
    private static final long PROBE_MILLIS = 5_000;

    /** The state of one attempt. A reader stays with one log, so the attempt checks the log only once. */
    private record LogCursor(LogReader reader, FoundingId log, LogMark mark) {
        LogCursor at(LogMark next) {
            return new LogCursor(reader, log, next);
        }

        Position next() {
            return mark.next();
        }

        ConsumerPosition position() {
            return new ConsumerPosition(log, mark.encode());
        }
    }

    private final ConsumerContext context;
    private final int group;
    private final String label;
    private final Supplier<LogReader> readers;
    private final ConsumerStart start;
    private final BiConsumer<GroupConsumer, Throwable> onPermanentFailure;
    private final ConsumerProgress progress;
    private final boolean warnsOfMissedHolds;
    private final MissedHolds missedHolds;
    private final PositionWaiters waiters = new PositionWaiters();
    private final PostponedEntries postponed = new PostponedEntries();

    private Optional<ConsumerPosition> stored = Optional.empty();
    /** A failure that is permanent unless the stored position has changed. */
    private @Nullable Throwable suspected;

    private @Nullable CompletableFuture<LogPage> lastRead;
    /** The number of failures since the last progress. */
    private long failures;

    private int idleReads;
    private boolean hasStoredPosition;
    private boolean isEnded;

    /**
     * @param parents returns the consumer of another group, or null if there is none
     * @param warnsOfMissedHolds false if the reader uses only one node, so that the others need no hold
     * @param onPermanentFailure no step is in progress afterwards
     */
    GroupConsumer(
            ConsumerContext context,
            int group,
            Supplier<LogReader> readers,
            IntFunction<@Nullable GroupConsumer> parents,
            boolean warnsOfMissedHolds,
            BiConsumer<GroupConsumer, Throwable> onPermanentFailure) {
        this.context = context;
        this.group = group;
        this.label = group == 0 ? context.name : context.name + ", group " + group;
        this.readers = readers;
        this.start = new ConsumerStart(context, parents, () -> isEnded);
        this.warnsOfMissedHolds = warnsOfMissedHolds;
        this.missedHolds = new MissedHolds(group == 0 ? 0 : REPLICA_START.toNanos());
        this.onPermanentFailure = onPermanentFailure;
        this.progress = new ConsumerProgress(group, context.threads);
    }

    /** Any thread may call this. */
    ConsumerStatus status() {
        return progress.status();
    }

    // ---- steps ------------------------------------------------------------------------------------------------------

    /** Begins an attempt at the stored position. */
    void start() {
        if (!isEnded) {
            context.callStore(this::loadPosition, unlessEnded(this::onLoaded), unlessEnded(this::onStoreFailed));
        }
    }

    /** Runs on a worker. */
    private Optional<ConsumerPosition> loadPosition() throws Exception {
        return Objects.requireNonNull(context.store.position(group), "position() returned null; use Optional.empty()");
    }

    private void onLoaded(Optional<ConsumerPosition> position) {
        Throwable failure = position.equals(stored) ? suspected : null;
        suspected = null;
        stored = position;
        postponed.clear();
        progress.onLoaded(position);
        if (failure != null) {
            onPermanentFailure.accept(this, failure);
        } else {
            context.ask(this::openCursor, unlessEnded(this::onOpened), unlessEnded(this::onReadFailed));
        }
    }

    private CompletableFuture<LogCursor> openCursor() {
        LogReader reader = readers.get();
        Optional<ConsumerPosition> known = stored;
        return reader.logId().thenApply(id -> {
            FoundingId expected = known.map(ConsumerPosition::log).orElse(id);
            if (!expected.equals(id)) {
                throw new OtherLogException(expected, id);
            }
            return new LogCursor(
                    reader, id, LogMark.decode(known.map(ConsumerPosition::next).orElse(Position.FIRST)));
        });
    }

    /** Without a stored position, only the start of the log skips nothing. */
    private void onOpened(LogCursor cursor) {
        if (stored.isPresent()) {
            checkMark(cursor);
        } else {
            start.find(
                    cursor.reader,
                    unlessEnded(first -> hold(cursor.at(LogMark.decode(first)), true)),
                    unlessEnded(this::onReadFailed));
        }
    }

    /** Precedes the hold, because the old hold of a rewound node keeps the marked slots. */
    private void checkMark(LogCursor cursor) {
        if (cursor.mark.isEmpty()) {
            hold(cursor, true);
        } else if (failures == 0) {
            context.turns.await(turn -> checkMark(cursor, turn));
        } else {
            checkMark(cursor, null);
        }
    }

    private void checkMark(LogCursor cursor, PageTurns.@Nullable Turn turn) {
        context.ask(
                () -> new MarkCheck(cursor.reader::read, cursor.reader::end).run(cursor.mark),
                done -> {
                    context.turns.end(turn);
                    if (!isEnded) {
                        hold(cursor, true);
                    }
                },
                failure -> {
                    context.turns.end(turn);
                    unlessEnded(this::onReadFailed).accept(failure);
                });
    }

    private void hold(LogCursor cursor, boolean mayBeBehind) {
        idleReads = 0;
        context.ask(
                () -> requestHold(cursor),
                unlessEnded(result -> {
                    warnOf(missedHolds.onHold(result.missed(), context.threads.nowNanos()));
                    waiters.onReached(cursor.next());
                    // A group that fails takes no turn, because it would occupy the turn until that expires.
                    if (failures == 0 && (mayBeBehind || context.turns.hasWaiters())) {
                        readInTurn(cursor);
                    } else {
                        read(cursor, null);
                    }
                }),
                unlessEnded(this::onReadFailed));
    }

    /** Also holds the last consumed slot unless it is trimmed, because a consumer of release 0.6.0 reads from there. */
    private CompletableFuture<HoldResult> requestHold(LogCursor cursor) {
        Position marked = cursor.mark.encode();
        return cursor.reader
                .hold(context.name, marked)
                .exceptionallyCompose(failure ->
                        Futures.causeOf(failure) instanceof LogTrimmedException && !marked.equals(cursor.next())
                                ? cursor.reader.hold(context.name, cursor.next())
                                : CompletableFuture.failedFuture(failure));
    }

    private void warnOf(List<NodeId> missed) {
        if (warnsOfMissedHolds && !missed.isEmpty()) {
            context.warn("{}: the hold has not reached {}, which may trim entries that are not stored", label, missed);
        }
    }

    private void readInTurn(LogCursor cursor) {
        context.turns.await(turn -> read(cursor, turn));
    }

    private void read(LogCursor cursor, PageTurns.@Nullable Turn turn) {
        if (isEnded) {
            context.turns.end(turn);
            return;
        }
        lastRead = context.request(
                () -> cursor.reader.read(postponed.nextAfter(cursor.next()), turn == null ? WAIT : Duration.ZERO),
                page -> onPage(cursor, page, turn),
                failure -> {
                    lastRead = null;
                    context.turns.end(turn);
                    unlessEnded(this::onReadFailed).accept(failure);
                });
    }

    private void onPage(LogCursor cursor, LogPage page, PageTurns.@Nullable Turn turn) {
        lastRead = null; // The future would keep the page in memory.
        progress.onRead(page);
        if (isEnded) {
            context.turns.end(turn);
            return;
        }
        boolean waits = !waiters.awaitsBetween(cursor.next(), page.next())
                && postponed.add(cursor.next(), page, context.threads.nowNanos());
        if (!waits && postponed.release()) {
            read(cursor, turn);
        } else if (waits || (page.entries().isEmpty() && page.next().equals(cursor.next()))) {
            context.turns.end(turn);
            progress.onPassed(page.next());
            onConsumed();
            if (++idleReads < IDLE_READS_PER_HOLD) {
                read(cursor, null);
            } else {
                hold(cursor, false);
            }
        } else if (context.turns.tryKeep(turn)) {
            store(cursor, page);
        } else {
            readInTurn(cursor);
        }
    }

    private void store(LogCursor cursor, LogPage page) {
        LogCursor advanced = cursor.at(cursor.mark.after(page));
        Optional<ConsumerPosition> previous = stored;
        boolean isTrusted = hasStoredPosition;
        boolean isBehind = page.next().slot() <= page.appliedSlot();
        Callable<Boolean> save = () -> {
            context.store.store(group, page.entries(), previous, advanced.position());
            // A store that forgets positions would repeat or lose entries only at the next start.
            return isTrusted || !loadPosition().equals(previous);
        };
        context.callStore(
                () -> TableWrites.observe(postponed::onTableWrite, save),
                hasAdvanced -> {
                    context.turns.releasePage();
                    if (!isEnded) {
                        onStored(advanced, hasAdvanced, isBehind);
                    }
                },
                failure -> {
                    context.turns.releasePage();
                    unlessEnded(this::onPageFailed).accept(failure);
                });
    }

    private void onStored(LogCursor cursor, boolean hasAdvanced, boolean isBehind) {
        if (hasAdvanced) {
            hasStoredPosition = true;
            stored = Optional.of(cursor.position());
            onConsumed();
            hold(cursor, isBehind); // Only now may the nodes trim the page.
        } else {
            isEnded = true; // Each further attempt would store the page again.
            String problem = "store() has returned, but position(" + group + ") does not return " + cursor.position();
            onPermanentFailure.accept(this, new IllegalStateException(problem + "; commit it with the entries"));
        }
    }

    private void onConsumed() {
        failures = 0;
        progress.onConsumed(stored);
    }

    private <T> Consumer<T> unlessEnded(Consumer<T> step) {
        return value -> {
            if (!isEnded) {
                step.accept(value);
            }
        };
    }

    // ---- failures ---------------------------------------------------------------------------------------------------

    private void onReadFailed(Throwable failure) {
        if (LogReader.canRetry(failure)) {
            context.warn("{}: cannot read the log, retrying: {}", label, failure.getMessage());
            retry(failure);
        } else {
            suspected = failure;
            waiters.onReached(null);
            start();
        }
    }

    /** If the position has moved, another consumer with this name was faster, or the commit succeeded after all. */
    private void onPageFailed(Throwable failure) {
        context.callStore(
                this::loadPosition,
                unlessEnded(position -> {
                    if (position.equals(stored)) {
                        onStoreFailed(failure);
                    } else {
                        LOG.debug("{}: the store has refused a page, but its position has moved", label, failure);
                        failures = 0;
                        progress.onLoaded(position);
                        progress.onConsumed(position);
                        onLoaded(position);
                    }
                }),
                unlessEnded(alsoFailed -> onStoreFailed(failure)));
    }

    private void onStoreFailed(Throwable failure) {
        context.warn("{}: the consumer's store has failed, retrying at its position", label, failure);
        retry(failure);
    }

    private void retry(Throwable failure) {
        progress.onFailed(failure, false);
        waiters.onReached(null);
        context.retry(++failures, this::start);
    }

    static boolean isGap(Throwable failure) {
        return failure instanceof LogTrimmedException || failure instanceof OtherLogException;
    }

    static boolean mayBeOnAnotherMember(Throwable failure) {
        return failure instanceof LogTrimmedException gap
                && !gap.uncheckedMembers().isEmpty();
    }

    /** Reports the stop, logs it once, and tries again later. */
    void stopAndProbe(Throwable failure, String advice) {
        if (!status().isStopped()) {
            LOG.error("{}: the consumer has stopped {}{}", label, describeStop(failure), advice);
        }
        onStopped(failure);
        context.threads.schedule(PROBE_MILLIS, this::start);
    }

    /** Reports a permanent failure in the status, while the deletion of the group may still explain it. */
    void onUnconfirmedFailure(Throwable failure) {
        progress.onFailed(failure, false);
    }

    /** Reports a permanent failure in the status, and to the waiting callers. */
    void onStopped(Throwable failure) {
        progress.onFailed(failure, true);
        waiters.fail(failure);
    }

    boolean isStoppedByParent() {
        return stored.isEmpty() && start.stoppedParent() != 0;
    }

    /** Describes a permanent failure for the log. */
    String describeStop(Throwable failure) {
        if (isStoppedByParent()) {
            return "until group " + start.stoppedParent() + " continues, from which it was split";
        }
        return stored.map(position -> "at " + position).orElse("without a stored position") + ": " + failure
                + (mayBeOnAnotherMember(failure) ? ". To lose no entry, let it read from a member that has them" : "")
                + (isGap(failure) ? ". To accept the gap, store a position of the current log" : "");
    }

    // ---- callers ----------------------------------------------------------------------------------------------------

    /**
     * Completes the future as {@link PositionWaiters} describes. A stopped consumer fails it.
     *
     * @param target null for the current end of the log
     */
    void await(@Nullable Position target, CompletableFuture<Boolean> future) {
        ConsumerStatus status = status();
        if (status.isStopped()) {
            future.completeExceptionally(status.failure().orElseThrow());
        } else if (target != null) {
            waiters.add(future).accept(target);
        } else {
            findEnd(future, waiters.add(future), 1);
        }
    }

    /** Retries every failure. A permanent one also stops the reads, which ends the future. */
    private void findEnd(CompletableFuture<Boolean> future, Consumer<Position> onFound, long attempt) {
        if (!future.isDone()) {
            context.ask(
                    () -> readers.get().end(),
                    onFound,
                    failure -> context.retry(attempt, () -> findEnd(future, onFound, attempt + 1)));
        }
    }

    void onDeleted() {
        end();
        waiters.onDeleted();
    }

    /** Begins no further step. */
    void end() {
        isEnded = true;
        if (lastRead != null) {
            lastRead.cancel(false);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.netty.channel.Channel;
import io.paxos.LogPage;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage.Fetch;
import io.paxos.transport.netty.internal.wire.ClientMessage.Page;
import io.paxos.transport.netty.internal.wire.LogFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The open fetches of one connection. A fetch at the tail waits here, and uses neither memory nor a read of the node.
 * The connection has one page at a time:
 * <pre>
 * IDLE ── a fetch is due ──▶ QUEUED ── the {@link PageBudget} has space ──▶ RESERVED
 * RESERVED ── the {@link MemoryAccount} has space ──▶ READING ── the node answers ──▶ SENDING
 * SENDING ── the socket has accepted the page ──▶ IDLE
 * READING ── the page is empty, and the fetch may wait longer ──▶ IDLE
 * </pre>
 *
 * <p>If a client leaves its page unread while other connections are queued, it is closed. Runs on the event loop.
 */
final class EndpointFetches {

    /** The node's reader can lag behind its report of an applied slot. A read waits this long for it. */
    private static final Duration LAG = Duration.ofMillis(5);

    /** Replaces a longer wait if the gateway cannot report applied slots. */
    private static final int POLL_MILLIS = 100;

    static final int PROGRESS_CHECK_MILLIS = 1_000;

    /** A client must read this number of bytes between two checks, if other connections are queued. */
    private static final int PROGRESS_BYTES_MIN = 32 << 10;

    private enum State {
        IDLE,
        QUEUED,
        RESERVED,
        READING,
        SENDING
    }

    private static final class OpenFetch {
        private final long id;
        private Position from;
        private @Nullable Future<?> timer;
        private boolean isExpired;
        private boolean wasRead;

        OpenFetch(Fetch request) {
            id = request.id();
            from = request.from();
        }

        /** A first read finds out an unknown applied slot, and whether a distant position is valid. */
        boolean isDue(long appliedSlot) {
            return isExpired
                    || appliedSlot >= from.slot()
                    || (!wasRead && (from.slot() != appliedSlot + 1 || from.index() > 0));
        }
    }

    private final FoundingId logId;
    private final ServedLog log;
    private final PageBudget budget;
    private final NodeChannel node;
    private final Channel channel;
    private final MemoryAccount memory;
    private final AppliedSlotWatch applied;

    /** One instance, because the budget identifies its waiters by it. */
    private final Runnable waiter = this::scheduleOnReserved;

    private final List<OpenFetch> fetches = new ArrayList<>();
    private State state = State.IDLE;
    private @Nullable Future<?> progressCheck;

    EndpointFetches(ServedLog log, NodeChannel node) {
        this.logId = node.gateway().founding();
        this.log = log;
        this.budget = log.pages();
        this.node = node;
        this.channel = node.connection.channel();
        this.memory = node.connection.memory();
        this.applied = new AppliedSlotWatch(node.gateway(), channel, this::resume);
    }

    /** Adds a fetch for the next {@link #resume}. Returns false if too many are open. */
    boolean add(Fetch request) {
        if (fetches.size() >= Fetch.OPEN_MAX) {
            return false;
        }
        OpenFetch fetch = new OpenFetch(request);
        fetches.add(fetch);
        if (request.waitMillis() == 0) {
            fetch.isExpired = true;
        } else {
            int millis = Math.min(request.waitMillis(), applied.start() ? EndpointLimits.READ_MILLIS_MAX : POLL_MILLIS);
            fetch.timer = channel.eventLoop().schedule(() -> expire(fetch), millis, TimeUnit.MILLISECONDS);
        }
        return true;
    }

    private void expire(OpenFetch fetch) {
        fetch.isExpired = true;
        resume();
    }

    boolean isBusy() {
        return state == State.READING;
    }

    /** Reads the next page, if a fetch is due and the limits allow it. */
    void resume() {
        if (fetches.isEmpty() || !node.isServing()) {
            return;
        }
        if (state == State.IDLE && channel.isWritable()) {
            if (nextDue() == null) {
                applied.await(fetches.stream()
                        .mapToLong(fetch -> fetch.from.slot())
                        .min()
                        .orElseThrow());
            } else {
                state = budget.reserve(waiter) ? State.RESERVED : State.QUEUED;
            }
        }
        if (state == State.RESERVED) {
            readIfMemoryAllows();
        }
    }

    private @Nullable OpenFetch nextDue() {
        long appliedSlot = applied.slot();
        for (OpenFetch fetch : fetches) {
            if (fetch.isDue(appliedSlot)) {
                return fetch;
            }
        }
        return null;
    }

    private void scheduleOnReserved() {
        runOnLoop(this::onReserved);
    }

    private void onReserved() {
        if (node.isServing()) {
            state = State.RESERVED;
            resume();
        } else {
            budget.endRead(0);
        }
    }

    private void readIfMemoryAllows() {
        while (channel.isOpen() && memory.mayProcess()) {
            memory.onRepeat();
            if (memory.tryAdd(budget.reservationBytes)) {
                read(Objects.requireNonNullElse(nextDue(), fetches.get(0)));
                return;
            }
        }
        memory.update(); // asks for a grant
    }

    private void read(OpenFetch fetch) {
        state = State.READING;
        fetch.wasRead = true;
        boolean isLast = fetch.isExpired;
        Duration wait = isLast && applied.slot() < fetch.from.slot() ? Duration.ZERO : LAG;
        var _ = log.call(reader -> reader.read(fetch.from, wait))
                .whenComplete((page, thrown) -> runOnLoop(() -> onRead(fetch, isLast, page, thrown)));
    }

    private void onRead(OpenFetch fetch, boolean isLast, LogPage page, @Nullable Throwable thrown) {
        state = State.IDLE;
        memory.release(budget.reservationBytes);
        if (!node.isServing()) {
            budget.endRead(0);
            return;
        }
        fetches.remove(fetch);
        if (thrown != null) {
            send(fetch, ServedLog.answerOf(fetch.id, thrown));
        } else if (isLast || !page.entries().isEmpty()) {
            applied.onPage(page);
            send(fetch, LogFields.cut(fetch.id, page, node.connection.clientFrameBytesMax()));
        } else {
            applied.onPage(page);
            fetch.from = page.next();
            fetches.add(fetch); // at the end, so that the other fetches are read first
            budget.endRead(0);
        }
        resume();
        node.connection.updateAutoRead();
    }

    private void send(OpenFetch fetch, Page page) {
        EventLoops.cancel(fetch.timer);
        if (fetches.isEmpty()) {
            applied.stopSoon();
        }
        long bytes = ClientCodec.encodedLength(page);
        budget.endRead(bytes);
        state = State.SENDING;
        node.sendNow(page.withLog(logId), () -> onSent(bytes));
        if (state == State.SENDING) {
            scheduleProgressCheck();
        }
    }

    private void onSent(long bytes) {
        state = State.IDLE;
        EventLoops.cancel(progressCheck);
        progressCheck = null;
        budget.release(bytes);
        if (!fetches.isEmpty()) {
            runOnLoop(this::resume); // the caller can be in the middle of a flush
        }
    }

    private void scheduleProgressCheck() {
        long sentBytes = memory.sentBytes();
        if (state == State.SENDING) { // the measurement flushes, which can complete the page
            progressCheck = channel.eventLoop()
                    .schedule(() -> checkProgress(sentBytes), PROGRESS_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void checkProgress(long earlierSentBytes) {
        if (budget.hasWaiters() && memory.sentBytes() - earlierSentBytes < PROGRESS_BYTES_MIN) {
            memory.evict();
        } else {
            scheduleProgressCheck();
        }
    }

    /** Drops all fetches, after the connection has closed. A read or write in progress releases its own memory. */
    void clear() {
        fetches.forEach(fetch -> EventLoops.cancel(fetch.timer));
        fetches.clear();
        applied.stop();
        budget.cancel(waiter);
        if (state == State.RESERVED) {
            state = State.IDLE;
            budget.endRead(0);
        }
    }

    private void runOnLoop(Runnable task) {
        EventLoops.executeUnlessShutDown(channel.eventLoop(), task);
    }
}

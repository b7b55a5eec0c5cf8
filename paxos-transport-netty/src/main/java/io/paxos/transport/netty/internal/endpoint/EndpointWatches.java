// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.netty.channel.Channel;
import io.paxos.ReadLevel;
import io.paxos.ReadRefusal;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadRequest;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The <em>watches</em> of one connection: queries whose answer the client receives whenever it changes. After the node
 * has applied a slot (log entry), a <em>round</em> runs the queries again, and sends the answers that differ. A round
 * with a new watch is linearizable. All other rounds read the local state.
 *
 * <p>One round runs at a time, and only while the client reads its answers. A slow client therefore skips states, and
 * nothing accumulates. A pause after each round leaves time for commands. Runs on the event loop.
 */
final class EndpointWatches {

    private static final int READ_TIMEOUT_MILLIS = 2_000;
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /** The time between rounds if the gateway cannot report applied slots. */
    private static final long POLL_MILLIS = 100;

    /** The result of one group of queries. The connection passes it back to {@link #onEvaluated}. */
    record Evaluated(EndpointReads.GroupResult group) {}

    private final Channel channel;
    private final MemoryAccount memory;
    private final EndpointReads reads;
    private final NodeChannel node;

    private final Map<Long, WatchedQuery> watches = new LinkedHashMap<>();

    /** The watches of the current round that have no result yet. */
    private final Map<Long, WatchedQuery> round = new HashMap<>();

    /** Whether the node has applied a slot since the last round began. The node's threads set it. */
    private final AtomicBoolean stateChanged = new AtomicBoolean();

    private @Nullable Runnable stopObserving;
    private long queryBytes;
    private boolean hasNewWatch;
    private boolean paused;
    private long roundStartNanos;

    EndpointWatches(NodeChannel node) {
        this.node = node;
        this.channel = node.connection.channel();
        this.memory = node.connection.memory();
        this.reads = new EndpointReads(node.gateway(), memory, group -> node.enqueue(new Evaluated(group)));
    }

    /** Adds a watch for the next {@link #resume}, or refuses it. Replaces a watch with the same id. */
    void add(long id, byte[] query) {
        remove(id);
        String denial = node.denialOfQuery("a watch", query);
        if (denial != null) {
            node.enqueue(EndpointReads.denial(id, denial));
            return;
        }
        int watchesMax = ClientMessage.Subscribe.WATCHES_MAX;
        int bytesMax = node.connection.endpoint.limits.frameBytesMax();
        if (watches.size() >= watchesMax || queryBytes + query.length > bytesMax) {
            String limit = "a connection may watch " + watchesMax + " queries of " + bytesMax + " bytes in total";
            node.enqueue(EndpointReads.refusal(id, ReadRefusal.TOO_LARGE, limit));
            return;
        }
        if (!memory.mayKeep(node.connection.keptBytes() + query.length)) {
            node.enqueue(EndpointReads.refusal(id, ReadRefusal.OVERLOADED, "the memory for all clients is used up"));
            return;
        }
        watches.put(id, new WatchedQuery(query));
        queryBytes += query.length;
        hasNewWatch = true;
        if (stopObserving == null) {
            stopObserving = node.gateway().watchApplied(slot -> onApplied()).orElseGet(this::startPolling);
        }
    }

    /** Estimates the memory of the watches. */
    long heldBytes() {
        return queryBytes + (long) MemoryAccount.REQUEST_BYTES * watches.size();
    }

    /** Returns whether the node is running a group of queries. */
    boolean isBusy() {
        return reads.isBusy();
    }

    boolean isEmpty() {
        return watches.isEmpty() && reads.unansweredCount() == 0;
    }

    private Runnable startPolling() {
        Future<?> timer = channel.eventLoop()
                .scheduleWithFixedDelay(this::onApplied, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
        return () -> timer.cancel(false);
    }

    private void onApplied() {
        // Read first: under load the flag is usually set, and even a failed update contends for the cache line.
        if (!stateChanged.get() && stateChanged.compareAndSet(false, true)) {
            EventLoops.executeUnlessShutDown(channel.eventLoop(), this::resume);
        }
    }

    void remove(long id) {
        WatchedQuery removed = watches.remove(id);
        round.remove(id);
        if (removed != null) {
            queryBytes -= removed.query.length;
        }
        if (watches.isEmpty() && stopObserving != null) {
            stopObserving.run();
            stopObserving = null;
        }
    }

    void clear() {
        List.copyOf(watches.keySet()).forEach(this::remove);
        reads.clear();
    }

    /** Runs the next group of queries, if one is due and the client can receive its answers. */
    void resume() {
        if (reads.isBusy() || paused || !channel.isWritable()) {
            return;
        }
        if (reads.unansweredCount() == 0 && (hasNewWatch || stateChanged.get())) {
            beginRound();
        }
        reads.resume();
        if (reads.unansweredCount() > 0 && !reads.isBusy()) {
            memory.update(); // the round waits for memory
        }
    }

    private void beginRound() {
        boolean evaluateAll = stateChanged.getAndSet(false);
        ReadLevel level = hasNewWatch ? ReadLevel.LINEARIZABLE : ReadLevel.LOCAL;
        hasNewWatch = false;
        roundStartNanos = channel.eventLoop().ticker().nanoTime();
        List<ReadRequest> requests = new ArrayList<>();
        watches.forEach((id, watch) -> {
            if (evaluateAll || watch.isNew()) {
                round.put(id, watch);
                requests.add(new ReadRequest(id, level, READ_TIMEOUT_MILLIS, watch.query));
            }
        });
        reads.defer(requests);
    }

    void onEvaluated(Evaluated result, ResponsePacker out) {
        reads.onGroupResult(result.group());
        for (ReadAnswer answer : result.group().answers()) {
            WatchedQuery watch = round.remove(answer.id());
            if (watch == null) {
                continue;
            }
            if (answer.status() != ReadStatus.ANSWERED || !out.fits(answer)) {
                remove(answer.id());
                out.read(answer);
            } else if (watch.update(answer.bytes())) {
                out.read(answer);
            }
        }
        if (reads.unansweredCount() == 0) {
            pause();
        }
    }

    /** Pauses for as long as the round took, so rounds become rarer on a busy node. */
    private void pause() {
        long roundNanos = channel.eventLoop().ticker().nanoTime() - roundStartNanos;
        long nanos = Math.max(PAUSE_NANOS_MIN, Math.min(PAUSE_NANOS_MAX, roundNanos));
        paused = true;
        Future<?> _ = channel.eventLoop().schedule(this::endPause, nanos, TimeUnit.NANOSECONDS);
    }

    private void endPause() {
        paused = false;
        resume();
    }
}

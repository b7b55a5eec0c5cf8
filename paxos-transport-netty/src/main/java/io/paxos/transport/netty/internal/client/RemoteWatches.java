// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.PaxosException;
import io.paxos.ReadRefusal;
import io.paxos.internal.facade.SeenSlot;
import io.paxos.model.HashSlotRange;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.client.route.FollowedKey;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.FramePacker;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps a client's {@linkplain PaxosClient#watch watches} subscribed at one node, their <em>source</em>. The leader is
 * best, because it learns of changes first. A node that knows no leader is never the source, because it may be cut off
 * from the others.
 *
 * <p>The request ids of subscriptions are negative, which distinguishes their answers from those of
 * {@link RemoteReads}. Runs on the event loop.
 */
final class RemoteWatches {

    /** The time before a failed subscription is repeated. */
    private static final int PAUSE_MILLIS = 200;

    private static final int NONE = NodeSelector.NONE;

    private static final class WatchState {
        private final RemoteWatch watch;

        /** The id of the open subscription, or 0. */
        private long id;

        /** The slot (log index) that the next answer must reach. */
        private long slot;

        private long notBeforeMillis = Long.MIN_VALUE;

        WatchState(RemoteWatch watch) {
            this.watch = watch;
        }
    }

    private final List<? extends NodeLink> links;
    private final NodeSelector selector;
    private final FutureCompleter completer;
    private final SeenSlot seen;
    private final Map<RemoteWatch, WatchState> stateByWatch = new LinkedHashMap<>();
    private final Map<Long, WatchState> stateByRequestId = new HashMap<>();
    private int source = NONE;
    private boolean sourceFailed;
    private long lastId;

    /** Whether a node has answered from an older state since the last {@link #takeOldAnswer}. */
    private boolean hasOldAnswer;

    RemoteWatches(List<? extends NodeLink> links, NodeSelector selector, FutureCompleter completer, SeenSlot seen) {
        this.seen = seen;
        this.links = links;
        this.selector = selector;
        this.completer = completer;
    }

    static boolean isForWatch(ReadAnswer answer) {
        return answer.id() < 0;
    }

    /** Adds a new watch, or removes a closed one. */
    void update(RemoteWatch watch) {
        if (watch.isClosed()) {
            remove(watch);
        } else if (stateByWatch.size() >= ClientMessage.Subscribe.WATCHES_MAX) {
            fail(
                    watch,
                    ReadFailures.failed(
                            ReadRefusal.OVERLOADED, "the client has " + stateByWatch.size() + " watches; close some"));
        } else {
            stateByWatch.put(watch, new WatchState(watch));
        }
    }

    private void remove(RemoteWatch watch) {
        WatchState state = stateByWatch.remove(watch);
        if (state != null) {
            withdraw(state);
        }
    }

    /** Removes and returns the watches that follow a key outside the range. */
    List<RemoteWatch> takeOutside(HashSlotRange owned) {
        List<RemoteWatch> taken = stateByWatch.keySet().stream()
                .filter(watch -> FollowedKey.hasLeft(watch.key(), owned))
                .toList();
        taken.forEach(this::remove);
        return taken;
    }

    void failAll(PaxosException failure) {
        List.copyOf(stateByWatch.keySet()).forEach(watch -> fail(watch, failure));
    }

    private void fail(RemoteWatch watch, PaxosException failure) {
        remove(watch);
        completer.add(() -> watch.end(failure));
    }

    private void withdraw(WatchState state) {
        if (stateByRequestId.remove(state.id) != null && links.get(source).isOpen()) {
            links.get(source).send(new ClientMessage.Unsubscribe(state.id));
        }
        state.id = 0;
        state.watch.setConnected(false);
    }

    /** Chooses the source, and sends the subscriptions that are due. */
    void flush(long nowMillis) {
        if (stateByWatch.isEmpty()) {
            return;
        }
        moveTo(chooseSource());
        sourceFailed = false;
        if (source != NONE && stateByRequestId.size() < stateByWatch.size()) {
            stateByWatch.values().stream()
                    .filter(state -> state.id == 0 && nowMillis >= state.notBeforeMillis)
                    .toList()
                    .forEach(this::send);
        }
    }

    boolean isEmpty() {
        return stateByWatch.isEmpty();
    }

    private int chooseSource() {
        int leader = selector.leader();
        if (leader != NONE) {
            return leader;
        }
        int first = source == NONE || sourceFailed ? source + 1 : source;
        for (int i = 0; i < links.size(); i++) {
            int index = (first + i) % links.size();
            if (links.get(index).isOpen()
                    && !links.get(index).isIncoming()
                    && !links.get(index).reportedLeader().node().isNone()) {
                return index;
            }
        }
        return NONE;
    }

    private void moveTo(int next) {
        if (next != source) {
            stateByWatch.values().forEach(this::withdraw);
            source = next;
        }
    }

    private void send(WatchState state) {
        NodeLink link = links.get(source);
        byte[] query = state.watch.query;
        int bytesMax = FramePacker.queryBytesMax(link.limits().frameBytesMax());
        if (query.length > bytesMax) {
            String text = "query: " + query.length + " bytes are outside the allowed range 0.." + bytesMax;
            fail(state.watch, ReadFailures.failed(ReadRefusal.TOO_LARGE, text));
            return;
        }
        state.id = --lastId;
        state.slot = seen.slot();
        stateByRequestId.put(state.id, state);
        link.send(new ClientMessage.Subscribe(state.id, query));
    }

    void onAnswer(ReadAnswer answer, long nowMillis) {
        WatchState state = stateByRequestId.get(answer.id());
        if (state == null) {
            return;
        }
        ReadRefusal refusal = answer.status().refusal();
        if (refusal != null && !FollowedKey.mayRepeat(state.watch.key(), answer.status())) {
            fail(state.watch, PendingRead.failureOf(answer));
        } else if (refusal != null || answer.slot() < state.slot) {
            // The node refused, or its state is older than that of the previous answer. Subscribe again in both cases.
            // The node sends only changes, so it would not repeat an ignored answer that is still true once it has
            // caught up.
            withdraw(state);
            state.notBeforeMillis = nowMillis + PAUSE_MILLIS;
            sourceFailed = true;
            hasOldAnswer |= refusal == null;
        } else {
            state.slot = answer.slot();
            seen.observe(answer.slot());
            state.watch.setConnected(true);
            if (state.watch.offer(PendingRead.resultOf(answer))) {
                completer.add(state.watch::deliver);
            }
        }
    }

    void onClosed(int link) {
        if (link == source) {
            moveTo(NONE);
        }
    }

    /** Returns whether an answer has been too old since the last call. The log may then be rewound. */
    boolean takeOldAnswer() {
        boolean result = hasOldAnswer;
        hasOldAnswer = false;
        return result;
    }

    void abandon() {
        stateByWatch.keySet().forEach(watch -> completer.add(watch::close));
        stateByWatch.clear();
        stateByRequestId.clear();
    }
}

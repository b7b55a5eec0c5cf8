// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.OtherLogException;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Fetch;
import io.paxos.transport.netty.internal.wire.ClientMessage.LogStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.Page;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The client's connections, as the reader of the log sees them. Knows which nodes serve their log, matches answers with
 * requests, and chooses the node to read from. Runs on the event loop.
 */
final class LogLinks {
    static final int NONE = NodeSelector.NONE;

    /** The time before a request goes again to a node that has refused it. */
    static final int PAUSE_MILLIS = 100;

    /** Maximum number of fetches that wait at one node. The others stay free for reads that may need no wait. */
    static final int WAITING_MAX = Fetch.OPEN_MAX - 4;

    /** The kinds of requests, by the limits that apply to them. */
    enum RequestKind {
        LOCATE_OR_HOLD,
        FETCH,
        WAITING_FETCH
    }

    /** Receives the outcome of one request. */
    interface Receiver {
        /** Gets the answer, or null if the connection has closed, or the node does not serve this log. */
        void onAnswer(@Nullable Page answer, long nowMillis);
    }

    private record Request(RequestKind kind, long dueMillis, Receiver receiver) {}

    private static final class LinkState {
        private final Map<Long, Request> requests = new HashMap<>();
        private int fetches;
        private int waitingFetches;

        /** The log that the node serves, if it is not the reader's. */
        private @Nullable FoundingId otherLog;

        private @Nullable Page refusal;

        /** Whether the node served its log at its last answer. It stays set while the node is disconnected. */
        private boolean hasServed;

        private long avoidedUntilMillis = Long.MIN_VALUE;
    }

    private final List<? extends NodeLink> links;
    private final List<LinkState> states = new ArrayList<>();
    private final int answerMillis;

    /** Returns why all calls must fail, or null. */
    private final Supplier<@Nullable String> denial;

    private int current = NONE;
    private long lastId;

    /** The log of the first answer that named one. Only {@link #adoptOtherLog} changes it. */
    private FoundingId logId = FoundingId.NONE;

    LogLinks(List<? extends NodeLink> links, int answerMillis, Supplier<@Nullable String> denial) {
        this.denial = denial;
        this.links = links;
        this.answerMillis = answerMillis;
    }

    void addNode() {
        states.add(new LinkState());
    }

    int size() {
        return states.size();
    }

    NodeId node(int link) {
        return links.get(link).node();
    }

    boolean isIncoming(int link) {
        return links.get(link).isIncoming();
    }

    FoundingId logId() {
        return logId;
    }

    /** Returns the failure of all calls if the connected nodes serve only another log, or else null. */
    @Nullable
    OtherLogException otherLogFailure() {
        FoundingId other = null;
        for (int link = 0; link < size(); link++) {
            if (serves(link)) {
                return null;
            }
            other = other == null ? states.get(link).otherLog : other;
        }
        return other == null ? null : new OtherLogException(logId, other);
    }

    /** Returns whether the next connection will show if the reader's log still exists. */
    boolean isLogInDoubt() {
        return !logId.isNone() && denial.get() == null && links.stream().noneMatch(NodeLink::isOpen);
    }

    /** Moves to the log that {@link #otherLogFailure} names. */
    void adoptOtherLog() {
        logId = states.stream()
                .map(state -> state.otherLog)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        states.forEach(state -> state.otherLog = null);
    }

    /** Returns whether the node is connected, and has not refused to serve the reader's log. */
    boolean serves(int link) {
        if (states.get(link).otherLog != null) {
            return false;
        }
        return links.get(link).isOpen() && links.get(link).hasLog() && states.get(link).refusal == null;
    }

    /** Returns whether the condition holds for each node that {@link #serves}. */
    boolean allServing(IntPredicate condition) {
        return IntStream.range(0, size()).filter(this::serves).allMatch(condition);
    }

    /** Returns whether the condition holds for a node other than an incoming replica. */
    boolean anyEstablished(IntPredicate condition) {
        return IntStream.range(0, size()).filter(link -> !isIncoming(link)).anyMatch(condition);
    }

    /** Returns whether an answer of the node is overdue. */
    boolean isSilent(int link, long nowMillis) {
        return states.get(link).requests.values().stream().anyMatch(request -> nowMillis >= request.dueMillis);
    }

    /** Returns whether the first attempt to reach a node is still in progress. */
    boolean isStarting() {
        return links.stream().anyMatch(NodeLink::isInFirstAttempt);
    }

    /** Returns whether a further node may connect in a moment, because its connection is new or was lost recently. */
    boolean expectsConnection(long nowMillis) {
        return isStarting()
                || links.stream().anyMatch(link -> !link.isOpen() && nowMillis - link.lastOpenMillis() < answerMillis);
    }

    /** Returns the refusal if no node serves its log, or else null. A node that has served it may still return. */
    @Nullable
    Page refusalOfAll() {
        String text = denial.get();
        if (text != null) {
            return Page.failed(0, LogStatus.DISABLED, text);
        }
        int refusing = NONE;
        for (int link = size() - 1; link >= 0; link--) {
            boolean isOpen = links.get(link).isOpen();
            if (isOpen ? serves(link) : states.get(link).hasServed) {
                return null;
            }
            refusing = isOpen ? link : refusing;
        }
        if (refusing == NONE || isStarting()) {
            return null;
        }
        return Objects.requireNonNullElse(states.get(refusing).refusal, Page.disabled(0, node(refusing)));
    }

    boolean hasCapacity(int link, RequestKind kind) {
        LinkState state = states.get(link);
        return switch (kind) {
            case LOCATE_OR_HOLD -> state.requests.size() - state.fetches < Fetch.OPEN_MAX;
            case FETCH -> state.fetches < Fetch.OPEN_MAX;
            case WAITING_FETCH -> state.fetches < Fetch.OPEN_MAX && state.waitingFetches < WAITING_MAX;
        };
    }

    /** Returns the best of the allowed nodes, or {@link #NONE}. Among equal nodes, the previous choice stays. */
    int choose(IntPredicate isAllowed, RequestKind kind, long nowMillis) {
        int start = current == NONE && size() > 0 ? (int) ClientSettings.randomBelow(size()) : current;
        int best = NONE;
        for (int i = 0; i < size(); i++) {
            int link = (start + i) % size();
            if (serves(link)
                    && hasCapacity(link, kind)
                    && isAllowed.test(link)
                    && (best == NONE || rank(link, nowMillis) < rank(best, nowMillis))) {
                best = link;
            }
        }
        if (best != NONE && (current == NONE || hasCapacity(current, kind))) {
            current = best;
        }
        return best;
    }

    /** A lower rank is better. The leader has the most work, and a node without a leader may be cut off. */
    private int rank(int link, long nowMillis) {
        if (isSilent(link, nowMillis)) {
            return 4;
        }
        if (isIncoming(link) || nowMillis < states.get(link).avoidedUntilMillis) {
            return 3;
        }
        NodeId leader = links.get(link).reportedLeader().node();
        if (leader.isNone()) {
            return 2;
        }
        return leader.equals(node(link)) ? 1 : 0;
    }

    /** Makes {@link #choose} prefer the other nodes for a while. */
    void avoid(int link, long nowMillis) {
        states.get(link).avoidedUntilMillis = nowMillis + answerMillis;
    }

    /**
     * Sends a request, and returns when its answer is overdue.
     *
     * @param request creates the message from its id
     */
    long send(int link, LongFunction<ClientMessage> request, Receiver receiver, long nowMillis) {
        ClientMessage message = request.apply(++lastId);
        long dueMillis = nowMillis + answerMillis + (message instanceof Fetch fetch ? fetch.waitMillis() : 0);
        LinkState state = states.get(link);
        RequestKind kind = kindOf(message);
        state.requests.put(lastId, new Request(kind, dueMillis, receiver));
        count(state, kind, 1);
        links.get(link).send(message);
        return dueMillis;
    }

    private static RequestKind kindOf(ClientMessage request) {
        if (request instanceof Fetch fetch) {
            return fetch.waitMillis() > 0 ? RequestKind.WAITING_FETCH : RequestKind.FETCH;
        }
        return RequestKind.LOCATE_OR_HOLD;
    }

    private static void count(LinkState state, RequestKind kind, int change) {
        state.fetches += kind == RequestKind.LOCATE_OR_HOLD ? 0 : change;
        state.waitingFetches += kind == RequestKind.WAITING_FETCH ? change : 0;
    }

    void onAnswer(int link, Page answer, long nowMillis) {
        LinkState state = states.get(link);
        Request request = state.requests.remove(answer.id());
        if (request != null) {
            count(state, request.kind, -1);
            logId = logId.isNone() ? answer.log() : logId;
            if (!answer.log().isNone() && !answer.log().equals(logId)) {
                state.otherLog = answer.log();
                request.receiver.onAnswer(null, nowMillis);
                return;
            }
            state.hasServed = answer.status() != LogStatus.DISABLED;
            state.refusal = state.hasServed ? null : answer;
            request.receiver.onAnswer(state.hasServed ? answer : null, nowMillis);
        }
    }

    void onOpened(int link) {
        FoundingId served = links.get(link).log();
        if (!logId.isNone() && !served.isNone() && !served.equals(logId)) {
            states.get(link).otherLog = served;
        }
    }

    void onClosed(int link, long nowMillis) {
        LinkState state = states.get(link);
        List<Request> lost = List.copyOf(state.requests.values());
        state.hasServed |= state.fetches > 0;
        state.requests.clear();
        state.otherLog = null;
        state.waitingFetches = 0;
        state.fetches = 0;
        state.refusal = null;
        lost.forEach(request -> request.receiver.onAnswer(null, nowMillis));
    }
}

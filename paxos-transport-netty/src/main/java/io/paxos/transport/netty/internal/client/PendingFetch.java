// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.LogPage;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.client.LogLinks.RequestKind;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Fetch;
import io.paxos.transport.netty.internal.wire.ClientMessage.Locate;
import io.paxos.transport.netty.internal.wire.ClientMessage.LogStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.Page;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A call for a page, or for a bound or the id of the log. It asks one node after the other until it has an answer. For
 * the first position, it asks all nodes at once. Runs on the event loop.
 *
 * <p>A long wait is divided into several fetches. The client thus notices a node that is silent or has lost its leader.
 * A late answer still counts, because a large page can take long on a slow link. If too many fetches wait, a read
 * asks without waiting when it begins and when its wait ends. In between, it takes turns with the others.
 */
final class PendingFetch {

    /** The longest wait of one fetch. */
    private static final int WAIT_MILLIS_MAX = 1_000;

    private final LogCall call;
    private final LogLinks links;
    private final LogCompleter completer;

    /** The links with an open request of this call. */
    private final BitSet asked = new BitSet();

    /** The time from which a link that has refused may be asked again. */
    private final Map<Integer, Long> retryMillisByLink = new HashMap<>();

    /** The first readable position of each node that has reported one. */
    private final Map<NodeId, Position> firstByNode = new HashMap<>();

    /** The answers that reported a trimmed position. */
    private final Map<NodeId, Page> trimmedByNode = new HashMap<>();

    /** The links whose last answer was that they know no leader. */
    private final BitSet leaderless = new BitSet();

    private Position from;
    private int lastLink = LogLinks.NONE;
    private long answerDueMillis = Long.MIN_VALUE;
    private @Nullable Page lastRefusal;
    private boolean hasReachedEnd;
    private boolean isDone;

    PendingFetch(LogCall call, LogLinks links, LogCompleter completer) {
        this.call = call;
        this.links = links;
        this.completer = completer;
        this.from = call instanceof LogCall.Read read ? read.from() : Position.FIRST;
    }

    boolean isDone() {
        return isDone;
    }

    /** Sends the next request or ends the call, if either is due. Returns whether it has sent to a chosen node. */
    boolean advance(long nowMillis) {
        if (call.future().isDone()) { // the caller has cancelled it, or has set a timeout
            abandon(LogCompleter.closedFailure());
        }
        if (isDone || (nowMillis < answerDueMillis && nowMillis < call.deadlineMillis())) {
            return false;
        }
        Page refusal = links.refusalOfAll();
        RuntimeException otherLog = links.otherLogFailure();
        if (otherLog != null) {
            fail(otherLog);
        } else if (refusal != null) {
            fail(completer.failureOf(refusal));
        } else if (call instanceof LogCall.Bound bound && !bound.isEnd()) {
            askAll(bound, nowMillis);
        } else if (isTrimmed(nowMillis)) {
            fail(LogCompleter.trimmed(from, firstByNode, trimmedByNode.values()));
        } else if (nowMillis >= call.deadlineMillis()) {
            fail(completer.failureOf(lastRefusal));
        } else {
            return askNext(nowMillis);
        }
        return false;
    }

    /** A node without a leader may still be loading the position, so it counts only at the deadline. */
    private boolean isTrimmed(long nowMillis) {
        if (firstByNode.isEmpty() || !links.anyEstablished(this::hasReportedFirst)) {
            return false;
        }
        return nowMillis >= call.deadlineMillis()
                ? links.allServing(link -> hasReportedFirst(link) || leaderless.get(link))
                : links.allServing(this::hasReportedFirst) && !links.expectsConnection(nowMillis);
    }

    private boolean hasReportedFirst(int link) {
        return firstByNode.containsKey(links.node(link));
    }

    private boolean mayAsk(int link, long nowMillis) {
        return !asked.get(link)
                && !hasReportedFirst(link)
                && nowMillis >= retryMillisByLink.getOrDefault(link, Long.MIN_VALUE);
    }

    private boolean askNext(long nowMillis) {
        int link = links.choose(each -> mayAsk(each, nowMillis), requiredKind(nowMillis), nowMillis);
        if (link == LogLinks.NONE) {
            return false;
        }
        lastLink = link;
        answerDueMillis = ask(link, nowMillis);
        return true;
    }

    private RequestKind requiredKind(long nowMillis) {
        if (call instanceof LogCall.Read read) {
            return hasReachedEnd && nowMillis < read.waitUntilMillis() ? RequestKind.WAITING_FETCH : RequestKind.FETCH;
        }
        return RequestKind.LOCATE_OR_HOLD;
    }

    /** Skips incoming replicas, because an empty one reports a first position that it will never serve. */
    private void askAll(LogCall.Bound bound, long nowMillis) {
        boolean isLate = nowMillis >= call.deadlineMillis();
        boolean haveAllAnswered = !links.isStarting()
                && links.allServing(link -> hasReportedFirst(link)
                        || links.isIncoming(link)
                        || retryMillisByLink.containsKey(link)
                        || links.isSilent(link, nowMillis));
        if (!firstByNode.isEmpty() && (isLate || haveAllAnswered)) {
            complete(bound.future(), Collections.min(firstByNode.values()));
        } else if (isLate) {
            fail(completer.failureOf(lastRefusal));
        } else {
            for (int link = 0; link < links.size(); link++) {
                if (links.serves(link)
                        && !links.isIncoming(link)
                        && links.hasCapacity(link, RequestKind.LOCATE_OR_HOLD)
                        && mayAsk(link, nowMillis)) {
                    ask(link, nowMillis);
                }
            }
        }
    }

    private long ask(int link, long nowMillis) {
        asked.set(link);
        return links.send(
                link,
                id -> request(link, id, nowMillis),
                (answer, millis) -> onAnswer(link, answer, millis),
                nowMillis);
    }

    private ClientMessage request(int link, long id, long nowMillis) {
        if (call instanceof LogCall.Read read) {
            long waitMillis = Math.max(0, Math.min(WAIT_MILLIS_MAX, read.waitUntilMillis() - nowMillis));
            return new Fetch(id, from, links.hasCapacity(link, RequestKind.WAITING_FETCH) ? (int) waitMillis : 0);
        }
        return new Locate(id, call instanceof LogCall.Bound bound && bound.isEnd());
    }

    private void onAnswer(int link, @Nullable Page answer, long nowMillis) {
        asked.clear(link);
        if (link == lastLink) {
            answerDueMillis = Long.MIN_VALUE;
        }
        if (isDone || answer == null) {
            return;
        }
        leaderless.set(link, answer.status() == LogStatus.NO_LEADER);
        switch (answer.status()) {
            case ANSWERED -> onSuccess(link, answer, nowMillis);
            case BEYOND_END -> fail(completer.failureOf(answer));
            case TRIMMED -> {
                links.avoid(link, nowMillis);
                if (answer.next().compareTo(from) > 0) { // a late answer can refer to an earlier position
                    firstByNode.put(links.node(link), answer.next());
                    trimmedByNode.put(links.node(link), answer);
                }
            }
            default -> {
                links.avoid(link, nowMillis);
                lastRefusal = answer;
                retryMillisByLink.put(link, nowMillis + LogLinks.PAUSE_MILLIS);
            }
        }
    }

    private void onSuccess(int link, Page answer, long nowMillis) {
        switch (call) {
            case LogCall.Read read -> {
                hasReachedEnd = true;
                if (!answer.entries().isEmpty() || nowMillis >= read.waitUntilMillis()) {
                    complete(read.future(), new LogPage(answer.entries(), answer.next(), answer.appliedSlot()));
                } else if (answer.next().compareTo(from) > 0) {
                    from = answer.next();
                    firstByNode.clear();
                    trimmedByNode.clear();
                }
            }
            case LogCall.Identify identify -> complete(identify.future(), answer.log());
            case LogCall.Bound bound when bound.isEnd() -> complete(bound.future(), answer.next());
            default -> firstByNode.put(links.node(link), answer.next());
        }
    }

    private <T> void complete(CompletableFuture<T> future, T value) {
        isDone = true;
        completer.complete(future, value);
    }

    private void fail(RuntimeException failure) {
        isDone = true;
        completer.fail(call, failure);
    }

    void abandon(RuntimeException failure) {
        if (!isDone) {
            fail(failure);
        }
    }
}

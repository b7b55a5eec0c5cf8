// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.HoldResult;
import io.paxos.internal.model.HoldName;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.client.LogLinks.RequestKind;
import io.paxos.transport.netty.internal.wire.ClientMessage.Hold;
import io.paxos.transport.netty.internal.wire.ClientMessage.LogStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.Page;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one named hold, or its release, the same on all nodes. Changes take effect one after the other. A change is
 * <em>accepted</em> once one node has it, and is then the <em>target</em> for every node that connects later.
 *
 * <p>A node that has trimmed the target holds from its first position instead. That happens only after the change is
 * accepted, because a failed change must have no effect. An incoming replica also gets a hold only then, because an
 * empty one would accept a position that all voters have trimmed. Runs on the event loop.
 */
final class RemoteHold {

    /** Calls that one request satisfies. Each call moves the hold at least as far as the previous one. */
    private static final class Change {
        private final List<LogCall.HoldChange> calls = new ArrayList<>();
        private final Map<Integer, Page> answerByLink = new HashMap<>();
        private final Map<Integer, Long> retryMillisByLink = new HashMap<>();

        /** Unlike {@link #answerByLink}, this keeps the answer of a node that has connected again. */
        private final Map<Integer, Page> answersWithMembers = new HashMap<>();

        /** Null for a release. */
        private @Nullable Position from;

        private boolean isAccepted;
        private @Nullable Page lastRefusal;

        boolean hasStatus(int link, LogStatus status) {
            Page answer = answerByLink.get(link);
            return answer != null && answer.status() == status;
        }
    }

    final HoldName name;
    private final LogLinks links;
    private final LogCompleter completer;

    /** The changes whose callers wait. Only the first one is sent. */
    private final ArrayDeque<Change> changes = new ArrayDeque<>();

    /** The links with an open request. One request at a time keeps the changes in order on each node. */
    private final BitSet asked = new BitSet();

    private @Nullable Change target;

    RemoteHold(HoldName name, LogLinks links, LogCompleter completer) {
        this.name = name;
        this.links = links;
        this.completer = completer;
    }

    void add(LogCall.HoldChange call) {
        Change last = changes.size() > 1 ? changes.getLast() : null;
        Position from = call.from();
        if (last == null || last.from == null || from == null || from.compareTo(last.from) < 0) {
            last = new Change();
            changes.add(last);
        }
        last.from = from;
        last.calls.add(call);
    }

    /** Sends the requests that are due, and ends the finished calls. Returns whether a connected node needs more. */
    boolean advance(long nowMillis) {
        while (!changes.isEmpty() && finish(changes.getFirst(), nowMillis)) {
            changes.removeFirst();
        }
        Change change = changes.isEmpty() ? target : changes.getFirst();
        if (change == null) {
            return !asked.isEmpty();
        }
        for (int link = 0; link < links.size(); link++) {
            if (isDue(change, link, nowMillis)) {
                send(change, link, nowMillis);
            }
        }
        return !changes.isEmpty()
                || !asked.isEmpty()
                || !links.allServing(link -> change.hasStatus(link, LogStatus.ANSWERED));
    }

    private boolean isDue(Change change, int link, long nowMillis) {
        return links.serves(link)
                && links.hasCapacity(link, RequestKind.LOCATE_OR_HOLD)
                && !asked.get(link)
                && (change.isAccepted || change.from == null || !links.isIncoming(link))
                && !change.hasStatus(link, LogStatus.ANSWERED)
                && (change.isAccepted || !change.hasStatus(link, LogStatus.TRIMMED))
                && nowMillis >= change.retryMillisByLink.getOrDefault(link, Long.MIN_VALUE);
    }

    private void send(Change change, int link, long nowMillis) {
        Page previous = change.answerByLink.get(link);
        Position from = previous != null && previous.status() == LogStatus.TRIMMED ? previous.next() : change.from;
        asked.set(link);
        links.send(
                link,
                id -> new Hold(id, name, from, links.logId()),
                (answer, millis) -> onAnswer(change, link, answer, millis),
                nowMillis);
    }

    private void onAnswer(Change change, int link, @Nullable Page answer, long nowMillis) {
        asked.clear(link);
        if (answer == null) {
            return;
        }
        change.answerByLink.put(link, answer);
        if (!answer.otherMembers().isEmpty()) {
            change.answersWithMembers.put(link, answer);
        }
        if (answer.status() == LogStatus.ANSWERED) {
            change.isAccepted = true;
        } else if (answer.status() != LogStatus.TRIMMED) {
            change.lastRefusal = answer;
            change.retryMillisByLink.put(link, nowMillis + LogLinks.PAUSE_MILLIS);
        }
    }

    /** Ends the calls of the change if its outcome is known, and returns whether it is. */
    private boolean finish(Change change, long nowMillis) {
        boolean isLate = nowMillis >= change.calls.get(0).deadlineMillis();
        if (change.isAccepted) {
            if (!isLate && (links.isStarting() || !links.allServing(link -> isSettled(change, link, nowMillis)))) {
                return false;
            }
            target = change;
            HoldResult result = resultOf(change);
            change.calls.forEach(call -> completer.complete(call.future(), result));
        } else {
            RuntimeException failure = failureOf(change, isLate, nowMillis);
            if (failure == null) {
                return false;
            }
            if (change.from == null) {
                target = change; // a released hold must not return with the next connection
            } else if (target != null) {
                target.answerByLink.clear(); // a node may have applied the change without answering
            }
            change.calls.forEach(call -> completer.fail(call, failure));
        }
        change.calls.clear();
        return true;
    }

    private HoldResult resultOf(Change change) {
        Set<NodeId> confirmed = change.answerByLink.keySet().stream()
                .filter(link -> change.hasStatus(link, LogStatus.ANSWERED))
                .map(links::node)
                .collect(Collectors.toSet());
        return new HoldResult(LogCompleter.membersExcept(confirmed, change.answersWithMembers.values()));
    }

    private boolean isSettled(Change change, int link, long nowMillis) {
        return (change.answerByLink.containsKey(link) && !change.hasStatus(link, LogStatus.TRIMMED))
                || links.isSilent(link, nowMillis);
    }

    private @Nullable RuntimeException failureOf(Change change, boolean isLate, long nowMillis) {
        RuntimeException otherLog = links.otherLogFailure();
        if (otherLog != null) {
            return otherLog;
        }
        Page refusal = links.refusalOfAll();
        if (refusal != null) {
            return completer.failureOf(refusal);
        }
        Map<NodeId, Position> firstByNode = new HashMap<>();
        change.answerByLink.forEach((link, answer) -> {
            if (answer.status() == LogStatus.TRIMMED) {
                firstByNode.put(links.node(link), answer.next());
            }
        });
        if (change.from != null
                && !firstByNode.isEmpty()
                && links.allServing(link -> links.isIncoming(link) || change.hasStatus(link, LogStatus.TRIMMED))
                && (isLate || !links.expectsConnection(nowMillis))) {
            return LogCompleter.trimmed(change.from, firstByNode, change.answersWithMembers.values());
        }
        boolean isInvalid = change.lastRefusal != null && change.lastRefusal.status() == LogStatus.BEYOND_END;
        return isLate || isInvalid ? completer.failureOf(change.lastRefusal) : null;
    }

    /** Forgets the answers of a node that has connected again, because it may have a new data directory. */
    void onOpened(int link) {
        if (target != null && target.from != null) {
            target.answerByLink.remove(link);
        }
        changes.forEach(change -> change.answerByLink.remove(link));
    }

    /** Returns whether there is no hold, and no call or request is open. */
    boolean isReleased() {
        return changes.isEmpty() && asked.isEmpty() && (target == null || target.from == null);
    }

    /** Returns whether no node, connected or not, needs a further request. */
    boolean isObsolete() {
        Change release = target;
        return isReleased()
                && (release == null
                        || IntStream.range(0, links.size())
                                .allMatch(link -> release.hasStatus(link, LogStatus.ANSWERED)));
    }

    void abandon(RuntimeException failure) {
        changes.forEach(change -> change.calls.forEach(call -> completer.fail(call, failure)));
        changes.clear();
    }
}

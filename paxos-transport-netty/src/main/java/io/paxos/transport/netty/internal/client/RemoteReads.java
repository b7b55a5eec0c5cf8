// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.ReadLevel;
import io.paxos.internal.node.client.RetryBudget;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import io.paxos.transport.netty.internal.client.route.FollowedKey;
import io.paxos.transport.netty.internal.wire.ClientMessage.Await;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadRequest;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Sends reads to nodes, and retries them at other nodes. A read has no effect, so it is always safe to repeat.
 *
 * <p>Reads that the leader must confirm go to the leader. Another node would have to ask the leader, which costs the
 * leader as much as answering. Other reads go to the node with the fewest reads in flight. Consecutive reads go to the
 * same node as a group, because a node serves a group almost as fast as one read.
 *
 * <p>If a node answers from an older state than the client has seen, the read is repeated at a stronger level. That
 * attempt prefers the leader, which has the newest state.
 *
 * <p>An attempt that has timed out can still complete its read. Behind a long apply queue, every attempt times out.
 *
 * <p>Not thread-safe. The caller passes the time in milliseconds.
 */
final class RemoteReads {

    /** Sends and completes reads. Only methods of the enclosing class call it. */
    interface Port {
        void send(int node, ReadRequest read);

        void send(int node, Await request);

        void complete(PendingRead read, ReadAnswer answer);

        /** Returns how long a node will hold a read at a time in the future. Returns 0 for any other read. */
        long millisUntil(ReadLevel level);
    }

    /** With this many reads in flight, the leader is no longer preferred. */
    static final int AT_LEADER_MAX = 512;

    /** Maximum number of consecutive reads that go to one node. */
    static final int GROUP_MAX = 64;

    /** The pause after a split has refused a read. Newer routes end it early. */
    private static final int SPLIT_PAUSE_MILLIS = 50;

    private static final int NONE = NodeSelector.NONE;

    private static final class Node {
        private int readsMax;
        private int queryBytesMax;
        private int readsInFlight;
    }

    private final Port port;
    private final RetryBudget budget;
    private final int answerMillis;
    private final int pauseMillis;
    private final List<Node> nodes = new ArrayList<>();

    private final InFlightReads inFlight = new InFlightReads();

    private final ArrayDeque<PendingRead> waiting = new ArrayDeque<>();

    /** The attempts that have timed out, by request id, until their reads end. */
    private final Map<Long, PendingRead> timedOut = new HashMap<>();

    private int leaderIndex = NONE;

    /** The index of the node that receives the current group of reads. */
    private int groupNode;

    /** The longest query that any node accepts, in bytes. It is 0 until the first node has connected. */
    private int longestQuery;

    private boolean allLimitsKnown;

    /** How many more reads of the current {@link #flush} may go to {@link #groupNode}. */
    private int groupLeft;

    /**
     * Creates an instance without nodes.
     *
     * @param answerMillis how long a read first waits for an answer before it goes to another node
     * @param pauseMillis the pause before a refused read is retried
     */
    RemoteReads(Port port, RetryBudget budget, int answerMillis, int pauseMillis) {
        this.port = port;
        this.budget = budget;
        this.answerMillis = answerMillis;
        this.pauseMillis = pauseMillis;
    }

    void addNode() {
        nodes.add(new Node());
        allLimitsKnown = false;
    }

    void offer(PendingRead read) {
        waiting.add(read);
    }

    void opened(int node, int readsMax, int queryBytesMax) {
        nodes.get(node).readsMax = readsMax;
        nodes.get(node).queryBytesMax = queryBytesMax;
        longestQuery = nodes.stream().mapToInt(each -> each.queryBytesMax).max().orElse(0);
        allLimitsKnown = nodes.stream().allMatch(each -> each.queryBytesMax > 0);
    }

    /** Sets the index of the leader, or {@link NodeSelector#NONE}. */
    void leader(int node) {
        leaderIndex = node;
    }

    /** Moves the reads of a disconnected node to other nodes. */
    void closed(int node, long nowMillis) {
        nodes.get(node).readsMax = 0;
        requeue(read -> read.node() == node, nowMillis);
    }

    void answered(ReadAnswer answer, long nowMillis) {
        PendingRead read = inFlight.remove(answer.id());
        if (read == null) {
            onLateAnswer(answer);
            return;
        }
        nodes.get(read.node()).readsInFlight--;
        if (!read.accepts(answer)) {
            read.strengthen();
            waiting.add(read);
            return;
        }
        ReadStatus status = answer.status();
        boolean retryable = status != ReadStatus.ANSWERED && FollowedKey.mayRepeat(read.key(), status);
        if (retryable && nowMillis < read.deadlineMillis()) {
            read.onAttemptFailed(answer, nowMillis + (status.isOfSplit() ? SPLIT_PAUSE_MILLIS : pauseMillis));
            waiting.add(read);
            return;
        }
        read.onAnswerFrom(read.node());
        budget.onAnswer();
        port.complete(read, answer);
    }

    /** Every attempt was sent during the call, so its result is valid, unless the read needs a stronger level. */
    private void onLateAnswer(ReadAnswer answer) {
        PendingRead read = timedOut.remove(answer.id());
        if (read == null || answer.status() != ReadStatus.ANSWERED || !read.acceptsLate(answer)) {
            return;
        }
        if (inFlight.remove(read)) {
            nodes.get(read.node()).readsInFlight--;
        } else if (!waiting.remove(read)) {
            return; // The read has ended, or has followed its key to another group.
        }
        budget.onAnswer();
        port.complete(read, answer);
    }

    /** Sends all reads that the limits allow. */
    void flush(long nowMillis) {
        groupLeft = 0;
        for (int left = waiting.size(); left > 0; left--) {
            PendingRead read = waiting.remove();
            if (allLimitsKnown && isTooLarge(read)) {
                port.complete(read, tooLarge(read));
                continue;
            }
            int node = nowMillis < read.notBeforeMillis() ? NONE : choose(read);
            if (node == NONE || (read.attemptId() != 0 && !budget.take(nowMillis))) {
                waiting.add(read);
                continue;
            }
            nodes.get(node).readsInFlight++;
            long id = inFlight.add(read);
            read.sent(id, node, nowMillis + port.millisUntil(read.level()));
            int timeoutMillis = (int) Math.max(1, Math.min(Integer.MAX_VALUE, read.deadlineMillis() - nowMillis));
            Position transaction = read.transaction();
            if (transaction == null) {
                port.send(node, new ReadRequest(id, read.level(), timeoutMillis, read.query));
            } else {
                port.send(node, new Await(id, transaction, Math.min(timeoutMillis, answerMillis)));
            }
        }
    }

    private boolean isTooLarge(PendingRead read) {
        return longestQuery > 0 && read.query.length > longestQuery;
    }

    private ReadAnswer tooLarge(PendingRead read) {
        String text = "query: " + read.query.length + " bytes are outside the allowed range 0.." + longestQuery;
        return PendingRead.refusal(ReadStatus.TOO_LARGE, text);
    }

    private int choose(PendingRead read) {
        int preferred = read.preferredNode();
        if (preferred != NONE && nodes.get(preferred).readsMax > 0) {
            return availableOrNone(preferred, read);
        }
        if ((needsLeaderConfirmation(read.level()) || read.isStrengthened())
                && leaderIndex != NONE
                && nodes.get(leaderIndex).readsInFlight < AT_LEADER_MAX
                && isCandidate(leaderIndex, read)) {
            return leaderIndex;
        }
        if (groupLeft > 0 && isCandidate(groupNode, read)) {
            groupLeft--;
            return groupNode;
        }
        int best = NONE;
        for (int i = 1; i <= nodes.size(); i++) {
            int node = (groupNode + i) % nodes.size();
            if (isCandidate(node, read)
                    && (best == NONE || nodes.get(node).readsInFlight < nodes.get(best).readsInFlight)) {
                best = node;
            }
        }
        if (best == NONE) {
            return availableOrNone(read.lastFailedNode(), read);
        }
        groupNode = best;
        groupLeft = GROUP_MAX - 1;
        return best;
    }

    private static boolean needsLeaderConfirmation(ReadLevel level) {
        return switch (level.kind()) {
            case LINEARIZABLE, LEASED -> level.ageMillisMax() == 0;
            case AT_LEAST, LOCAL -> false;
        };
    }

    private boolean isCandidate(int node, PendingRead read) {
        return node != read.lastFailedNode() && availableOrNone(node, read) != NONE;
    }

    /** Returns {@code node} if its limits allow this read, otherwise {@link #NONE}. */
    private int availableOrNone(int node, PendingRead read) {
        if (node == NONE) {
            return NONE;
        }
        Node candidate = nodes.get(node);
        return candidate.readsInFlight < candidate.readsMax && read.query.length <= candidate.queryBytesMax
                ? node
                : NONE;
    }

    /** Checks timeouts and deadlines. */
    void tick(long nowMillis) {
        timedOut.values().removeIf(PendingRead::isDone);
        if (!inFlight.isEmpty()) {
            requeue(
                    read -> read.timesOutAtMillis(answerMillis) <= nowMillis || read.deadlineMillis() <= nowMillis,
                    nowMillis);
        }
        Iterator<PendingRead> each = waiting.iterator();
        while (each.hasNext()) {
            PendingRead read = each.next();
            if (read.deadlineMillis() <= nowMillis) {
                each.remove();
                port.complete(read, isTooLarge(read) ? tooLarge(read) : read.lastAnswer());
            }
        }
    }

    /** Queues the matching reads in flight for another attempt. */
    private void requeue(Predicate<PendingRead> filter, long nowMillis) {
        inFlight.removeIf(filter, read -> {
            nodes.get(read.node()).readsInFlight--;
            if (read.timesOutAtMillis(answerMillis) <= nowMillis) {
                read.onTimeout();
                timedOut.put(read.attemptId(), read);
            }
            read.onAttemptFailed(null, nowMillis);
            waiting.add(read);
        });
    }

    /** Removes and returns the reads that follow a key outside the range. */
    List<PendingRead> takeOutside(HashSlotRange owned, long nowMillis) {
        Predicate<PendingRead> hasLeft = read -> FollowedKey.hasLeft(read.key(), owned);
        requeue(hasLeft, nowMillis);
        List<PendingRead> taken = waiting.stream().filter(hasLeft).toList();
        waiting.removeIf(hasLeft);
        return taken;
    }

    /** Completes all reads with this answer. */
    void abandon(ReadAnswer answer) {
        abandon(read -> true, answer);
    }

    /** Completes the matching reads with this answer. */
    void abandon(Predicate<PendingRead> filter, ReadAnswer answer) {
        inFlight.removeIf(filter, read -> {
            nodes.get(read.node()).readsInFlight--;
            port.complete(read, answer);
        });
        for (int left = waiting.size(); left > 0; left--) {
            PendingRead read = waiting.remove();
            if (filter.test(read)) {
                port.complete(read, answer);
            } else {
                waiting.add(read);
            }
        }
    }

    boolean isBusy() {
        return !waiting.isEmpty() || !inFlight.isEmpty();
    }
}

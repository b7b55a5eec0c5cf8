// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Chooses the member that a {@link SnapshotFetch} asks next. A <em>round</em> asks each live member until
 * it has refused, or has timed out twice.
 *
 * <p>A lagging node may know many members that no longer exist. While the source's answer is late, the node probes all
 * members at once. So the dead members together cost one timeout.
 */
final class FetchSources {
    /** Number of probes before a timeout. Several are sent, so that one lost message hides no member. */
    private static final int PROBES_MAX = 3;

    /** Timeouts of one member in a round. With only one, a lost request would discard a partial snapshot. */
    private static final int TIMEOUTS_MAX = 2;

    private final long probeIntervalMillis;
    private final Consumer<NodeId> probe;
    private List<NodeId> members = List.of();
    private NodeId leader = NodeId.NONE;

    /** Members that did not answer in time. They are skipped until they answer a probe. */
    private final Set<NodeId> silent = new TreeSet<>();

    /** Members that lacked the wanted snapshot in this round. */
    private final Set<NodeId> refusing = new TreeSet<>();

    /** The timeouts of each source in this round. A member may answer probes, but be too slow to serve. */
    private final Map<NodeId, Integer> timeouts = new TreeMap<>();

    /** Members that have not answered the current request or probes. */
    private final Set<NodeId> unanswered = new TreeSet<>();

    private boolean isProbing;
    private long probeDueMillis;

    /** @param probe sends a request that every live member answers at once */
    FetchSources(long timeoutMillis, Consumer<NodeId> probe) {
        this.probeIntervalMillis = timeoutMillis / (PROBES_MAX + 1);
        this.probe = probe;
    }

    void setMembers(List<NodeId> others) {
        members = List.copyOf(others);
    }

    int count() {
        return members.size();
    }

    void setLeader(NodeId current) {
        leader = current;
    }

    boolean knowsLeader() {
        return !leader.isNone();
    }

    void onSilent(List<NodeId> nodes) {
        silent.addAll(nodes);
    }

    void onAlive(NodeId member) {
        silent.remove(member);
        unanswered.remove(member);
    }

    void onRefused(NodeId source) {
        refusing.add(source);
    }

    /** Schedules the probes, so that they end before the deadline. */
    void scheduleProbes(NodeId source, long deadlineMillis) {
        unanswered.clear();
        unanswered.add(source);
        isProbing = false;
        probeDueMillis = deadlineMillis - PROBES_MAX * probeIntervalMillis;
    }

    void probeIfDue(NodeId source, long nowMillis) {
        if (nowMillis < probeDueMillis) {
            return;
        }
        if (!isProbing) {
            isProbing = true;
            members.stream().filter(member -> !member.equals(source)).forEach(unanswered::add);
        }
        probeDueMillis = nowMillis + probeIntervalMillis;
        unanswered.forEach(probe);
    }

    /** Records that the wait for the source has timed out. Begins the next round if no member is left to ask. */
    void onTimeout(NodeId source) {
        silent.addAll(unanswered);
        if (silent.containsAll(members)) {
            reset(); // This node is probably cut off, so the silence reveals nothing about the others.
        } else if (!refusing.contains(source)) {
            timeouts.merge(source, 1, Integer::sum);
            if (isRoundOver()) {
                // Ask the refusing members again, because the fetch discards a partial snapshot only after a refusal.
                refusing.clear();
            }
        }
        if (isRoundOver()) {
            beginRound();
        }
    }

    boolean isRoundOver() {
        return members.stream().noneMatch(this::isCandidate);
    }

    private boolean isCandidate(NodeId member) {
        return !silent.contains(member)
                && !refusing.contains(member)
                && timeouts.getOrDefault(member, 0) < TIMEOUTS_MAX;
    }

    void beginRound() {
        refusing.clear();
        timeouts.clear();
    }

    /** Forgets the answers of the members, because they become outdated during a transfer. */
    void reset() {
        silent.clear();
        beginRound();
    }

    /** Returns the first source of a fetch: the member that has reported the trimmed log, unless it leads. */
    NodeId first(NodeId from) {
        return from.isNone() || from.equals(leader) ? after(from) : from;
    }

    /** Returns the next source in cyclic order. The leader is included last, because it may be the only source. */
    NodeId after(NodeId source) {
        List<NodeId> order = new ArrayList<>(members);
        if (order.remove(leader)) {
            order.add(leader);
        }
        Collections.rotate(order, -1 - order.indexOf(source));
        return order.stream().filter(this::isCandidate).findFirst().orElse(order.isEmpty() ? source : order.get(0));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.model.FoundingId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/**
 * Keeps a client with one cluster, and decides when a cluster of another name replaces it, as after a restore.
 *
 * <p>The other cluster must have a leader. The current one must have had no reachable leader for longer than an
 * election or a reconnect takes. A wrong address therefore cannot draw the client away from a working cluster. The
 * client does not return to a cluster that it has left, because old members would serve outdated state.
 *
 * <p>The {@link FoundingId} distinguishes clusters of one name. If two of them have run at the same time, they are
 * <em>rivals</em>, and the same wait applies. Otherwise the cluster was founded again, and the client changes at once.
 *
 * <p>This class only selects the connections. The client makes no calls to a cluster that lacks what it has seen, and
 * leaves that cluster as soon as its own one returns.
 *
 * <p>Not thread-safe.
 */
final class ClusterChoice {

    private static final int FORMER_CLUSTERS_MAX = 16;

    private final Deque<String> formerClusters = new ArrayDeque<>();
    private final Deque<FoundingId> rivals = new ArrayDeque<>();
    private final Set<Integer> linksToFounding = new HashSet<>();
    private final int leaderlessMillisMin;
    private String current = "";
    private FoundingId founding = FoundingId.NONE;
    private boolean hadLeader;
    private long leaderSeenMillis;

    ClusterChoice(int leaderlessMillisMin) {
        this.leaderlessMillisMin = leaderlessMillisMin;
    }

    /** Returns the cluster's name, or the empty string until the first node has answered a handshake. */
    String current() {
        return current;
    }

    /** Records that a node of the current cluster knows a leader. */
    void onLeaderKnown(long nowMillis) {
        hadLeader = true;
        leaderSeenMillis = nowMillis;
    }

    /** Returns whether the client may change to another cluster that has a leader. */
    boolean mayChangeTo(String name, long nowMillis) {
        return !formerClusters.contains(name) && isLeaderless(nowMillis);
    }

    private boolean isLeaderless(long nowMillis) {
        return !hadLeader || nowMillis - leaderSeenMillis >= leaderlessMillisMin;
    }

    boolean hasFounding() {
        return !founding.isNone();
    }

    /** Returns whether a node with the current name and this founding is known to belong to another cluster. */
    boolean isOtherFounding(FoundingId other) {
        return !other.isNone() && !founding.isNone() && !other.equals(founding);
    }

    /**
     * Records a node of another founding, and returns whether the client may change to it.
     *
     * @param canReplace whether the node could replace the current cluster if it had another name
     */
    boolean onOtherFounding(FoundingId other, boolean canReplace, long nowMillis) {
        if (!linksToFounding.isEmpty()) {
            addRival(other);
        }
        return !rivals.contains(other) || (canReplace && isLeaderless(nowMillis));
    }

    private void addRival(FoundingId other) {
        if (!rivals.contains(other)) {
            rivals.add(other);
        }
        if (rivals.size() > FORMER_CLUSTERS_MAX) {
            rivals.remove();
        }
    }

    /** Records that a link leads to the current cluster. The founding is none if the node has not reported one. */
    void onAdmitted(int link, FoundingId reported) {
        if (!reported.isNone()) {
            founding = reported;
            linksToFounding.add(link);
        }
    }

    void onClosed(int link) {
        linksToFounding.remove(link);
    }

    void changeTo(String name) {
        if (name.equals(current)) {
            addRival(founding);
        } else if (hadLeader) {
            formerClusters.add(current);
        }
        if (formerClusters.size() > FORMER_CLUSTERS_MAX) {
            formerClusters.remove();
        }
        current = name;
        founding = FoundingId.NONE;
        linksToFounding.clear();
        hadLeader = false;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Keeps a client with one cluster, and decides when a cluster of another name replaces it, as after a restore.
 *
 * <p>The other cluster must have a leader. The current one must have had no reachable leader for longer than an
 * election or a reconnect takes. A wrong address therefore cannot draw the client away from a working cluster. The
 * client does not return to a cluster that it has left, because old members would serve outdated state. Not
 * thread-safe.
 */
final class ClusterChoice {

    static final int LEADERLESS_MILLIS_MIN = 10_000;

    private static final int FORMER_CLUSTERS_MAX = 16;

    private final Deque<String> formerClusters = new ArrayDeque<>();
    private String current = "";
    private boolean hadLeader;
    private long leaderSeenMillis;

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
        return !formerClusters.contains(name) && (!hadLeader || nowMillis - leaderSeenMillis >= LEADERLESS_MILLIS_MIN);
    }

    void changeTo(String name) {
        if (hadLeader) {
            formerClusters.add(current);
        }
        if (formerClusters.size() > FORMER_CLUSTERS_MAX) {
            formerClusters.remove();
        }
        current = name;
        hadLeader = false;
    }
}

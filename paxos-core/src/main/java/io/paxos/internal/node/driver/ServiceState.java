// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

/**
 * Whether a node can serve commands, and otherwise why not. This is the only definition. Readiness, the probes,
 * {@code isLeader} and the sums over a host all derive from it.
 *
 * <p>If several states hold, the first one in this order counts. Decide by a {@code switch} without {@code default}, so
 * that a new state does not compile until each decision covers it.
 */
public enum ServiceState {
    /** The node was closed, or has failed. */
    STOPPED,
    /** The core or the state machine hangs. Only the runtime can see that. */
    STALLED,
    /** The state machine waits at a failed command, or rebuilds its state after one. */
    COMMAND_FAILED,
    REMOVED,
    /** A comparison has contradicted the state. The node votes, but answers nothing from that state. */
    WITHHELD,
    /** The node has met another cluster with the same name. */
    RIVAL_CLUSTER,
    /** The journal has no space, so the node stores no votes and no values. */
    DISK_FULL,
    /** The node needs a snapshot, because the slots that it lacks are trimmed. */
    FETCHING_STATE,
    /** The node knows no leader. This includes the time before it has joined a cluster. */
    NO_LEADER,
    /** The node applies the log for the first time since its start. */
    LOADING,
    /** A size limit of another member keeps a command out of the log, and all later ones wait behind it. */
    WRITES_BLOCKED,
    /** The node has lacked chosen slots, or has not applied them, for a long time. */
    BEHIND,
    /** The node applies the slots that it has just missed, or opens its session. */
    CATCHING_UP,
    /** The application's callbacks block, so the node refuses new commands. Only the runtime can see that. */
    CALLBACKS_BLOCKED,
    SERVING;

    /** Returns whether a command that is submitted now is likely to succeed. */
    public boolean isReady() {
        return switch (this) {
            case SERVING -> true;
            case STOPPED, STALLED, COMMAND_FAILED, REMOVED, WITHHELD, RIVAL_CLUSTER, DISK_FULL -> false;
            case FETCHING_STATE, NO_LEADER, LOADING, WRITES_BLOCKED, BEHIND, CATCHING_UP, CALLBACKS_BLOCKED -> false;
        };
    }

    /** Returns whether an elected node acts as the leader for its application. A slow one still completes commands. */
    public boolean actsAsLeader() {
        return switch (this) {
            case SERVING, CALLBACKS_BLOCKED, CATCHING_UP, BEHIND -> true;
            case STOPPED, STALLED, COMMAND_FAILED, REMOVED, WITHHELD, RIVAL_CLUSTER, DISK_FULL -> false;
            case FETCHING_STATE, NO_LEADER, LOADING, WRITES_BLOCKED -> false;
        };
    }

    /**
     * Returns whether this replica could not replace another one that stops. Each election and each start passes
     * through the other states, so a host with many groups is seldom without them.
     */
    public boolean isImpaired() {
        return switch (this) {
            case STOPPED, STALLED, COMMAND_FAILED, WITHHELD, RIVAL_CLUSTER, DISK_FULL, FETCHING_STATE, BEHIND -> true;
            // A blocked node still votes, and the restart of the other member is the remedy.
            case REMOVED, NO_LEADER, LOADING, WRITES_BLOCKED, CATCHING_UP, CALLBACKS_BLOCKED, SERVING -> false;
        };
    }
}

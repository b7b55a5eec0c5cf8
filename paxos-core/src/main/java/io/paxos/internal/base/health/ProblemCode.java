// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.health;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The causes that the health of a node or host reports. Alerts depend on their labels, so a released code keeps its
 * name and meaning. Add a code only if the operator must act differently, and give it a heading in the manual.
 */
public enum ProblemCode {
    /** The node or host was closed, or has failed. */
    STOPPED,
    /** The node was removed from the cluster, or the host is drained. */
    REMOVED,
    /** The cluster is not founded yet, or has not accepted this node. */
    NOT_JOINED,
    NO_LEADER,
    /** No replica of a host serves commands. Further reasons give the cause. */
    NOT_SERVING,
    /** The state is behind the cluster's: it is loaded, fetched or replayed. */
    CATCHING_UP,
    /** The core, the apply thread or the callbacks make no progress. */
    STALLED,
    /** A state machine waits at a command that has failed. */
    COMMAND_FAILED,
    /** A comparison has contradicted the state, so a node or a replica answers nothing from it. */
    STATE_WITHHELD,
    /** A host cannot run one of its replicas. */
    REPLICA_FAILED,
    /** The state differs from that of other members. */
    DIVERGED,
    LOG_DAMAGED,
    /** The disk is slow or full. */
    DISK,
    /** Another voter or host has no connection. */
    UNREACHABLE,
    /** This node or another voter runs on a new directory. */
    VOTE_LOST,
    SLOW_LINK,
    /** The transport reports a problem, for example with a certificate. */
    TRANSPORT,
    /** A setting is wrong, or differs from that of another member. */
    CONFIGURATION,
    /** The clocks of the members disagree, or commit time does not work. */
    CLOCK,
    /** A witness cannot trim its log, or is the only other holder of some entries. */
    WITNESS,
    /** The tables have nearly used their quota, or exceed what this node offers. */
    QUOTA,
    /** A {@link MonitoredTask} fails or hangs. */
    TASK,
    /** Messages or transactions between groups make no progress. */
    EXCHANGE,
    /** A change of members, a move, a split or a restore is not complete. */
    CHANGE_PENDING,
    /** A notice: all members run a release that is not confirmed yet. */
    CONFIRMATION_DUE,
    /** A notice: the encoded states differ, although the states may be equal. */
    BYTES_DIFFER,
    /** A notice: a setting lets other machines use a port without a credential, or without encryption. */
    OPEN_PORT,
    /** A reason from the application. */
    OTHER;

    /** Returns the code as {@code /status}, the metrics and the manual show it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public Problem problem(String text) {
        return new Problem(this, text);
    }

    public List<Problem> problems(Collection<String> texts) {
        return texts.stream().map(this::problem).toList();
    }
}

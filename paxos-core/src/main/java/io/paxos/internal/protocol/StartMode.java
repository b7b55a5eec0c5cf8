// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

/** How a node with a new data directory becomes part of a cluster. */
public enum StartMode {
    /** The node founds a cluster with the configured members. */
    FOUND,
    /** The node waits until an operator adds it. The configured members only name the nodes to ask. */
    JOIN,
    /**
     * The node joins as soon as a configured member reports a cluster, and its leader admits the node. If all
     * configured members are empty, they found one.
     */
    AUTO_JOIN,
    /** Like {@link #AUTO_JOIN}, but the node never founds a cluster. */
    AUTO_JOIN_ONLY;

    public static StartMode of(boolean join, boolean autoJoin) {
        if (autoJoin) {
            return join ? AUTO_JOIN_ONLY : AUTO_JOIN;
        }
        return join ? JOIN : FOUND;
    }

    /** Whether the node may take part in a founding. */
    public boolean mayFound() {
        return this == FOUND || this == AUTO_JOIN;
    }

    /** Whether the node may enter a running cluster whose founding differs from its configuration. */
    public boolean mayJoin() {
        return this != FOUND;
    }

    /** Whether the configured voters are a declaration, which the leader follows without an operator. */
    public boolean isAutomatic() {
        return this == AUTO_JOIN || this == AUTO_JOIN_ONLY;
    }
}

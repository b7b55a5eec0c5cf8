// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.NodeId;

/**
 * What operators have decided about a host.
 *
 * @param zone the failure domain, or the empty string
 * @param address where other hosts reach it; empty if their transports know it
 * @param isWitness whether its replicas vote and store the log, but no state
 */
public record PlannedHost(NodeId node, String zone, String address, Goal goal, boolean isWitness) {
    /** Maximum length of a zone or of a service's name. */
    public static final int NAME_LENGTH_MAX = 64;

    /** Maximum length of an address. */
    static final int ADDRESS_LENGTH_MAX = 300;

    /** What becomes of the host. The order is part of the format. */
    public enum Goal {
        /** The host holds replicas. */
        SERVE,
        /** Its replicas move away, and it then leaves the cluster. */
        DRAIN,
        /** Like {@code DRAIN}, but the host never starts again. So a restore does not wait for it. */
        ABANDON
    }

    public PlannedHost {
        checkArgument(!node.isNone(), "host: a node id is required");
        requireWord("zone", zone, NAME_LENGTH_MAX);
        requireWord("address", address, ADDRESS_LENGTH_MAX);
    }

    /** Creates a host with full replicas. */
    public PlannedHost(NodeId node, String zone, String address, Goal goal) {
        this(node, zone, address, goal, false);
    }

    /** Throws unless the text is short, and consists of printable ASCII characters other than the space. */
    static void requireWord(String field, String text, int lengthMax) {
        if (text.length() > lengthMax || !text.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new IllegalArgumentException(
                    field + ": use at most " + lengthMax + " printable ASCII characters, without spaces");
        }
    }

    public boolean isServing() {
        return goal == Goal.SERVE;
    }

    PlannedHost with(Goal next) {
        return new PlannedHost(node, zone, address, next, isWitness);
    }

    PlannedHost withRole(boolean witnesses) {
        return new PlannedHost(node, zone, address, goal, witnesses);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.time;

/**
 * One node's use of the {@link CommitClock} of its process.
 *
 * @param comparesClocks whether the node runs the {@link ClockComparison}. One node of each process does
 * @param hasCommitTime whether the node's log gets commit times. The placement's log needs none
 */
public record NodeTime(CommitClock clock, boolean comparesClocks, boolean hasCommitTime) {

    /** Returns the time of a node without a clock. */
    public static NodeTime off() {
        return new NodeTime(CommitClock.off(), false, true);
    }

    public static NodeTime alone(CommitClock clock) {
        return new NodeTime(clock, true, true);
    }

    public static NodeTime ofPlacement(CommitClock clock) {
        return new NodeTime(clock, true, false);
    }

    public static NodeTime ofReplica(CommitClock clock) {
        return new NodeTime(clock, false, true);
    }
}

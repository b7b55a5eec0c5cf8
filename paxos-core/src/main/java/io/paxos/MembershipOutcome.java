// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/** The outcome of {@link PaxosNode#changeMembership}. A change takes effect at most once. */
public sealed interface MembershipOutcome {

    /**
     * The change is in force and complete. Removed members may be stopped, and their directories deleted.
     *
     * @param version the version of the membership that the change created
     * @param slot the slot in which the change was chosen
     */
    record Done(long version, long slot) implements MembershipOutcome {}

    /**
     * The change will never take effect. Nodes that it has added as learners remain learners.
     *
     * @param reason the kind of refusal
     * @param detail a human-readable explanation
     */
    record Refused(Reason reason, String detail) implements MembershipOutcome {}

    /**
     * The timeout expired or the node stopped. The change may still take effect, or may already have.
     *
     * @param change the requested change. Submit it again through any member, to continue it and to learn its outcome
     * @param reason the last known obstacle
     * @param detail a human-readable description of the obstacle or the progress
     */
    record Unknown(MembershipChange change, Reason reason, String detail) implements MembershipOutcome {}

    /** Why a change is refused, or why its outcome is still unknown. */
    enum Reason {
        /** Another change took effect first, so {@link MembershipChange#baseVersion()} is no longer current. */
        STALE_VERSION,
        /** This change or an earlier one is not complete. */
        CHANGE_IN_PROGRESS,
        /** A new voter does not answer. */
        UNREACHABLE,
        /** A new voter, a voter that the new quorum needs, or the node that was asked lacks part of the log. */
        NOT_CAUGHT_UP,
        /** The reachable voters of the new membership form no quorum. */
        NO_QUORUM,
        /** A new voter runs on a directory that an earlier change removed. */
        ALREADY_REMOVED,
        /** The edits cannot be applied to the membership that they are based on, or an address is malformed. */
        INVALID,
        /** A future voter has an older release of the state machine than the cluster has agreed on. */
        UPGRADE_REQUIRED,
        /** No leader has answered. */
        NO_LEADER,
        /** The node that was asked has stopped. */
        CLOSED
    }
}

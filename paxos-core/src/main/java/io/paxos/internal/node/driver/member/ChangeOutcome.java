// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.model.Membership;

/** The outcome of a change that is requested as {@link MembershipEdits}. */
public sealed interface ChangeOutcome {
    /**
     * The change took effect and is complete. Removed members may be stopped.
     *
     * @param membership the membership that the change created
     * @param slot the slot in which it was chosen
     */
    record Done(Membership membership, long slot) implements ChangeOutcome {}

    /**
     * The change will never take effect. Nodes that it has added as learners remain learners.
     *
     * @param detail a human-readable explanation
     */
    record Refused(Reason reason, String detail) implements ChangeOutcome {}

    /**
     * The change may take effect or not. The caller can repeat the same request through any member.
     *
     * @param detail a human-readable description of the progress or the obstacle
     */
    record Open(Reason reason, String detail) implements ChangeOutcome {}

    /** Why a change is refused or still open. */
    enum Reason {
        /**
         * Another change has replaced {@link MembershipEdits#baseVersion}. With {@link Open}, that version is too old
         * for the node to know whether this change took effect.
         */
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
        /** The edits cannot be applied to the base version. */
        INVALID,
        /** A future voter has an older release of the state machine than the cluster has agreed on. */
        UPGRADE_REQUIRED,
        /** No leader has answered. */
        NO_LEADER
    }
}

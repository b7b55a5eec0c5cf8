// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

/** Why a frame was dropped before it reached the core. The protocol retransmits the messages that it needs. */
public enum DropReason {
    /**
     * The sender and this node have not adopted the same {@link io.paxos.internal.model.Founding}, which identifies a
     * cluster.
     */
    OTHER_FOUNDING,
    /** The frame belongs to another consensus group. A node hosts only group 0. */
    OTHER_GROUP,
    /** The frame comes from an earlier process of a sender that has since restarted. */
    OLDER_BOOT,
    /** The sender uses this node's id. */
    OWN_NAME,
    /** The core's inbox was full. */
    INBOX_FULL,
    /** The frame carries values, and the journal's backlog is too large. */
    JOURNAL_BEHIND,
    /**
     * The journal has no space, so frames that need a write are dropped. If a write has waited too long for space, all
     * frames are dropped.
     */
    JOURNAL_FULL,
    /** The frame requests chosen values or a snapshot piece, and too many reads are in progress. */
    READS_BUSY
}

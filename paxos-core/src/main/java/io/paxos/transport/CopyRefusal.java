// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import io.paxos.model.NodeId;

/**
 * Reports that a peer has seen another process of this member, so the directory was copied or restored. Each process
 * lacks the other's promises. The refused process must therefore stop.
 *
 * @param by the peer that refuses
 * @param why the peer's evidence
 * @param detail the peer's one-line description of the two processes
 */
public record CopyRefusal(NodeId by, Why why, String detail) {

    /** The peer's evidence of the other process. */
    public enum Why {
        /** The other process had a higher boot number. */
        NEWER_BOOT,
        /** The other process connected first with the same boot number. It may have ended since. */
        SAME_BOOT
    }

    /** Returns the cause and the remedy, for operators. */
    public String reason() {
        String what = why == Why.NEWER_BOOT
                ? "this process runs on an older copy of its directory"
                : "two processes run on copies of one directory, and the other one was there first";
        return what + ". " + by + " refuses this one: " + detail
                + ". Keep the other process; delete this directory, or format it anew and start it with rejoin, so that it"
                + " follows without a vote";
    }
}

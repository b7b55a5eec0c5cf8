// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import io.paxos.internal.base.CopyAdvice;
import io.paxos.model.NodeId;

/**
 * Reports that a peer has seen another process of this member, so the data directory was copied or restored. Neither
 * process knows the other's promises and votes, and could contradict them. The refused process must therefore stop.
 *
 * @param by the peer that refuses
 * @param why the peer's evidence
 * @param detail the peer's one-line description of the two processes
 */
public record CopyRefusal(NodeId by, Why why, String detail) {

    /** The peer's evidence of the other process. */
    public enum Why {
        /** The other process had a higher boot number, which counts the starts on a directory. */
        NEWER_BOOT,
        /** The other process connected first with the same boot number. It may have ended since. */
        SAME_BOOT,
        /** The peer has stored that the member voted at a time of which this directory knows nothing. */
        LATER_AGE
    }

    /** Returns the cause and the remedy, for operators. */
    public String reason() {
        String what = why != Why.SAME_BOOT
                ? "this process runs on an older copy of its directory"
                : "this process runs on a copy of its directory: another process has used the same boot number";
        return what + ". " + by + " refuses this one: " + detail
                + ". Do not start this directory again. If the other process or its directory exists, use that one."
                + " If a majority of the voters has gone back, restore the cluster from the newest directory."
                + " In all other cases: " + CopyAdvice.REPLACE_DIRECTORY;
    }
}

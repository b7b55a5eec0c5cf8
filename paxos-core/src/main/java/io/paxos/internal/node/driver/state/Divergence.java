// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.model.MemberId;

/**
 * A difference between this member and another one.
 *
 * @param subject what differs
 * @param slot the slot of the comparison; the difference arose at or before it
 * @param ownHash this member's hash
 * @param member the other member
 * @param otherHash the other member's hash
 */
public record Divergence(Subject subject, long slot, long ownHash, MemberId member, long otherHash) {

    /** The values that members compare, the most serious first. */
    public enum Subject {
        /** The chosen values, and the session table's decision to apply or skip each command. */
        LOG("log hash"),
        /** The state machine's digest. */
        DIGEST("digest"),
        /** The state machine's results. */
        RESULTS("result hash");

        private final String label;

        Subject(String label) {
            this.label = label;
        }
    }

    /**
     * Returns the error message for a member that stops because a majority disagrees with its hash.
     *
     * @param voters the number of voters that reported the hash {@link #otherHash}
     */
    String reasonToStop(int voters, String remedy) {
        return "this member's state differs from the majority's: " + subject.label + " " + Long.toHexString(ownHash)
                + " at slot " + slot + " here, " + Long.toHexString(otherHash) + " on " + voters + " members. "
                + causes() + ". " + remedy + ". See docs/one-log/operations.md";
    }

    private String causes() {
        return subject == Subject.LOG
                ? "The members applied different logs, so acknowledged commands may be lost."
                        + " Probably a member's directory was restored from a copy"
                : "Possible causes: an upgrade of the state machine that did not raise release(),"
                        + " a state machine that is not deterministic, or damaged memory";
    }

    @Override
    public String toString() {
        return "the state at slot " + slot + " differs: " + subject.label + " " + Long.toHexString(ownHash) + " here, "
                + Long.toHexString(otherHash) + " on " + member.node() + ". " + causes()
                + ". This node continues, and its answers may be wrong. See docs/one-log/operations.md";
    }
}

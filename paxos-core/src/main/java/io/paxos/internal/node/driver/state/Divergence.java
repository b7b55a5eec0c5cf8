// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.node.apply.StateDigest;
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

    /** The repair of a state. With the same release, the faulty members would outvote a corrected one. */
    static final String REPAIR = "If a setting differs, correct it, and restart that node. Otherwise correct the code,"
            + " raise its release(), and restart all nodes, a stopped one first. Then replace the state of each node"
            + " that does not serve: docs/one-log/operations.md#repair-the-nodes";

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
     * @param remedy see {@link DivergenceRules#remedy}
     */
    String reasonToStop(int voters, String remedy) {
        return "this member's state differs from the majority's: " + subject.label + " " + Long.toHexString(ownHash)
                + " at slot " + slot + " here, " + Long.toHexString(otherHash) + " on " + voters + " members. "
                + causes() + ". " + remedy + repair();
    }

    private String causes() {
        if (subject == Subject.LOG) {
            return "The members applied different logs, so acknowledged commands may be lost."
                    + " Probably a member's directory was restored from a copy";
        }
        long firstSlot = slot - (slot - 1) % StateDigest.EVERY_SLOTS;
        String commands = subject == Subject.RESULTS
                ? "A command in slots " + firstSlot + " to " + slot + " had another result or other events. "
                : "";
        return commands + "Possible causes: an upgrade of the state machine that did not raise release(),"
                + " a new field from a client that declares no releases, a state machine that is not deterministic or"
                + " has other settings, or damaged memory";
    }

    private String repair() {
        return subject == Subject.LOG ? "See docs/one-log/operations.md#an-old-copy-of-a-directory" : REPAIR;
    }

    @Override
    public String toString() {
        return "the state at slot " + slot + " differs: " + subject.label + " " + Long.toHexString(ownHash) + " here, "
                + Long.toHexString(otherHash) + " on " + member.node() + ". " + causes()
                + ". Answers may be wrong, and a node that a majority contradicts may stop. " + repair();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.ComparisonAnswer;
import io.paxos.model.NodeId;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A difference that a {@link StateComparison} has found. The {@link ComparisonRule} decides on its effect.
 *
 * @param slot the slot of the comparison; the difference arose at or before it
 * @param member the other member
 * @param isSaved whether both members have been ordered to write their states of one slot to files
 */
public record StateDifference(Subject subject, long slot, NodeId member, boolean isSaved) {

    /** The name of the file with a member's encoded state, without the slot. */
    public static final String FILE_PREFIX = "compared-state-";

    /** What differs, the most telling first. */
    @SuppressWarnings("ImmutableEnumChecker") // Its functions hold no state.
    public enum Subject {
        DIGEST(ComparisonAnswer::digest, "its digest differs from that of "),
        BYTES(ComparisonAnswer::unordered, "its encoded state differs from that of "),
        RESULTS(ComparisonAnswer::results, "its recent results differ from those of "),
        ORDER(ComparisonAnswer::encoded, "its encoded state differs in the order of its bytes from that of ");

        private final Function<ComparisonAnswer, OptionalLong> hash;
        private final String text;

        Subject(Function<ComparisonAnswer, OptionalLong> hash, String text) {
            this.hash = hash;
            this.text = text;
        }

        OptionalLong hashOf(ComparisonAnswer answer) {
            return hash.apply(answer);
        }

        boolean differs(ComparisonAnswer own, ComparisonAnswer other) {
            return isInBoth(own, other) && !hash.apply(own).equals(hash.apply(other));
        }

        boolean isInBoth(ComparisonAnswer own, ComparisonAnswer other) {
            return hash.apply(own).isPresent() && hash.apply(other).isPresent();
        }

        /** Returns the first subject in which two answers of one slot and one release differ, or null. */
        static @Nullable Subject firstDifferenceOf(ComparisonAnswer own, ComparisonAnswer other) {
            for (Subject subject : values()) {
                if (subject.differs(own, other)) {
                    return subject;
                }
            }
            return null;
        }
    }

    /** Whether only the bytes of the encoded states are known to differ. */
    public boolean isOfEncoding() {
        return subject == Subject.BYTES || subject == Subject.ORDER;
    }

    @Override
    public String toString() {
        String meaning = isOfEncoding()
                ? "Equal states can have different bytes, for example with an unsorted set or map. To compare the"
                        + " states, run diff on the files " + FILE_PREFIX + "SLOT, which the members write into their"
                        + " directories. If the states differ, answers may be wrong. "
                : "Answers may be wrong. To compare the states, send the same query to both members. ";
        return "this member may have diverged: at slot " + slot + ", " + subject.text + member + ". " + meaning
                + Divergence.REPAIR;
    }
}

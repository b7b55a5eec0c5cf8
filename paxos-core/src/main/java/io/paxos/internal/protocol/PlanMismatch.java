// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.model.NodeId;
import java.util.List;

/** Messages for a node whose configuration differs from its cluster's initial membership. */
public final class PlanMismatch {

    public static final String JOIN_ADVICE = "To add a node to a running cluster, start it with join(true) or --join";

    private PlanMismatch() {}

    /** Returns the advice for an empty node that waits for the other configured members. */
    public static String adviceWhileFounding(StartMode mode) {
        return mode.isAutomatic()
                ? "A new cluster needs all listed members. To join an existing one, its voters must list this node"
                : JOIN_ADVICE;
    }

    /** Returns the text for an empty node whose cluster is not created, for the given reason. */
    public static String awaitsCreation(String obstacle, List<NodeId> awaited, StartMode mode) {
        return "belongs to no cluster yet. " + obstacle
                + (awaited.isEmpty() ? "" : ". The creation needs " + awaited + ". " + adviceWhileFounding(mode));
    }

    /** Returns the text for an empty node with automatic joins, which no cluster has accepted yet. */
    public static String awaitsAdmission(NodeId self) {
        return "waits for its admission: every voter must list " + self + ", and all listed nodes must run."
                + " The health of a voter shows any obstacle";
    }

    /** Returns the text for an existing member, which ignores its configuration and uses the stored membership. */
    public static String ofMember(FoundingPlan configured, Membership actual) {
        return "the configured membership has no effect: this node is configured with " + configured.describe()
                + ", but the cluster was founded with "
                + FoundingPlan.of(actual).describe()
                + ". These settings count only at the first start. Use a membership change to alter the members";
    }

    /**
     * Returns the text for a node with a new data directory, which cannot join with its configuration.
     *
     * @param command the operator command that the advice names
     */
    public static String ofNewNode(NodeId self, NodeId reporter, Membership actual, String command) {
        FoundingPlan actualPlan = FoundingPlan.of(actual);
        String report = reporter + " reports that the cluster was founded with another plan: " + actualPlan.describe();
        if (actualPlan.voters().contains(self)) {
            // With the plan of a cluster that it founded alone, the node would have no member to ask.
            String remedy = actualPlan.voters().size() == 1
                    ? "Keep the other members among the voters"
                    : "Configure these values";
            return "this directory is not the one that " + self + " founded the cluster with, and " + report + ". "
                    + remedy + ", start with join, and run `" + command + " replace`";
        }
        if (actualPlan.isLearner(self)) {
            return report + ". Configure these values";
        }
        return "this node is not a founding member: " + report + ". Start it with an empty directory, and"
                + " join(true) or --join. Then run `" + command + " add`, or `" + command
                + " replace` if it is a voter that lost its directory";
    }
}

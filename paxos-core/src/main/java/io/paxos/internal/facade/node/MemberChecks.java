// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static io.paxos.internal.protocol.PlanMismatch.JOIN_ADVICE;

import io.paxos.MembershipStatus;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.protocol.PlanMismatch;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares the configured members with the stored membership and with the transport. Thread-safe. */
public record MemberChecks(NodeId self, FoundingPlan plan, Transport transport) {

    static MemberChecks of(CheckedConfiguration configuration) {
        return new MemberChecks(configuration.node(), configuration.settings().plan(), configuration.transport());
    }

    /**
     * Returns a sentence for each mistake in the configuration. None of them prevents a start, because the cluster may
     * need this node for its quorum.
     *
     * @param stored the membership in the directory, or null if the cluster's first start has not stored one yet
     */
    public List<String> mistakes(@Nullable Membership stored) {
        if (stored != null && stored.version() > 1) {
            return List.of(); // After a change, the log provides the members and their addresses.
        }
        List<String> mistakes = new ArrayList<>();
        if (stored != null && !plan.matches(stored)) {
            mistakes.add(PlanMismatch.ofMember(plan, stored));
        }
        List<NodeId> missing = nodesWithoutAddress(stored == null ? plan : FoundingPlan.of(stored));
        if (!missing.isEmpty()) {
            mistakes.add(
                    "the transport has no address for " + missing + ". Add each member as a peer of the transport");
        }
        return Collections.unmodifiableList(mistakes);
    }

    private List<NodeId> nodesWithoutAddress(FoundingPlan effectivePlan) {
        Optional<Set<NodeId>> nodesWithAddress =
                TransportExtensions.of(transport).addressedNodes();
        if (nodesWithAddress.isEmpty()) {
            return List.of();
        }
        List<NodeId> needed = new ArrayList<>(effectivePlan.voters());
        if (!effectivePlan.isLearner(self)) { // a learner needs no address of another learner
            needed.addAll(effectivePlan.learners());
        }
        needed.remove(self);
        needed.removeAll(nodesWithAddress.get());
        return Collections.unmodifiableList(needed);
    }

    /**
     * Returns one sentence for each cause that keeps the transport from reaching other voters.
     *
     * @param namesSilent false to omit the voters that fail for no known cause
     */
    List<String> unreachableVoters(Membership membership, boolean namesSilent) {
        List<NodeId> silent = new ArrayList<>();
        List<NodeId> failingTls = new ArrayList<>();
        for (MemberId voter : membership.voters()) {
            if (!voter.node().equals(self) && !transport.isReachable(voter.node())) {
                (TransportExtensions.of(transport).failsTlsWith(voter.node()) ? failingTls : silent).add(voter.node());
            }
        }
        List<String> sentences = new ArrayList<>();
        if (!failingTls.isEmpty()) {
            sentences.add("voters " + failingTls + " cannot be reached, because TLS fails");
        }
        if (namesSilent && !silent.isEmpty()) {
            sentences.add("voters " + silent + " cannot be reached: start them, or check the network");
        }
        return sentences;
    }

    /** On a voter, returns a sentence that names the learners that the transport cannot reach, if there are any. */
    List<String> unreachableLearners(MembershipStatus membership) {
        List<NodeId> silent = membership.learners().stream()
                .filter(learner -> !transport.isReachable(learner))
                .toList();
        return silent.isEmpty() || !membership.voters().contains(self)
                ? List.of()
                : List.of("learners " + silent + " cannot be reached: start them, or run `member remove` for each that"
                        + " no longer exists");
    }

    /** Returns why the node cannot start on a directory that belongs to no cluster yet, or null if it can. */
    public @Nullable String firstStartObstacle(StartMode mode) {
        boolean join = !mode.mayFound();
        if (mode == StartMode.AUTO_JOIN && !plan.voters().contains(self) && !plan.isLearner(self)) {
            return "node: " + self + " is not one of the voters " + plan.voters() + ". To add it, list it with its"
                    + " address on all members";
        }
        if (self.isNone() || !(join || plan.voters().contains(self) || plan.isLearner(self))) {
            return "node: " + self + " is not one of the founding voters " + plan.voters()
                    + (plan.learners().isEmpty() ? "" : ", nor of the founding learners " + plan.learners()) + ". "
                    + JOIN_ADVICE;
        }
        if (join && plan.voters().equals(List.of(self))) {
            return "join: true, but " + self
                    + " is the only voter, so no other member can provide the log. If the cluster has more members by"
                    + " now, list those as the voters instead";
        }
        return null;
    }
}

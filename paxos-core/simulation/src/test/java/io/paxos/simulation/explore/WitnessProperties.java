// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.model.MemberId;
import io.paxos.simulation.explore.ReplicaFact.Learnt;
import io.paxos.simulation.explore.ReplicaProperties.Named;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules of a cluster with a witness. {@link ChangeProperties} has the rule for the completion of a change. */
final class WitnessProperties {
    private final List<MemberId> members;

    private WitnessProperties(List<MemberId> members) {
        this.members = members;
    }

    static List<Property<ReplicaNode, ReplicaFact>> all(List<MemberId> members) {
        WitnessProperties rules = new WitnessProperties(members);
        return List.of(
                new Named("a witness never leads", (nodes, facts) -> rules.candidacy(nodes)),
                new Named("the loss of one member loses no slot", rules::fatalLoss));
    }

    private @Nullable String candidacy(List<ReplicaNode> nodes) {
        for (int member = 0; member < nodes.size(); member++) {
            if (members.get(member).isWitness() && !nodes.get(member).stands.isNone()) {
                return "the witness has started the ballot " + nodes.get(member).stands;
            }
        }
        return null;
    }

    /**
     * Supposes that each member in turn is lost permanently, and that the others keep only what they have forced. The
     * members that a complete change has removed are lost too.
     */
    private @Nullable String fatalLoss(List<ReplicaNode> nodes, Collection<ReplicaFact> facts) {
        MembershipHistory latest = nodes.get(0).memberships;
        for (ReplicaNode node : nodes) {
            latest = node.memberships.lastChangeSlot() > latest.lastChangeSlot() ? node.memberships : latest;
        }
        for (int lost = 0; lost < nodes.size(); lost++) {
            List<ReplicaDisk> survivors = new ArrayList<>();
            long stateSlot = -1;
            for (int member = 0; member < nodes.size(); member++) {
                if (member != lost && latest.hasVoter(members.get(member))) {
                    ReplicaDisk disk = nodes.get(member).forced;
                    survivors.add(disk);
                    stateSlot = members.get(member).isWitness() ? stateSlot : Math.max(stateSlot, disk.floor());
                }
            }
            String missing = stateSlot < 0 ? "a state" : missingSlot(stateSlot, survivors, facts);
            if (missing != null) {
                return "without " + members.get(lost).node() + ", no voter has " + missing;
            }
        }
        return null;
    }

    /** A chosen slot that no member has learned needs no check, because its votes cannot have been deleted. */
    private static @Nullable String missingSlot(
            long stateSlot, List<ReplicaDisk> disks, Collection<ReplicaFact> facts) {
        for (ReplicaFact fact : facts) {
            if (fact instanceof Learnt chosen && chosen.slot() > stateSlot && !isStored(chosen, disks)) {
                return "slot " + chosen.slot();
            }
        }
        return null;
    }

    private static boolean isStored(Learnt chosen, List<ReplicaDisk> disks) {
        for (ReplicaDisk disk : disks) {
            Proposal stored = disk.known(chosen.slot());
            if (chosen.slot() > disk.floor() && stored != null && stored.value().equals(chosen.value())) {
                return true;
            }
        }
        return false;
    }
}

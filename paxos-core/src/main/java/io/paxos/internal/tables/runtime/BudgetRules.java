// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.MemberStatus;
import io.paxos.MembershipStatus;
import io.paxos.internal.tables.state.MemberBudgets;
import io.paxos.internal.tables.state.TableUsage;
import java.util.List;

/**
 * Decides whose budgets limit the tables. These rules only choose what a node sends. Each replica takes the smallest
 * budget in the log, so all decide alike even if their views of the members differ.
 */
record BudgetRules(MembershipStatus membership, TableUsage usage) {

    /**
     * Returns whether this node's budget must limit the others. That of a node without a vote never does. That of a
     * voter which the rows already exceed does only if the cluster needs the voter. Otherwise three voters that restart
     * with small heaps would have no quota, and would grow until all of them stop.
     */
    boolean limitsOthers(int self, long budgetBytes) {
        List<MemberStatus> voters = membership.members().stream()
                .filter(member -> member.role() == MemberStatus.Role.VOTER)
                .toList();
        boolean votes = voters.stream().anyMatch(voter -> voter.node().number() == self && !voter.hasLostVote());
        long holders = voters.stream()
                .filter(voter -> voter.node().number() != self && holdsRows(voter))
                .count();
        return votes && (usage.bytes() <= budgetBytes || 2 * holders <= voters.size());
    }

    private boolean holdsRows(MemberStatus voter) {
        long bytes = usage.budgets().bytesByNode().getOrDefault(voter.node().number(), MemberBudgets.UNLIMITED);
        return voter.reachable() && !voter.hasLostVote() && bytes != MemberBudgets.UNLIMITED && bytes >= usage.bytes();
    }

    /**
     * Returns the nodes whose budgets the leader withdraws: former members, and those that are down.
     *
     * @param leadingMillis for how long this node has led. A member without a report has been silent for that time
     * @param silentMillisMax after this silence, a member counts as down
     */
    List<Integer> departed(long leadingMillis, long silentMillisMax) {
        return usage.budgets().bytesByNode().keySet().stream()
                .filter(id -> membership.members().stream()
                        .noneMatch(member -> member.node().number() == id
                                && !member.isWitness()
                                && Math.min(leadingMillis, member.silentMillis().orElse(leadingMillis))
                                        < silentMillisMax))
                .toList();
    }
}

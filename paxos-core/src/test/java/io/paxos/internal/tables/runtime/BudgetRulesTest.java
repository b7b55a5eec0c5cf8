// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.MemberStatus;
import io.paxos.MembershipStatus;
import io.paxos.internal.tables.state.MemberBudgets;
import io.paxos.internal.tables.state.TableUsage;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The rows take 500 bytes. The log holds a budget of 1,000 bytes for each of n1, n2 and n3. */
class BudgetRulesTest {
    private static final long SILENT_MILLIS_MAX = 5_000;

    private static BudgetRules rulesOf(MemberStatus... members) {
        var budgets = new MemberBudgets(new TreeMap<>(Map.of(1, 1_000L, 2, 1_000L, 3, 1_000L)));
        return new BudgetRules(
                new MembershipStatus(1, 1, true, new QuorumSystem.Majority(), List.of(members)),
                new TableUsage(500, 0, 0, budgets));
    }

    private static MemberStatus running(int node) {
        return voter(node, 0, false);
    }

    private static MemberStatus down(int node) {
        return voter(node, SILENT_MILLIS_MAX, false);
    }

    private static MemberStatus voter(int node, long silentMillis, boolean hasLostVote) {
        return new MemberStatus(
                new NodeId(node),
                Optional.empty(),
                MemberStatus.Role.VOTER,
                Optional.empty(),
                Optional.empty(),
                silentMillis == 0,
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.of(silentMillis),
                OptionalInt.empty(),
                hasLostVote);
    }

    @Test
    void aVoterThatIsTooSmallLimitsTheOthersOnlyIfTheyNeedIt() {
        assertFalse(rulesOf(running(1), running(2), running(3)).limitsOthers(2, 499));
        assertTrue(rulesOf(running(1), running(2), down(3)).limitsOthers(2, 499));
        assertTrue(rulesOf(running(1), running(2), voter(3, 0, true)).limitsOthers(2, 499));
    }

    @Test
    void aVoterThatHoldsTheRowsLimitsTheOthersUnlessItHasLostItsVote() {
        assertTrue(rulesOf(running(1), running(2), running(3)).limitsOthers(2, 500));
        assertFalse(rulesOf(running(1), voter(2, 0, true), running(3)).limitsOthers(2, 500));
    }

    @Test
    void theLeaderWithdrawsOnlyTheBudgetsOfFormerAndSilentMembers() {
        assertEquals(List.of(3), rulesOf(running(1), running(2), down(3)).departed(60_000, SILENT_MILLIS_MAX));
        assertEquals(List.of(2), rulesOf(running(1), running(3)).departed(60_000, SILENT_MILLIS_MAX));
    }

    @Test
    void aNewLeaderFirstWaitsForTheReports() {
        assertEquals(
                List.of(), rulesOf(running(1), running(2), down(3)).departed(SILENT_MILLIS_MAX - 1, SILENT_MILLIS_MAX));
    }
}

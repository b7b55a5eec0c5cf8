// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.node.apply.ApplyTask.CommandStatus;
import io.paxos.internal.session.SessionTable;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutcomeQueriesTest {

    private static final CommandStatus NEVER = new CommandStatus(SessionTable.Fate.NEVER, null);

    private final List<String> told = new ArrayList<>();
    private final OutcomeQueries outcomeQueries = new OutcomeQueries();

    private long begin(String caller, long deadlineMillis) {
        return outcomeQueries.begin(
                deadlineMillis,
                outcome -> told.add(caller + (outcome.equals(NodeOutcomes.LOST) ? " found" : " in vain")),
                NodeOutcomes.NO_LEADER);
    }

    @Test
    void queryCompletesOnceWithItsResultOrAtItsDeadline() {
        long a = begin("a", 100);
        long b = begin("b", 50);
        long c = begin("c", 100);
        outcomeQueries.expire(49);
        assertEquals(List.of(), told);
        outcomeQueries.onLookedUp(a, NEVER);
        outcomeQueries.expire(50);
        outcomeQueries.onLookedUp(b, NEVER);
        outcomeQueries.onLookedUp(a, NEVER);
        outcomeQueries.expire(99);
        assertEquals(List.of("a found", "b in vain"), told);
        outcomeQueries.expire(100);
        outcomeQueries.onLookedUp(c, NEVER);
        assertEquals(List.of("a found", "b in vain", "c in vain"), told);
    }
}

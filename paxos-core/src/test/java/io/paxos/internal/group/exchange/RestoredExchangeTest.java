// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.group.exchange.ExchangeCommand.Unlock;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores at each step of transactions that lock, wait in queues, vote, and let their last group decide. */
final class RestoredExchangeTest {
    private static final List<Integer> GROUPS = List.of(1, 2, 3);

    /** Each command ends with the name of its transaction. */
    private static final List<List<String>> TRANSACTIONS = List.of(
            List.of("200 a", "300 a"),
            List.of("100 b", "200 b"),
            List.of("100 c", "200 c"),
            List.of("101 d", "201 d", "301 d"),
            List.of("101 e", "201 e"),
            List.of("200 f", "301 f"));

    private static ScriptedCluster begin() {
        var cluster = new ScriptedCluster(GROUPS.size(), ExchangeLimits.STANDARD);
        cluster.delegates = true;
        GROUPS.forEach(group -> cluster.group(group).tables.upgrade());
        TRANSACTIONS.forEach(commands -> cluster.begin(commands.toArray(String[]::new)));
        return cluster;
    }

    private static ScriptedCluster after(int steps) {
        ScriptedCluster cluster = begin();
        cluster.runSteps(steps);
        return cluster;
    }

    private static int stepsOfAll() {
        ScriptedCluster cluster = begin();
        int steps = 0;
        for (; !isIdle(cluster); steps++) {
            assertTrue(steps < 100, "the transactions end");
            cluster.runSteps(1);
        }
        return steps;
    }

    private static boolean isIdle(ScriptedCluster cluster) {
        return GROUPS.stream()
                .map(group -> cluster.group(group).tables)
                .noneMatch(tables -> tables.locks.hasLocks()
                        || tables.coordinator.hasOpenTransactions()
                        || !tables.waiting.isEmpty());
    }

    private static List<String> appliedIn(ScriptedCluster cluster) {
        return GROUPS.stream()
                .flatMap(group -> cluster.group(group).applied.stream())
                .toList();
    }

    @Test
    void aBackupOfOneMomentEndsEachTransactionWholeOrNotAtAll() {
        Set<String> states = new TreeSet<>();
        for (int step = 0, last = stepsOfAll(); step <= last; step++) {
            ScriptedCluster old = after(step);
            var next = new ScriptedCluster(GROUPS.size(), ExchangeLimits.STANDARD);
            GROUPS.forEach(group -> next.restore(group, old.group(group)));
            if (!old.group(1).tables.waiting.isEmpty()) {
                states.add("an own part waits");
            }
            if (!old.group(2).tables.waiting.stillWaiting(0).isEmpty()) {
                states.add("a request waits");
            }
            if (appliedIn(old).contains("200 b") && !appliedIn(old).contains("100 b")) {
                states.add("only the deciding group has applied");
            }

            next.runFor(3);

            assertTrue(isIdle(next), "step " + step);
            for (List<String> commands : TRANSACTIONS) {
                List<String> applied =
                        appliedIn(next).stream().filter(commands::contains).toList();
                assertTrue(applied.isEmpty() || applied.equals(commands), "step " + step + ": " + applied);
            }
        }
        assertEquals(Set.of("an own part waits", "a request waits", "only the deciding group has applied"), states);
    }

    /** The group fails at one step, and returns with the state of an earlier one, or with none. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void theRestoreOfOneGroupLeavesOnlyLocksThatTheirCoordinatorHasForgotten(int restored) {
        for (int failure = 0, last = stepsOfAll(); failure <= last; failure++) {
            for (int backup = -1; backup <= failure; backup++) {
                String name = "backup at " + backup + ", failure at " + failure;
                ScriptedCluster cluster = after(failure);
                cluster.fail(restored);
                cluster.runSteps(backup % 2 == 0 ? 5 : 700); // The long outage outlasts all waits and votes.

                cluster.restore(
                        restored,
                        backup < 0 ? new ScriptedGroup() : after(backup).group(restored));
                cluster.runFor(8);

                GROUPS.forEach(group -> resolveForgottenLocks(cluster, group, name));
                assertTrue(isIdle(cluster), name);
                cluster.begin("100 new", "200 new");
                cluster.begin("201 new", "301 new");
                cluster.runFor(1);
                assertTrue(appliedIn(cluster).containsAll(List.of("100 new", "200 new", "201 new", "301 new")), name);
            }
        }
    }

    /** The operator's listing shows such a lock as forgotten. */
    private static void resolveForgottenLocks(ScriptedCluster cluster, int group, String name) {
        for (SlotLocks.Lock lock : cluster.group(group).tables.locks.all()) {
            int coordinator = lock.owner().coordinator();
            assertFalse(coordinator == ExchangeCommand.OWN_GROUP, name);
            assertFalse(cluster.group(coordinator).tables.coordinator.hasOpenTransactions(), name);
            cluster.group(group).log(new Unlock(coordinator, false));
        }
    }
}

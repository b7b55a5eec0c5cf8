// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.node.client.CommandOutcome;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A command that needs a new release stays out of the log until every member is known to have it (hazard V12). */
class UnknownReleaseTest {
    private static final long TIMEOUT_MILLIS = 20_000;

    private final TurnedCluster cluster = new TurnedCluster(3);
    private long boot = 1;

    private TurnedNode upgrade(int number) {
        cluster.release = 2;
        TurnedNode upgraded = cluster.restart(number, ++boot);
        cluster.tick();
        return upgraded;
    }

    private void upgradeAll() {
        cluster.settle();
        for (int number = 1; number <= 3; number++) {
            upgrade(number);
            cluster.settle();
        }
        cluster.run(1_000);
    }

    private CommandOutcome outcomeOf(List<CommandOutcome> outcomes) {
        cluster.runUntil("an outcome", () -> !outcomes.isEmpty());
        return outcomes.get(0);
    }

    private static boolean isReport(TurnedNode.Sent sent) {
        Message message = sent.frame().message();
        return message instanceof Message.MemberState || message instanceof Message.LimitedState;
    }

    private static CommandOutcome refusal(String remedy) {
        return new CommandOutcome.Refused(
                CommandOutcome.Reason.INVALID, "the command needs release 2 of the state machine; first " + remedy);
    }

    @Test
    void aNewCommandRightAfterTheStartWaitsForTheReportsAndIsRefused() {
        cluster.settle();
        cluster.lost = UnknownReleaseTest::isReport;
        TurnedNode upgraded = upgrade(1);
        List<CommandOutcome> refund = upgraded.submit("refund", TIMEOUT_MILLIS, 2);
        cluster.settle();
        assertEquals(List.of(), refund);

        cluster.lost = sent -> false;

        assertEquals(refusal("upgrade [n2]"), outcomeOf(refund));
    }

    @Test
    void afterTheUpgradeANewCommandRightAfterTheStartTakesEffectInItsOrder() {
        upgradeAll();
        TurnedNode restarted = upgrade(1);

        List<CommandOutcome> refund = restarted.submit("refund", TIMEOUT_MILLIS, 2);
        List<CommandOutcome> order = restarted.submit("order", TIMEOUT_MILLIS);

        var first = assertInstanceOf(CommandOutcome.Applied.class, outcomeOf(refund));
        var second = assertInstanceOf(CommandOutcome.Applied.class, outcomeOf(order));
        assertTrue(first.position().compareTo(second.position()) < 0);
    }

    @Test
    void aMemberThatIsDownAtTheStartCountsAsTooOld() {
        cluster.settle();
        cluster.down.add(3);
        upgrade(1);
        TurnedNode upgraded = upgrade(2);

        List<CommandOutcome> refund = upgraded.submit("refund", TIMEOUT_MILLIS, 2);
        List<CommandOutcome> order = upgraded.submit("order", TIMEOUT_MILLIS, 1);

        assertEquals(refusal("upgrade or start [n3], whose release is unknown"), outcomeOf(refund));
        assertInstanceOf(CommandOutcome.Applied.class, outcomeOf(order));
        upgrade(3);
        cluster.settle();
        cluster.run(1_000);
        assertInstanceOf(CommandOutcome.Applied.class, outcomeOf(upgraded.submit("refund", TIMEOUT_MILLIS, 2)));
    }

    @Test
    void anOldMemberThatRestartsStaysTooOldUntilItReports() {
        cluster.settle();
        upgrade(1);
        TurnedNode upgraded = upgrade(2);
        cluster.settle();
        cluster.run(1_000);
        cluster.lost = UnknownReleaseTest::isReport;

        cluster.release = 1;
        cluster.restart(3, ++boot);
        cluster.settle();

        assertEquals(
                refusal("upgrade or start [n3], whose release is unknown"),
                outcomeOf(upgraded.submit("refund", TIMEOUT_MILLIS, 2)));
    }

    @Test
    void afterTheUpgradeTheRestartOfAnotherMemberRefusesNothing() {
        upgradeAll();
        cluster.lost = UnknownReleaseTest::isReport;

        upgrade(3);
        cluster.settle();

        assertInstanceOf(CommandOutcome.Applied.class, outcomeOf(cluster.node(1).submit("refund", TIMEOUT_MILLIS, 2)));
    }

    @Test
    void aRollbackOfOneMemberEndsTheNewCommands() {
        upgradeAll();

        cluster.release = 1;
        cluster.restart(3, ++boot);
        cluster.settle();
        cluster.run(1_000);

        assertEquals(refusal("upgrade [n3]"), outcomeOf(cluster.node(1).submit("refund", TIMEOUT_MILLIS, 2)));
    }

    @Test
    void aRollbackCountsWhileAnotherMemberIsSilent() {
        upgradeAll();
        cluster.lost = sent -> sent.frame().message() instanceof Message.LimitedState limited
                && limited.state().release() == 2;
        upgrade(2);
        cluster.settle();

        cluster.release = 1;
        cluster.restart(3, ++boot);
        cluster.settle();
        cluster.run(1_000);

        assertEquals(refusal("upgrade [n3]"), outcomeOf(cluster.node(1).submit("refund", TIMEOUT_MILLIS, 2)));
    }

    @Test
    void aWitnessThatIsDownHasNoReleaseToWaitFor() {
        cluster.makeWitness(3);
        cluster.settle();
        cluster.down.add(3);
        upgrade(1);

        assertInstanceOf(CommandOutcome.Applied.class, outcomeOf(upgrade(2).submit("refund", TIMEOUT_MILLIS, 2)));
    }
}

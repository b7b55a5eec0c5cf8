// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.base.admission.ReleaseMemory;
import io.paxos.internal.base.admission.ReleaseMemory.Seen;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When the agreed release rises, and which commands a node admits meanwhile. */
class ReleaseAgreementTest {
    private static final String NEEDS = "the command needs release 3 of the state machine; ";

    private final Map<Integer, ReleaseMemory> memories = new HashMap<>();
    private TurnedCluster cluster;

    /** Upgrades three nodes to release 3. They cannot exchange messages until the cluster runs. */
    private void upgrade(int automaticMax) {
        cluster = new TurnedCluster(
                3,
                DriverOptions.of(TurnedCluster.TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000)
                        .withAutomaticReleaseMax(automaticMax));
        cluster.settle();
        memories.clear();
        cluster.release = 3;
        for (int number = 1; number <= 3; number++) {
            restart(number, 2);
        }
    }

    private void restart(int number, long boot) {
        TurnedNode node = cluster.restart(number, boot);
        node.driver
                .agreement()
                .connect(
                        node.apply.state()::agreedRelease,
                        release -> release,
                        memories.computeIfAbsent(number, key -> new ReleaseMemory()));
    }

    private List<Integer> agreedAfterAWhile() {
        cluster.run(5_000);
        return cluster.nodes.stream()
                .map(node -> node.apply.state().agreedRelease())
                .toList();
    }

    private CommandOutcome outcomeOfCommandOf(int release) {
        cluster.tick();
        List<CommandOutcome> outcomes = cluster.node(1).submit("new", 20_000, release);
        cluster.runUntil("the command has an outcome", () -> !outcomes.isEmpty());
        return outcomes.get(0);
    }

    private Objection confirm(int release) {
        return cluster.node(1).driver.agreement().confirm(release, false);
    }

    @Test
    void theReleaseRisesUpToItsLimitAndFurtherAfterAConfirmation() {
        upgrade(2);

        assertInstanceOf(CommandOutcome.Applied.class, outcomeOfCommandOf(2));
        assertEquals(2, cluster.node(1).entries.get(0).agreedRelease());
        assertEquals(
                NEEDS + "the agreed release is 2, so first confirm the new one",
                assertInstanceOf(CommandOutcome.Refused.class, outcomeOfCommandOf(3))
                        .detail());
        assertEquals(List.of(2, 2, 2), agreedAfterAWhile());

        assertNull(confirm(3));
        assertEquals(List.of(3, 3, 3), agreedAfterAWhile());
    }

    @Test
    void oneMemberThatHoldsTheReleaseBackHoldsItForAll() {
        for (int ofOthers : List.of(0, Integer.MAX_VALUE)) {
            upgrade(1);
            cluster.options = cluster.options.withAutomaticReleaseMax(ofOthers);
            restart(1, 3);
            restart(2, 3);
            assertEquals(List.of(1, 1, 1), agreedAfterAWhile());

            assertEquals(
                    NEEDS + "the agreed release is 1, so first confirm the new one",
                    assertInstanceOf(CommandOutcome.Refused.class, outcomeOfCommandOf(3))
                            .detail());

            restart(3, 3);
            assertEquals(ofOthers == 0 ? 1 : 3, agreedAfterAWhile().get(0));
            assertInstanceOf(CommandOutcome.Applied.class, outcomeOfCommandOf(3));
        }
    }

    @Test
    void aReportWithoutItsLimitDoesNotHideAHold() {
        upgrade(1);
        cluster.options = cluster.options.withAutomaticReleaseMax(3);
        var before = cluster.lost;
        cluster.lost = sent -> {
            MessageFrame frame = sent.frame();
            if (frame.sender().node().number() == 3 && frame.message() instanceof Message.LimitedState limited) {
                cluster.node(sent.to().number())
                        .inbox
                        .add(new MessageFrame(frame.founding(), 0, frame.sender(), frame.boot(), limited.state()));
                return true;
            }
            return false;
        };
        restart(1, 3);
        restart(2, 3);
        assertEquals(List.of(1, 1, 1), agreedAfterAWhile());

        cluster.lost = before;
        assertEquals(List.of(1, 1, 1), agreedAfterAWhile());
        assertNull(confirm(3));
        assertEquals(List.of(3, 3, 3), agreedAfterAWhile());
    }

    @Test
    void aCutOffNodeDeliversNoRiseAfterTheOthersWereRolledBack() {
        upgrade(1);
        agreedAfterAWhile();
        cluster.lost =
                sent -> sent.to().number() == 1 || sent.frame().sender().node().number() == 1;
        assertNull(confirm(3));
        cluster.run(5_000);
        cluster.release = 1;
        restart(2, 3);
        restart(3, 3);
        cluster.run(5_000);

        cluster.lost = sent -> false;

        assertEquals(List.of(1, 1, 1), agreedAfterAWhile());
        assertInstanceOf(CommandOutcome.Applied.class, outcomeOfCommandOf(1));
    }

    @Test
    void aTrialRaisesNothing() {
        upgrade(1);
        agreedAfterAWhile();

        assertNull(cluster.node(1).driver.agreement().confirm(3, true));

        assertEquals(List.of(1, 1, 1), agreedAfterAWhile());
    }

    @Test
    void anUnsentRiseIsWithdrawnAndCanBeConfirmedAgain() {
        upgrade(1);
        agreedAfterAWhile();
        assertNull(confirm(3));
        cluster.node(1).reachable = peer -> peer.number() != 3;
        assertEquals(List.of(1, 1, 1), agreedAfterAWhile());

        cluster.node(1).reachable = peer -> true;
        assertNull(confirm(3));

        assertEquals(List.of(3, 3, 3), agreedAfterAWhile());
    }

    @Test
    void aMemberThatHasStoppedSinceItsReportPreventsTheRise() {
        upgrade(1);
        assertEquals(List.of(1, 1, 1), agreedAfterAWhile());

        cluster.node(1).reachable = peer -> peer.number() != 3;

        assertEquals(NEEDS + "first start or remove [n3]", confirm(3).reason());
    }

    @Test
    void aRestartedNodeDecidesOnlyAfterItHasAppliedItsLog() {
        upgrade(0);
        agreedAfterAWhile();
        assertNull(confirm(2));
        assertEquals(List.of(2, 2, 2), agreedAfterAWhile());
        cluster.down.add(3);
        memories.get(1).remember(new Seen(new NodeId(3), 3, 3, 0));

        restart(1, 3);
        cluster.node(1).applyStuck = true;
        cluster.tick();
        List<CommandOutcome> outcomes = cluster.node(1).submit("new", 20_000, 3);
        cluster.run(3_000);
        cluster.node(1).applyStuck = false;
        cluster.runUntil("the command has an outcome", () -> !outcomes.isEmpty());

        assertEquals(3, cluster.node(1).entries.get(0).agreedRelease());
    }

    @Test
    void aRestartedNodeRefusesNoConfirmedReleaseBeforeItHasAppliedItsLog() {
        upgrade(1);
        agreedAfterAWhile();
        assertNull(confirm(2));
        assertEquals(List.of(2, 2, 2), agreedAfterAWhile());
        restart(1, 3);
        cluster.node(1).applyStuck = true;
        cluster.run(1_000);

        List<CommandOutcome> outcomes = cluster.node(1).submit("new", 20_000, 2);
        cluster.run(1_000);
        cluster.node(1).applyStuck = false;
        cluster.runUntil("the command has an outcome", () -> !outcomes.isEmpty());

        assertInstanceOf(CommandOutcome.Applied.class, outcomes.getFirst());
    }

    @Test
    void withoutASettingTheReleaseRisesOnlyAsFarAsACommandNeedsIt() {
        upgrade(0);
        assertInstanceOf(CommandOutcome.Applied.class, outcomeOfCommandOf(1));
        assertEquals(List.of(1, 1, 1), agreedAfterAWhile());

        assertInstanceOf(CommandOutcome.Applied.class, outcomeOfCommandOf(2));

        assertEquals(2, cluster.node(1).entries.get(1).agreedRelease());
        assertEquals(List.of(2, 2, 2), agreedAfterAWhile());
    }

    /** Node 3 stops, and node 1 restarts. */
    private void restartWithoutNode3() {
        agreedAfterAWhile();
        cluster.down.add(3);
        restart(1, 4);
        cluster.node(1).reachable = peer -> peer.number() != 3;
    }

    @Test
    void aMemberThatIsDownCountsWithItsLastReport() {
        upgrade(0);
        restartWithoutNode3();

        assertInstanceOf(CommandOutcome.Applied.class, outcomeOfCommandOf(3));
        assertEquals(3, cluster.node(1).entries.get(0).agreedRelease());
    }

    @Test
    void aMemberThatWasRolledBackHoldsTheReleaseBackWhileItIsDown() {
        upgrade(0);
        agreedAfterAWhile();
        cluster.release = 2;
        restart(3, 3);
        cluster.release = 3;
        restartWithoutNode3();

        assertEquals(3, RefusalTexts.releaseIn(refusalOfCommandOf(3)));
        assertInstanceOf(CommandOutcome.Applied.class, outcomeOfCommandOf(2));
    }

    private String refusalOfCommandOf(int release) {
        return assertInstanceOf(CommandOutcome.Refused.class, outcomeOfCommandOf(release))
                .detail();
    }

    @Test
    void theMaximumOfAMemberThatIsDownOutlastsARestart() {
        upgrade(0);
        cluster.options = cluster.options.withAutomaticReleaseMax(1);
        restart(3, 3);
        cluster.options = cluster.options.withAutomaticReleaseMax(0);
        restartWithoutNode3();

        assertEquals(NEEDS + "the agreed release is 1, so first confirm the new one", refusalOfCommandOf(3));
    }

    @Test
    void aRiseWaitsForTheReportOfAMemberThatRuns() {
        upgrade(0);
        agreedAfterAWhile();
        cluster.down.add(1);
        cluster.release = 1;
        restart(3, 3);
        cluster.run(5_000);
        cluster.release = 3;
        cluster.down.remove(1);
        restart(1, 3);
        cluster.lost = sent -> sent.frame().message() instanceof Message.MemberState;
        cluster.tick();
        List<CommandOutcome> outcomes = cluster.node(1).submit("new", 20_000, 3);
        cluster.runUntil(
                "the node is ready", () -> cluster.node(1).driver.status().ready());

        cluster.lost = sent -> false;

        assertEquals(List.of(1, 1, 1), agreedAfterAWhile());
        assertEquals(
                NEEDS + "first upgrade [n3]",
                assertInstanceOf(CommandOutcome.Refused.class, outcomes.get(0)).detail());
    }

    @Test
    void aMemberThatSeemsToRunButNeverReportsDelaysTheRiseOnlyBriefly() {
        upgrade(0);
        restartWithoutNode3();
        cluster.node(1).reachable = peer -> true;

        assertInstanceOf(CommandOutcome.Applied.class, outcomeOfCommandOf(3));
    }

    @Test
    void aCutOffNodeWithdrawsTheRiseForItsCommand() {
        upgrade(0);
        agreedAfterAWhile();
        TurnedNode cutOff = cluster.followers().get(0);
        NodeId id = cutOff.self.node();
        cluster.lost =
                sent -> sent.to().equals(id) || sent.frame().sender().node().equals(id);
        List<CommandOutcome> outcomes = cutOff.submit("new", 1_000, 3);
        cluster.run(5_000);
        assertInstanceOf(CommandOutcome.Refused.class, outcomes.get(0));

        cluster.lost = sent -> false;

        assertEquals(List.of(1, 1, 1), agreedAfterAWhile());
    }

    @Test
    void aRestartedNodeAcceptsTheAgreedReleaseWhileAMemberIsDown() {
        upgrade(3);
        assertEquals(List.of(3, 3, 3), agreedAfterAWhile());

        cluster.down.add(3);
        restart(1, 3);

        assertInstanceOf(CommandOutcome.Applied.class, outcomeOfCommandOf(3));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.apply.ApplyFailedException;
import io.paxos.internal.node.apply.StateDigest;
import io.paxos.internal.node.failure.FailureFile;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.model.Position;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests clusters with a state machine that throws (hazard C1) or diverges (hazard C2). */
class BrokenStateMachinesTest {

    private static final String POISON = "poison";

    private final TurnedCluster cluster = new TurnedCluster(3);

    private static byte[] unlessPoison(byte[] command) {
        if (TurnedNode.text(command).equals(POISON)) {
            throw new IllegalStateException("a bug of the host application");
        }
        return command;
    }

    @Test
    void commandThatAlwaysThrowsStopsAllReplicasAtTheSameSlot() {
        cluster.nodes.forEach(node -> node.machine = BrokenStateMachinesTest::unlessPoison);
        TurnedNode leader = cluster.settle();
        leader.submit("before", 5_000);
        cluster.runUntil(
                "all applied what came before",
                () -> cluster.nodes.stream().allMatch(node -> node.applied().contains("before")));
        cluster.nodes.forEach(node -> node.applyStuck = true);
        leader.submit(POISON, 5_000);
        leader.submit("behind", 5_000);
        cluster.runUntil(
                "all have slots to apply", () -> cluster.nodes.stream().allMatch(node -> node.unappliedSlots() > 0));

        TreeSet<Long> stoppedAt = new TreeSet<>();
        TreeSet<Long> applied = new TreeSet<>();
        for (TurnedNode node : cluster.nodes) {
            node.applyStuck = false;
            ApplyFailedException thrown =
                    assertThrows(ApplyFailedException.class, () -> node.turn(cluster.nowMillis + 1));
            stoppedAt.add(thrown.slot());
            applied.add(node.apply.applied());
            assertEquals("before", node.applied().get(node.applied().size() - 1));
        }
        assertEquals(1, stoppedAt.size(), stoppedAt::toString);
        assertEquals(1, applied.size(), applied::toString);
        assertEquals(stoppedAt.first() - 1, applied.first());
    }

    @Test
    void aNewMemberGetsASkippedCommandOnlyAfterItHasStoredTheSkip() {
        var skipping = new TurnedCluster(3, cluster.options.with(FailurePolicy.SKIP));
        skipping.nodes.forEach(node -> node.machine = BrokenStateMachinesTest::unlessPoison);
        TurnedNode leader = skipping.settle();
        leader.submit(POISON, 5_000);
        leader.submit("after", 5_000);
        skipping.runUntil(
                "all have skipped",
                () -> skipping.nodes.stream().allMatch(node -> node.applied().contains("after")));

        skipping.lost = sent -> sent.frame().message() instanceof Message.StoredSkips;
        TurnedNode corrected =
                skipping.join(skipping.followers().get(0).self.node().number());
        skipping.run(3_000);
        assertEquals(List.of(), corrected.applied());

        skipping.lost = sent -> false;
        skipping.runUntil("it has caught up", () -> !corrected.applied().isEmpty());
        assertEquals(List.of("after"), corrected.applied());
    }

    /** Restarts a follower on a directory in which version 0.6 has promised not to try the next command. */
    private static TurnedNode restartWithPromise(TurnedCluster waiting, TurnedNode follower) {
        waiting.run(500);
        long slot = waiting.leader().apply.applied() + 2; // The new session takes one slot.
        follower.log.failures = new FailureFile(null, List.of(), List.of(new Skip(new Position(slot, 0), 0, "")));
        TurnedNode restarted = waiting.restart(follower.self.node().number(), 2);
        waiting.run(1_000);
        assertEquals(slot - 1, restarted.apply.applied());
        return restarted;
    }

    @Test
    void aMemberThatHasPromisedTriesTheCommandOnceAVoterHasAppliedIt() {
        var waiting = new TurnedCluster(3, cluster.options.with(FailurePolicy.WAIT));
        TurnedNode leader = waiting.settle();
        TurnedNode follower = restartWithPromise(waiting, waiting.followers().get(0));

        leader.submit("good", 5_000);
        waiting.runUntil("the leader has applied it", () -> !leader.applied().isEmpty());
        waiting.run(100);
        assertEquals(List.of(), follower.applied());
        waiting.runUntil("it tries", () -> !follower.applied().isEmpty());

        assertEquals(List.of("good"), follower.applied());
    }

    @Test
    void aMemberThatHasPromisedDoesNotTakeAVoterThatHasSkippedForOneThatHasApplied() {
        var skipping = new TurnedCluster(3, cluster.options.with(FailurePolicy.SKIP));
        TurnedNode leader = skipping.settle();
        TurnedNode corrected = restartWithPromise(skipping, skipping.followers().get(0));
        leader.machine = BrokenStateMachinesTest::unlessPoison;
        skipping.followers().get(1).machine = BrokenStateMachinesTest::unlessPoison;
        long slot = leader.apply.applied() + 1;
        skipping.lost = sent -> sent.to().equals(corrected.self.node())
                && (sent.frame().message() instanceof Message.StoredSkips
                        || sent.frame().message() instanceof Message.CatchUpPage
                        || (sent.frame().message() instanceof Message.Accept accept
                                && accept.proposal().slot() > slot));

        leader.submit(POISON, 5_000);
        skipping.runUntil("the others have skipped", () -> leader.apply.applied() > slot);
        skipping.run(5_000);
        skipping.lost = sent -> false;
        leader.submit("after", 5_000);
        skipping.runUntil("it continues", () -> !corrected.applied().isEmpty());

        assertEquals(List.of("after"), corrected.applied());
    }

    /** Skips a command. Afterwards, n2 can catch up only from the witness n3. */
    private TurnedCluster skipWithWitness(boolean isWitnessSlow) {
        var skipping = new TurnedCluster(3, cluster.options.with(FailurePolicy.SKIP));
        skipping.nodes.forEach(node -> node.machine = BrokenStateMachinesTest::unlessPoison);
        skipping.makeWitness(3);
        skipping.runUntil("n1 is ready", () -> skipping.node(1).driver.isReady());
        skipping.node(3).applyStuck = isWitnessSlow;
        skipping.node(1).submit(POISON, 5_000);
        skipping.node(1).submit("after", 5_000);
        skipping.runUntil("n1 has skipped", () -> skipping.node(1).applied().contains("after"));
        skipping.run(500);

        skipping.lost = sent -> sent.to().number() == 2
                && sent.frame().sender().node().number() == 1
                && (sent.frame().message() instanceof Message.StoredSkips
                        || sent.frame().message() instanceof Message.CatchUpPage);
        return skipping;
    }

    private static void assertNewMemberSkipsToo(TurnedCluster skipping) {
        TurnedNode corrected = skipping.join(2);
        skipping.run(5_000);
        skipping.node(3).applyStuck = false;
        skipping.runUntil("it has caught up", () -> !corrected.applied().isEmpty());

        assertEquals(List.of("after"), corrected.applied());
    }

    @Test
    void aWitnessPassesOnASkipBeforeItsCommand() {
        assertNewMemberSkipsToo(skipWithWitness(false));
    }

    @Test
    void aWitnessServesNoCommandWhileItStoresASkip() {
        assertNewMemberSkipsToo(skipWithWitness(true));
    }

    @Test
    void aWitnessThatCrashesBeforeItHasStoredASkipFindsItInItsLog() {
        TurnedCluster skipping = skipWithWitness(true);

        skipping.restartWitness(3, 2).applyStuck = true;

        assertNewMemberSkipsToo(skipping);
    }

    /** The other members announce their skips to a restarted one. Here those messages are lost. */
    @Test
    void aWitnessStoresASkipThatItOnlyReplays() {
        TurnedCluster skipping = skipWithWitness(true);
        skipping.lost = skipping.lost.or(sent -> sent.to().number() == 3
                && sent.frame().message() instanceof Message.StoredSkips skips
                && skips.wantsReply());

        skipping.restartWitness(3, 2);

        assertNewMemberSkipsToo(skipping);
    }

    /** Skips a command while the witness n3 has a trimmed log and no snapshot. Its applying thread is stalled. */
    private TurnedCluster skipWithWitnessWithoutSnapshot() {
        var skipping = new TurnedCluster(3, cluster.options.with(FailurePolicy.SKIP));
        skipping.nodes.forEach(node -> node.machine = BrokenStateMachinesTest::unlessPoison);
        skipping.makeWitness(3);
        skipping.nodes.forEach(node -> node.takesSnapshots = true);
        TurnedNode leader = skipping.settle();
        for (int i = 0; i < 3; i++) {
            leader.submit("trimmed", 500);
            skipping.nodes.forEach(node -> node.driver.snapshots().takeNow());
            skipping.run(2_000);
        }
        assertTrue(skipping.node(3).driver.snapshots().floor() > 0);
        skipping.lost = sent -> sent.frame().message() instanceof Message.SnapshotPiece;
        skipping.restartWitness(3, 2).applyStuck = true;
        skipping.run(1_000);

        leader.submit(POISON, 5_000);
        leader.submit("after", 5_000);
        skipping.runUntil("the leader has skipped", () -> leader.applied().contains("after"));
        skipping.run(500);
        return skipping;
    }

    /** Lets n2 request the log of the witness. Returns the types of the pages and skips that it gets. */
    private static List<Class<?>> requestLogOfWitness(TurnedCluster skipping) {
        List<Class<?>> answers = new ArrayList<>();
        TurnedNode witness = skipping.node(3);
        var slots = new SlotRange(
                witness.driver.snapshots().floor() + 1, skipping.node(2).apply.applied());
        var founding = witness.log.recover(witness.self, 2).founding().id();
        witness.inbox.add(
                new MessageFrame(founding, 0, skipping.node(2).self, 1, new Message.CatchUpRequest(1, slots, 0)));
        skipping.lost = sent -> {
            Message message = sent.frame().message();
            if (sent.frame().sender().equals(witness.self)
                    && (message instanceof Message.CatchUpPage || message instanceof Message.StoredSkips)) {
                answers.add(message.getClass());
            }
            return message instanceof Message.SnapshotPiece;
        };
        skipping.run(100);
        return answers;
    }

    @Test
    void aWitnessWithoutASnapshotPassesOnASkipBeforeItsCommand() {
        TurnedCluster skipping = skipWithWitnessWithoutSnapshot();
        skipping.node(3).applyStuck = false;
        skipping.run(100);

        assertEquals(List.of(Message.StoredSkips.class), requestLogOfWitness(skipping));
        assertEquals(List.of(Message.CatchUpPage.class), requestLogOfWitness(skipping));
    }

    @Test
    void aWitnessWithoutASnapshotServesNoCommandWhileItStoresASkip() {
        assertEquals(List.of(), requestLogOfWitness(skipWithWitnessWithoutSnapshot()));
    }

    @Test
    void divergedReplicaStopsAtTheNextComparisonAndTheOthersContinue() {
        TurnedNode leader = cluster.settle();
        TurnedNode odd = cluster.followers().get(0);
        odd.machine = command -> "something else".getBytes(StandardCharsets.UTF_8);
        long from = odd.apply.applied();
        while (odd.stops.isEmpty()) {
            leader.submit("more", 5_000);
            cluster.run(30);
            assertTrue(odd.apply.applied() < from + 2 * StateDigest.EVERY_SLOTS, () -> "slot " + odd.apply.applied());
        }

        long compared = StateDigest.EVERY_SLOTS;
        assertTrue(odd.stops.get(0).contains(" at slot " + compared + " here"), () -> odd.stops.toString());
        cluster.down.add(odd.self.node().number());
        int before = leader.applied().size();
        leader.submit("after", 5_000);
        cluster.runUntil(
                "the others continue",
                () -> cluster.running().stream().allMatch(node -> node.applied().contains("after")));
        assertTrue(leader.applied().size() > before);
        for (TurnedNode node : cluster.running()) {
            assertTrue(node.stops.isEmpty(), () -> node.self + " stopped: " + node.stops);
        }
    }
}

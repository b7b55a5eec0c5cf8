// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import static io.paxos.internal.simulation.fault.MembershipScene.ALPHA;
import static io.paxos.internal.simulation.fault.MembershipScene.destroy;
import static io.paxos.internal.simulation.fault.MembershipScene.restart;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.member.ChangeOutcome;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.SnapshotCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Membership changes that meet a crash, a partition or a damaged disk at a chosen moment. */
@Tag("slow")
class InterruptedChangesTest {

    @Test
    void theClusterShrinksToOneVoterAndGrowsToSevenWhileNodesCrashAndSessionsRetry() {
        MembershipScene scene = new MembershipScene(4, config -> config.alpha() == ALPHA && config.hasRemoteClients);
        SplittableRandom random = new SplittableRandom(5);
        scene.whenever(TraceEvent.MembershipChanged.class::isInstance, () -> {
            SimulatedNode node = scene.cluster.drawNode(random);
            node.crash(random.nextBoolean());
            node.start();
        });
        for (SimulatedNode node : scene.nodes(1, 2, 3)) {
            scene.complete(scene.node(4), scene.change().remove(node));
            node.reinstall();
        }
        for (SimulatedNode node : scene.nodes(5, 6, 7, 1, 2, 3)) {
            restart(node); // with the current members in its configuration
            scene.complete(scene.node(4), scene.change().voter(node));
        }
        assertEquals(7, scene.cluster.history().current().voters().size());
        scene.assertWorks();
    }

    @Test
    void allNodesLosePowerAfterEachWriteOfAChange() {
        int write = 1;
        while (losesPowerAfterWrite(write)) {
            write++;
        }
        assertTrue(write > 10, "the change took only " + write + " writes");
    }

    /** Returns false if the change completed with fewer writes. */
    private static boolean losesPowerAfterWrite(int write) {
        MembershipScene scene = new MembershipScene(2, config -> config.alpha() == 2);
        AtomicInteger writes = new AtomicInteger();
        scene.whenever(
                event -> event instanceof TraceEvent.Forced
                        && !scene.cluster.history().isComplete()
                        && writes.incrementAndGet() == write,
                () -> scene.cluster.nodes().forEach(MembershipScene::restart));
        scene.complete(scene.node(2), scene.change().onlyVoters(scene.nodes(2, 3)));
        destroy(scene.node(1));
        scene.assertWorks();
        return writes.get() >= write;
    }

    @Test
    void aNewMemberIsKilledAfterEachPieceOfItsSnapshot() {
        MembershipScene scene = new MembershipScene(
                3,
                config -> config.alpha() == ALPHA
                        && trimsEarly(config)
                        && config.driverOptions().snapshots().piecesMax() == 1
                        && config.driverOptions().snapshots().pieceBytes() == 100,
                FaultClass.SNAPSHOTS);
        scene.runMillis(2_000);
        SimulatedNode added = scene.node(4);
        Set<Long> offsets = new TreeSet<>(Set.of(0L));
        // With one piece in flight, a request for a new offset shows that the previous piece is stored.
        scene.whenever(
                event -> event instanceof TraceEvent.MessageSent sent
                        && sent.message() instanceof Message.SnapshotRequest request
                        && offsets.add(request.offset()),
                () -> {
                    added.crash(false);
                    added.start();
                });
        scene.complete(scene.node(1), scene.change().voter(added));
        assertTrue(offsets.size() > 3, offsets::toString);
        assertTrue(scene.cluster.snapshotCounters().count(SnapshotCounters.Kind.RESUMED_AFTER_RESTART) > 0);
        scene.assertWorks();
    }

    private static boolean trimsEarly(RunConfig config) {
        SnapshotOptions snapshots = config.driverOptions().snapshots();
        return snapshots.everySlots() < 20 && snapshots.retainedBytesMax() == 0;
    }

    @Test
    void aVoterInstallsASnapshotOfAChangeInProgressAndRestarts() {
        MembershipScene scene =
                new MembershipScene(3, config -> config.alpha() == 64 && trimsEarly(config), FaultClass.SNAPSHOTS);
        SimulatedNode lagging = scene.node(3);
        lagging.crash(false);
        scene.runMillis(1_500);
        // The new membership needs n3, so the log ends before its first slot until n3 returns.
        IntendedChange change = scene.change().remove(scene.node(2)).forced();
        assertInstanceOf(ChangeOutcome.Open.class, scene.ask(scene.node(1), change, 1_500));
        MembershipHistory pending = scene.cluster.history();
        TreeSet<Long> restored = new TreeSet<>();
        scene.whenever(
                event -> event instanceof TraceEvent.Restored snapshot && restored.add(snapshot.slot()),
                () -> restart(lagging));
        lagging.start();
        scene.complete(scene.node(1), change);
        assertFalse(
                restored.subSet(pending.lastChangeSlot(), pending.effectiveFrom())
                        .isEmpty(),
                restored::toString);
        destroy(scene.node(2));
        scene.assertWorks();
    }

    @Test
    void aLeaderWithALeaseAndASlowClockIsCutOffWhileAllMembersChange() {
        MembershipScene scene = new MembershipScene(
                3,
                config -> config.alpha() == ALPHA
                        && !config.driverOptions().leases().equals(LeaseTerms.OFF)
                        && config.driftPartsPerMillion(1) < -45_000
                        && config.driftPartsPerMillion(2) > 45_000,
                FaultClass.CLOCK_DRIFT,
                FaultClass.BOUNDED_READS);
        SimulatedNode slow = scene.node(1);
        scene.runMillis(200);
        scene.leader().process().enqueue(driver -> driver.transferLeadership(slow.id()));
        scene.await("the transfer", () -> scene.hasRole(slow, Role.LEADING));
        List<TraceEvent.Link> cut = new ArrayList<>();
        scene.whenever(
                event -> event instanceof TraceEvent.MembershipChanged changed
                        && !changed.history().isComplete(),
                () -> cut.addAll(scene.isolate(slow)));
        scene.complete(scene.node(2), scene.change().onlyVoters(scene.nodes(4, 5, 6)));
        scene.runMillis(500);
        cut.forEach(scene.cluster.network()::restore);
        scene.await("the removal", () -> scene.hasRole(slow, Role.REMOVED));
        scene.assertWorks();
    }

    @Test
    void theSlotOfAChangeIsUnreadableOnOneDiskOrOnAllButOne() {
        for (int[] damaged : new int[][] {{1}, {1, 2, 3}}) {
            MembershipScene scene =
                    new MembershipScene(5, config -> config.alpha() == ALPHA && config.segmentBytesMax > 1 << 20);
            // The change stays in progress until n5 returns. Only n4, which it removes, always keeps the slot.
            scene.node(5).crash(false);
            IntendedChange change = scene.change().onlyVoters(scene.nodes(1, 5)).forced();
            assertInstanceOf(ChangeOutcome.Open.class, scene.ask(scene.node(1), change, 1_500));
            long slot = scene.cluster.history().lastChangeSlot();
            AtomicInteger noticed = new AtomicInteger();
            scene.whenever(
                    event -> event instanceof TraceEvent.Started started
                            && started.remembered().unknown().stream().anyMatch(range -> range.contains(slot)),
                    noticed::incrementAndGet);
            for (SimulatedNode node : scene.nodes(damaged)) {
                node.crash(false);
                corrupt(node, MembershipCommands.change(change.wanted()).payload());
                node.start();
            }
            scene.node(5).start();
            scene.complete(scene.node(5), change);
            assertEquals(damaged.length, noticed.get());
            scene.nodes(2, 3, 4).forEach(MembershipScene::destroy);
            scene.assertWorks();
        }
    }

    /** Overwrites each copy of the bytes in the node's log. */
    private static void corrupt(SimulatedNode node, byte[] bytes) {
        Map<String, byte[]> files = node.disk().copy();
        String original = new String(bytes, ISO_8859_1);
        files.replaceAll((name, content) -> name.endsWith(".log")
                ? new String(content, ISO_8859_1)
                        .replace(original, "?".repeat(bytes.length))
                        .getBytes(ISO_8859_1)
                : content);
        node.disk().rollBack(files);
    }

    @Test
    void anotherNodeContinuesTheRequestOfANodeThatFailedAtAnyStep() {
        // The steps are the feature level, the new learner, the new voter and the completion.
        for (int step = 1; step <= 4; step++) {
            MembershipScene scene = new MembershipScene(3);
            AtomicInteger stepsLeft = new AtomicInteger(step);
            scene.whenever(
                    event -> event instanceof TraceEvent.MembershipChanged && stepsLeft.decrementAndGet() == 0,
                    () -> destroy(scene.node(1)));
            IntendedChange change = scene.change().voter(scene.node(4));
            assertInstanceOf(ChangeOutcome.Open.class, scene.ask(scene.node(1), change, 10_000));
            scene.complete(scene.node(2), change);
            scene.complete(scene.node(3), change);
            assertEquals(change.wanted(), scene.cluster.history().current());
            scene.assertWorks();
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.Notice.TransferFinished;
import io.paxos.internal.protocol.Notice.TransferFinished.Result;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node with a slow or full disk gives up leadership until the disk recovers. */
class SickDiskTest {

    private static final long TIMEOUT_MILLIS = TurnedCluster.TIMING.electionTimeoutMaxMillis();
    private static final long RESIGN_AFTER_MILLIS = 500;
    private static final long WELL_AFTER_MILLIS = 1_800;

    private final TurnedCluster cluster = new TurnedCluster(3);

    private TurnedNode settled() {
        TurnedNode leader = cluster.settle();
        cluster.run(200); // lets every member report its health
        return leader;
    }

    private static Role role(TurnedNode node) {
        return node.driver.status().replica().role();
    }

    private static DiskStatus disk(TurnedNode node) {
        return node.driver.status().disk();
    }

    private boolean someOtherLeads(TurnedNode than) {
        return cluster.nodes.stream().anyMatch(node -> node != than && role(node) == Role.LEADING);
    }

    @Test
    void leaderWithASlowDiskTransfersLeadershipAndRecovers() {
        TurnedNode sick = settled();
        TurnedNode follower = cluster.followers().get(0);
        sick.diskStuck = true;
        List<CommandOutcome> first = follower.submit("first", 60_000);
        long from = cluster.nowMillis;
        cluster.runUntil("another leads", () -> someOtherLeads(sick));
        assertTrue(
                cluster.nowMillis - from <= RESIGN_AFTER_MILLIS + 3 * TIMEOUT_MILLIS,
                "after " + (cluster.nowMillis - from) + " ms");
        assertTrue(cluster.nowMillis - from <= RESIGN_AFTER_MILLIS + 100, "by an offer, not by an election");

        List<CommandOutcome> second = sick.submit("second", 60_000);
        cluster.runUntil("writes continue", () -> !first.isEmpty() && !second.isEmpty());
        assertInstanceOf(CommandOutcome.Applied.class, second.get(0));
        assertFalse(disk(sick).fitToLead());
        assertTrue(disk(sick).reasons().get(0).startsWith("disk slow: oldest write "), disk(sick)::toString);
        assertTrue(sick.driver.isReady(), "the slow node still serves");

        // The new leader fails. The slow node votes, but the third node becomes leader.
        TurnedNode next = cluster.leader();
        sick.diskStuck = false;
        cluster.down.add(next.self.node().number());
        cluster.runUntil("the third one leads", () -> someOtherLeads(next));
        assertNotSame(sick, cluster.leader());

        cluster.run(WELL_AFTER_MILLIS + 20);
        assertEquals(DiskStatus.HEALTHY, disk(sick));
        assertEquals(List.of(), sick.stops);
    }

    @Test
    void aSpikeBelowTheBoundChangesNothing() {
        TurnedNode leader = settled();
        for (int i = 0; i < 5; i++) {
            leader.diskStuck = true;
            leader.submit("x" + i, 60_000);
            cluster.run(RESIGN_AFTER_MILLIS - 20);
            leader.diskStuck = false;
            cluster.run(100);
            assertEquals(DiskStatus.HEALTHY, disk(leader));
        }
        assertSame(leader, cluster.leader());
    }

    /** Every write completes, but exceeds the bound. The node must not lead between these writes. */
    @Test
    void slowDiskDoesNotCountAsHealthyBetweenWrites() {
        TurnedNode limping = settled();
        int changes = 0;
        boolean fit = true;
        for (int i = 0; i < 10; i++) {
            limping.diskStuck = true;
            cluster.leader().submit("x" + i, 60_000);
            cluster.run(RESIGN_AFTER_MILLIS + 50);
            limping.diskStuck = false;
            cluster.run(WELL_AFTER_MILLIS / 2);
            changes += disk(limping).fitToLead() == fit ? 0 : 1;
            fit = disk(limping).fitToLead();
        }
        assertEquals(1, changes);
        assertNotSame(limping, cluster.leader());
    }

    /** Hazard V6: a process pause also delays the pending writes, so their age proves nothing about the disk. */
    @Test
    void aPauseOfTheNodeIsNotTakenForASlowDisk() {
        TurnedNode leader = settled();
        leader.diskStuck = true;
        leader.submit("x", 600_000);
        cluster.tick();
        cluster.nowMillis += 60_000;
        leader.diskStuck = false;
        cluster.run(1_000);
        assertEquals(DiskStatus.HEALTHY, disk(leader));
        assertSame(leader, cluster.leader());
        assertEquals(List.of(), leader.stops);
    }

    @Test
    void leaderStaysIfAllDisksAreSlow() {
        TurnedNode leader = settled();
        Ballot ballot = leader.driver.status().replica().leader();
        List<TurnedNode> oneAfterTheOther = new ArrayList<>(cluster.followers());
        oneAfterTheOther.add(leader);
        for (TurnedNode node : oneAfterTheOther) {
            node.diskStuck = true;
            leader.submit("while " + node.self + " is stuck", 60_000);
            cluster.run(RESIGN_AFTER_MILLIS + 50);
            node.diskStuck = false;
            cluster.run(50);
        }
        cluster.nodes.forEach(node -> assertFalse(disk(node).fitToLead()));
        assertEquals(ballot, leader.driver.status().replica().leader());
        assertEquals(Role.LEADING, role(leader));
    }

    @Test
    void leaderWithAFullDiskTransfersLeadershipAndVotesOnlyWithFreeSpace() {
        TurnedNode full = settled();
        TurnedNode follower = cluster.followers().get(0);
        full.driver.onJournalSpace(false, "no next segment in data/n1");
        long from = cluster.nowMillis;
        cluster.runUntil("another leads", () -> someOtherLeads(full));
        assertTrue(cluster.nowMillis - from <= TIMEOUT_MILLIS, "after " + (cluster.nowMillis - from) + " ms");
        int written = full.unforcedWrites();
        long known = full.driver.status().replica().knownChosen();
        for (int i = 0; i < 20; i++) {
            List<CommandOutcome> outcome = follower.submit("x" + i, 60_000);
            cluster.runUntil("the others continue", () -> !outcome.isEmpty());
        }
        assertEquals(written, full.unforcedWrites());
        assertEquals(known, full.driver.status().replica().knownChosen());
        assertFalse(full.driver.isReady());
        assertEquals(
                List.of("disk full: no next segment in data/n1"), disk(full).reasons());
        assertTrue(full.driver.status().dropped().get(DropReason.JOURNAL_FULL) >= 20);

        full.driver.onJournalSpace(true, "");
        cluster.runUntil("it has everything", () -> full.applied().containsAll(follower.applied()));
        assertTrue(full.driver.isReady());
        assertEquals(List.of(), full.stops);
    }

    @Test
    void memberWithAFullDiskShowsTheNextLeaderThatItRuns() {
        TurnedNode full = settled();
        full.driver.onJournalSpace(false, "full");
        cluster.run(10 * TIMEOUT_MILLIS);
        TurnedNode leader = cluster.nodes.stream()
                .filter(node -> role(node) == Role.LEADING)
                .findFirst()
                .orElseThrow();
        assertEquals(
                List.of(full.driver.status().self().node()),
                leader.driver.status().cluster().members().stateSenders());

        full.driver.onJournalSpace(true, "");
        cluster.run(10 * TIMEOUT_MILLIS);
        assertEquals(List.of(), leader.driver.status().cluster().members().stateSenders());
    }

    /** A follower that drops accepts must not sustain the leader with heartbeat acknowledgements. */
    @Test
    void leaderResignsWhenItsFollowersHaveFullDisks() {
        TurnedNode leader = settled();
        cluster.followers().forEach(node -> node.driver.onJournalSpace(false, "full"));
        cluster.run(2 * TIMEOUT_MILLIS);
        assertEquals(
                List.of(),
                cluster.nodes.stream()
                        .filter(node -> role(node) == Role.LEADING)
                        .toList());
        cluster.nodes.forEach(node -> node.driver.onJournalSpace(true, ""));
        List<CommandOutcome> outcome = leader.submit("x", 60_000);
        cluster.runUntil("it is applied", () -> !outcome.isEmpty());
    }

    @Test
    void transferUnderLoadLosesAndDuplicatesNoCommand() {
        TurnedNode leader = settled();
        TurnedNode wanted = cluster.followers().get(1);
        List<List<CommandOutcome>> outcomes = new ArrayList<>();
        long leaderlessTicks = 0;
        for (int i = 0; i < 100; i++) {
            for (TurnedNode node : cluster.nodes) {
                outcomes.add(node.submit(node.self.node() + ":" + i, 60_000));
            }
            if (i == 50) {
                leader.driver.transferLeadership(wanted.self.node());
            }
            cluster.tick();
            leaderlessTicks += cluster.nodes.stream().anyMatch(node -> role(node) == Role.LEADING) ? 0 : 1;
        }
        assertSame(wanted, cluster.leader());
        assertTrue(leaderlessTicks <= 10, "ticks without a leader: " + leaderlessTicks);
        cluster.runUntil("all are applied", () -> outcomes.stream().noneMatch(List::isEmpty));
        outcomes.forEach(each -> assertInstanceOf(CommandOutcome.Applied.class, each.get(0)));
        assertEquals(300, leader.entries.size());
        assertTrue(leader.notices.contains(new TransferFinished(wanted.self.node(), Result.TAKEN)));
    }

    @Test
    void transferAtAFollowerReportsNotLeading() {
        settled();
        TurnedNode follower = cluster.followers().get(0);
        follower.driver.transferLeadership(null);
        Notice last = follower.notices.get(follower.notices.size() - 1);
        assertEquals(
                Result.NOT_LEADING,
                assertInstanceOf(TransferFinished.class, last).result());
    }

    @Test
    void anOfferThatIsLostIsRepeated() {
        TurnedNode leader = settled();
        int[] offers = {0};
        cluster.lost = sent -> sent.frame().message() instanceof Message.LeadershipOffer && offers[0]++ == 0;
        leader.driver.transferLeadership(null);
        cluster.run(200);
        assertTrue(someOtherLeads(leader));
        assertEquals(2, offers[0]);
    }

    @Test
    void aNodeWhoseWriteWaitsForSpaceDropsAllFramesAndResumes() {
        TurnedNode leader = settled();
        TurnedNode full = cluster.followers().get(0);
        full.diskStuck = true;
        leader.submit("x", 60_000);
        cluster.runUntil("a write waits", () -> full.unforcedWrites() > 0);
        full.driver.onJournalSpace(false, "full");
        cluster.run(29_000);
        assertFalse(full.driver.status().replica().leader().isNone(), "it still receives heartbeats");
        cluster.run(2_000);
        long dropped = full.driver.status().dropped().getOrDefault(DropReason.JOURNAL_FULL, 0L);
        cluster.run(1_000);
        long heartbeats = 1_000 / TurnedCluster.TIMING.heartbeatMillis();
        assertTrue(full.driver.status().dropped().get(DropReason.JOURNAL_FULL) - dropped >= heartbeats - 1);

        full.diskStuck = false;
        full.driver.onJournalSpace(true, "");
        cluster.runUntil(
                "it resumes", () -> full.driver.isReady() && full.applied().contains("x"));
        assertEquals(List.of(), full.stops);
    }
}

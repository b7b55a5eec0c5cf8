// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.RecordLog;
import io.paxos.internal.node.driver.TurnedCluster;
import io.paxos.internal.node.driver.TurnedNode;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.member.ChangeOutcome.Done;
import io.paxos.internal.node.driver.member.ChangeOutcome.Open;
import io.paxos.internal.node.driver.member.ChangeOutcome.Reason;
import io.paxos.internal.node.driver.member.ChangeOutcome.Refused;
import io.paxos.internal.node.driver.state.SnapshotReceiver;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.Peer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Membership changes from the request to its outcome, with real drivers and cores in virtual time. */
class PendingChangesTest {
    private static final MembershipEdits FIRST = MembershipEdits.basedOn(1);
    private static final MembershipEdits ADD_N4 = FIRST.add(n(4), "d:1");
    private static final DriverOptions OPTIONS =
            DriverOptions.of(TurnedCluster.TIMING, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000);

    private TurnedCluster cluster = settled(3);

    private static TurnedCluster settled(int size) {
        TurnedCluster cluster = new TurnedCluster(size, OPTIONS, 16);
        cluster.settle();
        return cluster;
    }

    private static NodeId n(int number) {
        return new NodeId(number);
    }

    private List<ChangeOutcome> begin(int node, MembershipEdits request, long timeoutMillis) {
        List<ChangeOutcome> outcomes = new ArrayList<>();
        cluster.node(node).driver.changeMembership(request, timeoutMillis, outcomes::add);
        return outcomes;
    }

    private <T> T await(List<T> outcomes) {
        cluster.runUntil("an outcome", () -> !outcomes.isEmpty());
        assertEquals(1, outcomes.size());
        return outcomes.get(0);
    }

    private ChangeOutcome ask(int node, MembershipEdits request) {
        return await(begin(node, request, 5_000));
    }

    private Done done(int node, MembershipEdits request) {
        ChangeOutcome outcome = ask(node, request);
        return assertInstanceOf(Done.class, outcome, outcome::toString);
    }

    /** Repeats a request on n1 with a short timeout, so that the outcome reports its progress. */
    private Open progressOf(MembershipEdits request) {
        return assertInstanceOf(Open.class, await(begin(1, request, 1_000)));
    }

    private MembersView view(int node) {
        return cluster.node(node).driver.status().cluster().members();
    }

    private void assertServes(int node) {
        assertInstanceOf(CommandOutcome.Applied.class, await(cluster.node(node).submit("x", 5_000)));
        for (TurnedNode each : cluster.nodes) {
            assertEquals(List.of(), each.stops);
            assertEquals(List.of(), each.divergences);
        }
    }

    /** Returns the age of the state that the node reads, or the failure. */
    private Object read(int node, ReadTask.Kind kind) {
        List<Object> outcomes = new ArrayList<>();
        cluster.node(node).driver.read(new ReadTask(kind, 0, 0, 5_000, new ReadTask.Reader() {
            @Override
            public void read() {}

            @Override
            public void answered(long slot, long ageMillis) {
                outcomes.add(ageMillis);
            }

            @Override
            public void failed(ReadFailure failure) {
                outcomes.add(failure);
            }
        }));
        return await(outcomes);
    }

    @Test
    void newVoterIsALearnerFirstAndEveryMemberGivesTheSameOutcome() {
        MemberId added = cluster.join(4).self;
        Done done = done(2, ADD_N4);
        assertEquals(3, done.membership().version());
        assertEquals(
                new Peer(n(4), added.incarnation(), "d:1", false),
                cluster.node(1).peers.get(3));
        done(1, MembershipEdits.basedOn(3).demote(n(1)));
        cluster.restart(3, 2);
        for (int node = 1; node <= 4; node++) {
            assertEquals(done, ask(node, ADD_N4));
            assertServes(node);
        }
    }

    @Test
    void onlyTheNamedDirectoryGetsTheVote() {
        MemberId running = cluster.join(4).self;
        done(1, FIRST.addLearner(n(4), "d:1"));
        MembershipEdits promotion = MembershipEdits.basedOn(2).promote(n(4));
        progressOf(promotion.onlyWith(
                new MemberId(n(4), new Incarnation(running.incarnation().bits() + 1))));
        assertEquals(2, view(1).history().current().version());
        assertEquals(3, done(1, promotion.onlyWith(running)).membership().version());
    }

    @Test
    void anotherNodeContinuesTheRequestWheneverTheAskedNodeFails() {
        boolean finished = false;
        for (int millis = 10; !finished; millis += 50) {
            cluster = settled(3);
            cluster.join(4);
            int asked = cluster.leader().self.node().number();
            List<ChangeOutcome> first = begin(asked, ADD_N4, 5_000);
            cluster.run(millis);
            finished = !first.isEmpty();
            cluster.down.add(asked);
            assertEquals(3, done(asked % 3 + 1, ADD_N4).membership().version());
            assertEquals("d:1", view(4).addresses().get(n(4)).member());
        }
    }

    @Test
    void wipedVoterReplacesItselfAndItsOldDirectoryStaysOut() {
        MembershipEdits replace = FIRST.replace(n(3));
        assertEquals(ChangeMessages.notReplaced(n(3)), ask(1, replace));
        RecordLog old = cluster.node(3).log;
        MemberId fresh = cluster.join(3).self;
        cluster.tick();
        assertTrue(done(3, replace).membership().isVoter(fresh));
        cluster.down.add(1);
        assertServes(3);

        cluster.down.clear();
        cluster.restart(3, 2, old);
        assertEquals(
                ChangeMessages.alreadyRemoved(n(3), 2),
                ask(1, MembershipEdits.basedOn(2).replace(n(3))));
    }

    @Test
    void oldVotersMayStopAsSoonAsTheMoveIsDone() {
        List.of(4, 5, 6).forEach(cluster::join);
        List<ChangeOutcome> outcomes = begin(1, FIRST.voters(Map.of(n(4), "d:1", n(5), "e:1", n(6), "f:1")), 5_000);
        assertInstanceOf(Done.class, await(outcomes));
        cluster.down.addAll(List.of(1, 2, 3));
        assertServes(4);
        assertEquals(
                List.of(true, true, true, false, false, false),
                cluster.node(4).peers.stream().map(Peer::removed).toList());
    }

    @Test
    void removedNodeCannotChangeTheMembership() {
        int leader = cluster.leader().self.node().number();
        int removed = leader % 3 + 1;
        int other = removed % 3 + 1;
        done(leader, FIRST.remove(n(removed)));
        cluster.run(1_000);
        MembershipEdits second = MembershipEdits.basedOn(2);
        assertEquals(ChangeMessages.NODE_REMOVED, ask(removed, second.remove(n(other))));
        cluster.run(1_000);
        // This change succeeds only if version 2 is still current.
        done(other, second.remove(n(leader)));
    }

    @Test
    void removedLeaderAnswersItsCallersAndRefusesNewOnes() {
        TurnedNode leader = cluster.leader();
        int number = leader.self.node().number();
        List<ChangeOutcome> change = begin(number, FIRST.remove(n(number)), 5_000);
        List<List<CommandOutcome>> commands = new ArrayList<>();
        while (change.isEmpty()) {
            commands.add(leader.submit("c" + commands.size(), 60_000));
            cluster.tick();
        }
        assertInstanceOf(Done.class, await(change));
        cluster.run(1_000);
        List<String> applied = cluster.leader().applied();
        for (int i = 0; i < commands.size(); i++) {
            CommandOutcome outcome = await(commands.get(i));
            if (!(outcome instanceof CommandOutcome.Unknown)) {
                assertEquals(
                        outcome instanceof CommandOutcome.Applied ? 1 : 0, Collections.frequency(applied, "c" + i));
            }
        }
        assertFalse(leader.driver.isReady());
        assertEquals(NodeOutcomes.REMOVED, await(leader.submit("late", 60_000)));
        assertEquals(
                ReadFailure.of(ReadFailure.Kind.CLOSED, NodeOutcomes.NODE_REMOVED),
                read(number, ReadTask.Kind.LINEARIZABLE));
        assertEquals(
                ChangeMessages.NODE_REMOVED,
                ask(number, MembershipEdits.basedOn(2).addLearner(n(4), "")));
    }

    @Test
    void learnerRemovesItselfAndServesAgainWhenItIsAddedBack() {
        cluster.join(4);
        done(1, FIRST.addLearner(n(4), "d:1"));
        assertServes(4);
        done(4, MembershipEdits.basedOn(2).remove(n(4)));
        cluster.run(1_000);
        assertEquals(NodeOutcomes.REMOVED, await(cluster.node(4).submit("x", 1_000)));
        done(1, MembershipEdits.basedOn(3).add(n(4), "d:1"));
        assertServes(4);
    }

    @Test
    void onlyOneOfTwoChangesOfAVersionIsDone() {
        List<ChangeOutcome> one = begin(1, FIRST.demote(n(2)), 5_000);
        List<ChangeOutcome> other = begin(2, FIRST.demote(n(3)), 5_000);
        ChangeOutcome loser = await(one) instanceof Done ? await(other) : await(one);
        assertEquals(
                Reason.STALE_VERSION, assertInstanceOf(Refused.class, loser).reason());
        assertEquals(await(other) instanceof Done, view(1).history().current().isLearner(n(3)));
    }

    @Test
    void changeBetweenTheTwoStepsLeavesALearner() {
        assertEquals(
                new Open(
                        Reason.UNREACHABLE,
                        "n4 is not reachable: was it started with --join and this cluster's name, and is d:1 its"
                                + " address?"),
                ask(1, ADD_N4));
        done(2, MembershipEdits.basedOn(2).demote(n(3)));
        assertEquals(
                new Refused(
                        Reason.STALE_VERSION,
                        "the membership is at version 3, but this change is based on version 1; current voters: n1 n2;"
                                + " added only as learners: n4"),
                ask(1, ADD_N4));
    }

    @Test
    void laggingNodeKeepsTheChangeOpenUntilItHasCaughtUp() {
        cluster.join(4);
        cluster.lost = sent -> sent.to().equals(n(4))
                && (sent.frame().message() instanceof Message.CatchUpPage
                        || sent.frame().message() instanceof Message.ChosenValues);
        List<ChangeOutcome> outcomes = begin(1, ADD_N4, 60_000);
        cluster.run(4_000);
        long lag = cluster.leader().driver.status().applied();
        assertEquals(new Open(Reason.NOT_CAUGHT_UP, "n4 is " + lag + " slots behind"), progressOf(ADD_N4));
        assertEquals(List.of(), outcomes);
        cluster.lost = sent -> false;
        assertInstanceOf(Done.class, await(outcomes));
    }

    @Test
    void joiningNodeFetchesFromAnUnknownMemberAndReportsItsSnapshotProgress() {
        TurnedNode joining = cluster.join(4);
        cluster.lost = sent -> sent.to().equals(n(4))
                && (sent.frame().message() instanceof Message.CatchUpPage
                        || sent.frame().message() instanceof Message.ChosenValues);
        begin(1, ADD_N4, 60_000);
        cluster.run(3_000);
        SnapshotReceiver snapshots = joining.driver.snapshotReceiver();
        snapshots.leader(n(9));
        snapshots.onSnapshotNeeded(new Notice.SnapshotNeeded(n(9), 2));
        SnapshotId id = new SnapshotId(2, 100, 7);
        for (int source : List.of(1, 2, 3, 9)) {
            TurnedNode.Sent asked = joining.sent.remove(0);
            assertEquals(n(source), asked.to());
            long nonce = ((Message.SnapshotRequest) asked.frame().message()).nonce();
            snapshots.onPiece(
                    n(source),
                    new Message.SnapshotPiece(nonce, source == 9 ? id : SnapshotId.NONE, 0, Value.of(new byte[0])));
        }
        snapshots.onStored(id, 43);
        cluster.run(300);
        assertEquals(Map.of(n(4), 43), view(1).snapshotPercent());
        assertTrue(progressOf(ADD_N4).detail().endsWith("slots behind, snapshot 43 %"));

        snapshots.onStored(id, id.bytes());
        cluster.run(300);
        assertTrue(progressOf(ADD_N4).detail().endsWith("slots behind, and installs a snapshot"));
    }

    @Test
    void forcedChangeWithoutAQuorumNamesTheMissingVoterAndIsNotDone() {
        cluster.down.add(3);
        MembershipEdits remove = FIRST.remove(n(2));
        assertEquals(
                new Open(Reason.NO_QUORUM, "of the new voters n1 n3 only n1 is reachable: the cluster would stop"),
                ask(1, remove));
        Open waiting =
                new Open(Reason.CHANGE_IN_PROGRESS, "the change to version 2 is not complete: n3 is not reachable");
        assertEquals(waiting, ask(1, remove.forced()));
        assertEquals(waiting, ask(1, MembershipEdits.basedOn(2).addLearner(n(4), "")));
        assertEquals(
                new Refused(Reason.INVALID, "n2 is not a member; the change to version 2 is not complete"),
                ask(1, MembershipEdits.basedOn(2).remove(n(2))));
        cluster.restart(3, 2);
        done(2, remove);
    }

    @Test
    void invalidChangeIsRefusedWithoutRaisingTheFeatureLevel() {
        assertInvalid("n1 is already a voter", FIRST.add(n(1), ""));
        assertInvalid("n1 is already a member", FIRST.addLearner(n(1), ""));
        assertInvalid("n9 is not a member", FIRST.remove(n(9)));
        assertInvalid("n1 is not a learner", FIRST.promote(n(1)));
        assertInvalid("n9 is not a voter", FIRST.demote(n(9)));
        assertInvalid("n9 is not a voter", FIRST.replace(n(9)));
        assertInvalid("no voter would be left", FIRST.voters(Map.of()));
        assertInvalid("must exceed 4 voters", ADD_N4.quorums(new QuorumSystem.FlexibleSizes(2, 2)));
        assertInvalid("version 1 already has these members and quorums", FIRST);
        cluster.run(1_000);
        assertEquals(0, view(1).history().featureLevel());
    }

    private void assertInvalid(String text, MembershipEdits request) {
        Refused refused = assertInstanceOf(Refused.class, await(begin(1, request, 0)));
        assertEquals(Reason.INVALID, refused.reason());
        assertTrue(refused.detail().contains(text), refused::detail);
    }

    @Test
    void addressesEnterTheLogOnlyAfterTheFirstChangeAndFollowAMove() {
        long applied = cluster.leader().driver.status().applied();
        cluster.node(3).driver.advertise(new NodeAddress("c:1", "c:2"));
        cluster.run(1_000);
        assertEquals(applied, cluster.leader().driver.status().applied());
        ask(1, FIRST.add(n(4), "mistyped:1"));
        ask(1, ADD_N4);
        assertEquals(
                Map.of(n(3), new NodeAddress("c:1", "c:2"), n(4), new NodeAddress("d:1", "")), view(2).addresses());
        cluster.restart(3, 2).driver.advertise(new NodeAddress("moved:1", "moved:2"));
        cluster.runUntil(
                "the new address", () -> cluster.node(1).peers.get(2).address().equals("moved:1"));
    }

    @Test
    void founderThatGainedVotersDoesNotTakeItsStateForCurrent() {
        cluster = settled(1);
        cluster.join(2);
        done(1, FIRST.add(n(2), ""));
        cluster.down.add(2);
        long oldest = 0;
        for (int i = 0; i < 5; i++) {
            oldest = Math.max(oldest, (Long) read(1, ReadTask.Kind.LOCAL));
        }
        assertTrue(cluster.node(1).driver.isLeading());
        assertTrue(oldest > TurnedCluster.TICK_MILLIS, "only heartbeats refresh the age");
    }

    @Test
    void outcomeOfAForgottenOrFutureVersionIsOpen() {
        cluster = settled(1);
        for (int version = 1; version <= MemberTable.VERSIONS_MAX; version++) {
            MembershipEdits base = MembershipEdits.basedOn(version);
            done(1, version % 2 == 1 ? base.addLearner(n(2), "") : base.remove(n(2)));
        }
        assertEquals(
                3, done(1, MembershipEdits.basedOn(2).remove(n(2))).membership().version());
        assertEquals(
                Reason.STALE_VERSION,
                assertInstanceOf(Open.class, ask(1, FIRST.addLearner(n(2), ""))).reason());
        assertEquals(
                Reason.NOT_CAUGHT_UP,
                assertInstanceOf(Open.class, ask(1, MembershipEdits.basedOn(99).remove(n(2))))
                        .reason());
    }

    @Test
    void waitingRequestsAreBoundedAndEndWhenTheNodeCloses() {
        cluster.down.addAll(List.of(2, 3));
        assertEquals(ChangeMessages.NO_LEADER, ask(1, ADD_N4));
        List<ChangeOutcome> first = begin(1, ADD_N4, Long.MAX_VALUE);
        for (int i = 1; i < PendingChanges.WAITING_MAX; i++) {
            begin(1, ADD_N4, Long.MAX_VALUE);
        }
        assertEquals(ChangeMessages.TOO_MANY, ask(1, ADD_N4));
        cluster.run(100);
        cluster.node(1).driver.close();
        assertEquals(List.of(ChangeMessages.NODE_CLOSED), first);
    }

    @Test
    void nodeThatRemovesItselfReportsDoneAlthoughItsStateMachineLags() {
        TurnedNode node = cluster.node(1);
        node.applyStuck = true;
        List<ChangeOutcome> outcomes = begin(1, FIRST.remove(n(1)), 60_000);
        cluster.runUntil("the removal", () -> node.driver.status().replica().role() == ReplicaStatus.Role.REMOVED);
        cluster.run(500);
        node.applyStuck = false;
        assertInstanceOf(Done.class, await(outcomes));
    }

    @Test
    void idleClusterWithTheDefaultAlphaCompletesAChangePromptly() {
        for (int removed = 1; removed <= 3; removed++) {
            cluster = new TurnedCluster(3);
            cluster.settle();
            assertInstanceOf(Done.class, await(begin(1, FIRST.remove(n(removed)), 1_500)));
        }
    }

    @Test
    void wipedFounderStopsWhenItsGrownClusterContactsIt() {
        // Two remaining voters send heartbeats, and a single one only canvasses.
        for (List<Integer> added : List.of(List.of(2, 3), List.of(2))) {
            cluster = settled(1);
            MembershipEdits grow = FIRST;
            for (int node : added) {
                cluster.join(node);
                grow = grow.add(n(node), "");
            }
            done(1, grow);
            TurnedNode wiped = cluster.restart(1, 2, new RecordLog());
            assertTrue(await(wiped.stops).startsWith("this node has founded a second cluster"), wiped.stops::toString);
            assertEquals(List.of(), cluster.node(2).stops);
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.RecordingMachine.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.MembershipOutcome.Done;
import io.paxos.MembershipOutcome.Reason;
import io.paxos.MembershipOutcome.Refused;
import io.paxos.MembershipOutcome.Unknown;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.testing.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Membership changes through the public API, on nodes with real directories in this JVM. */
@Tag("slow")
class ChangeMembershipTest {

    @TempDir
    Path directory;

    private TestCluster<CommandCount> cluster;
    private final AtomicLong increments = new AtomicLong();

    /** Counts its commands. */
    private static final class CommandCount implements StateMachine {
        private long count;

        @Override
        public byte[] apply(Entry entry) {
            count++;
            return query(entry.command());
        }

        @Override
        public byte[] query(byte[] query) {
            return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private void found(int voters) {
        cluster = TestCluster.builder(CommandCount::new)
                .voters(voters)
                .directory(directory)
                .configure(builder -> builder.alpha(64)
                        .heartbeat(Duration.ofMillis(20))
                        .retransmit(Duration.ofMillis(30))
                        .electionTimeout(Duration.ofMillis(200), Duration.ofMillis(300)))
                .start();
        increment(1);
    }

    private PaxosNode start(int number, Consumer<NodeBuilder> settings) {
        return cluster.start(number, new CommandCount(), settings);
    }

    private void join(int... numbers) {
        for (int number : numbers) {
            start(number, builder -> builder.formatIfEmpty(false).join(true));
        }
    }

    private void stop(int... numbers) {
        Arrays.stream(numbers).mapToObj(cluster::node).forEach(cluster::stop);
    }

    private static NodeId id(int number) {
        return new NodeId(number);
    }

    private static List<NodeId> ids(int... numbers) {
        return Arrays.stream(numbers).mapToObj(NodeId::new).toList();
    }

    private MembershipStatus membership(int number) {
        return cluster.node(number).status().membership();
    }

    private MembershipChange edit(int number) {
        return MembershipChange.from(membership(number));
    }

    private MembershipOutcome submit(int number, MembershipChange change) {
        return cluster.node(number).changeMembership(change, TIMEOUT).join();
    }

    private Done complete(int number, MembershipChange change) {
        MembershipOutcome outcome = submit(number, change);
        return assertInstanceOf(
                Done.class,
                outcome,
                () -> outcome + " on " + cluster.node(number).status());
    }

    private void awaitObstacle(int number, MembershipChange change, Reason reason) {
        eventually("the obstacle is " + reason, () -> {
            MembershipOutcome outcome = cluster.node(number)
                    .changeMembership(change, Duration.ofMillis(200))
                    .join();
            return assertInstanceOf(Unknown.class, outcome, outcome::toString).reason() == reason;
        });
    }

    private void awaitRole(int number, NodeStatus.Role role) {
        eventually(
                id(number) + " is " + role, () -> cluster.node(number).status().role() == role);
    }

    /** Submits a command, and checks that every earlier command took effect exactly once. */
    private void increment(int number) {
        byte[] count = cluster.node(number).submitAndWait(bytes("+"), TIMEOUT);
        assertEquals(increments.incrementAndGet(), ByteBuffer.wrap(count).getLong());
    }

    private Done completeUnderLoad(int number, MembershipChange change, int writer) {
        var outcome = cluster.node(number).changeMembership(change, TIMEOUT);
        while (!outcome.isDone()) {
            increment(writer);
        }
        return assertInstanceOf(Done.class, outcome.join(), outcome.join()::toString);
    }

    @Test
    void aNewNodeWaitsUntilItIsAddedAndStartsFromASnapshot() {
        found(2);
        for (int number : new int[] {1, 2, 1, 2}) {
            increment(number);
            cluster.node(number).snapshot().join();
        }
        MembershipChange change = edit(2).add(id(3), "third:7101");
        PaxosNode third = start(3, builder -> builder.join(true).alpha(8).clientAddress("third:7001"));
        assertTrue(third.health().toString().contains("waits to be added"), third.health()::toString);
        assertEquals(Reason.INVALID, ((Refused) submit(3, edit(3).add(id(3)))).reason());

        Done done = completeUnderLoad(2, change, 1);

        assertEquals(3, done.version());
        assertEquals(ids(1, 2, 3), membership(2).voters());
        assertTrue(membership(2).complete());
        assertEquals(done, complete(3, change));
        assertTrue(DetailedStatus.of(third.status()).snapshotSlot() > 0);
        assertEquals(
                Optional.of("third:7101"),
                membership(2).member(id(3)).orElseThrow().address());
        eventually(
                "the client address spreads",
                () -> SessionGateway.of(cluster.node(1).clients())
                        .clientAddress(id(3))
                        .equals(Optional.of("third:7001")));
        eventually(
                "the leader knows every lag",
                () -> cluster.leader().status().membership().members().stream()
                        .allMatch(member ->
                                member.reachable() && member.lagSlots().equals(OptionalLong.of(0))));
        stop(1);
        increment(3);
    }

    @Test
    void aWipedVoterGetsItsVoteBackAndKeepsItAcrossARestartWithJoin() {
        found(3);
        stop(3);
        Path empty = directory.resolve("empty");
        start(3, builder -> builder.directory(empty).join(true));
        completeUnderLoad(1, edit(1).replace(id(3)), 3);
        increment(3);
        stop(3);

        cluster.start(3);
        awaitRole(3, NodeStatus.Role.REMOVED);
        stop(3, 1);
        start(3, builder -> builder.directory(empty).join(true));
        increment(3);
    }

    @Test
    void allVotersAreSwappedAndRestartWithOldOrNewSettings() {
        found(3);
        join(4, 5, 6);
        completeUnderLoad(1, edit(1).voters(ids(4, 5, 6)), 4);
        for (int number = 1; number <= 3; number++) {
            awaitRole(number, NodeStatus.Role.REMOVED);
        }
        stop(1, 2, 3);
        increment(5);
        increment(6);
        cluster.node(5).snapshot().join();
        stop(4, 5, 6);

        join(4);
        start(5, builder -> builder.join(false).voters(ids(4, 5, 6)));
        start(6, builder -> builder.join(false).voters(ids(1, 2, 3)));
        for (int number = 4; number <= 6; number++) {
            increment(number);
            PaxosNode node = cluster.node(number);
            eventually("no problem is reported", () -> node.health().reasons().isEmpty());
        }
        assertThrows(IllegalArgumentException.class, () -> cluster.node(4).transferLeadership(id(1)));
    }

    @Test
    void theLeaderOfTwoRemovesItselfAndMayStopAtOnce() {
        found(2);
        int leader = cluster.leader().status().node().number();
        completeUnderLoad(leader, edit(leader).remove(id(leader)), 3 - leader);
        stop(leader);
        increment(3 - leader);
    }

    @Test
    void aRemovedNodeLearnsItAndRefusesCommandsAlsoAfterARestart() {
        found(3);
        stop(3);
        complete(1, edit(1).remove(id(3)));
        List<String> events = new CopyOnWriteArrayList<>();
        PaxosNode removed = start(
                3,
                builder -> builder.listener(new NodeListener() {
                    @Override
                    public void membershipChanged(MembershipStatus membership) {
                        if (membership.complete()) {
                            events.add(membership.voters().toString());
                        }
                    }

                    @Override
                    public void removed() {
                        events.add("removed");
                    }
                }));
        eventually("the listener is notified", () -> events.contains("removed"));
        assertEquals(List.of("[n1, n2]", "removed"), events);
        assertTrue(SessionGateway.of(removed.clients()).isRemoved());
        assertTrue(removed.health().toString().startsWith("live, not ready: this node was removed"));

        cluster.restart(removed);
        awaitRole(3, NodeStatus.Role.REMOVED);
        var refusal = assertThrows(NodeClosedException.class, () -> increment(3));
        assertTrue(refusal.getMessage().contains("removed"), refusal.getMessage());

        MembershipChange back = edit(1).add(id(3));
        awaitObstacle(1, back, Reason.ALREADY_REMOVED);
        stop(3);
        start(3, builder -> builder.directory(directory.resolve("empty")).join(true));
        complete(2, back);
        stop(1);
        increment(3);
    }

    @Test
    void oneVoterBecomesThreeAndNoLongerReadsAlone() {
        found(1);
        join(2, 3);
        completeUnderLoad(1, edit(1).add(id(2)).add(id(3)), 1);
        stop(2, 3);
        assertThrows(
                PaxosException.class,
                () -> cluster.node(1).queryAndWait(ReadLevel.LINEARIZABLE, bytes(""), Duration.ofMillis(100)));
        join(2);
        increment(2);
    }

    @Test
    void quorumsAndRolesChange() {
        found(3);
        complete(1, edit(1).demote(id(3)));
        awaitRole(3, NodeStatus.Role.LEARNER);
        assertEquals(ids(3), membership(1).learners());
        QuorumSystem allVote = new QuorumSystem.FlexibleSizes(1, 3);
        complete(3, edit(1).promote(id(3)).quorums(allVote));
        assertEquals(allVote, membership(3).quorums());

        stop(3);
        var waiting = cluster.node(1).submit(bytes("+"), TIMEOUT);
        assertThrows(TimeoutException.class, () -> waiting.get(100, TimeUnit.MILLISECONDS));
        cluster.start(3);
        assertEquals(2, ByteBuffer.wrap(waiting.join()).getLong());
    }

    @Test
    void ofTwoOperatorsOneWinsAndTheOtherIsRefused() {
        found(4);
        MembershipChange base = edit(1);
        var first = cluster.node(1).changeMembership(base.remove(id(3)), TIMEOUT);
        var second = cluster.node(2).changeMembership(base.remove(id(4)), TIMEOUT);
        boolean firstWon = first.join() instanceof Done;
        assertInstanceOf(Done.class, (firstWon ? first : second).join());
        assertEquals(Reason.STALE_VERSION, ((Refused) (firstWon ? second : first).join()).reason());
        assertEquals(firstWon ? ids(1, 2, 4) : ids(1, 2, 3), membership(1).voters());
    }

    @Test
    void aChangeWithoutALiveQuorumNeedsForceAndCompletesWhenTheQuorumReturns() {
        found(3);
        stop(3);
        eventually(
                "n3 counts as down",
                () -> cluster.leader()
                                .status()
                                .membership()
                                .member(id(3))
                                .orElseThrow()
                                .silentMillis()
                                .orElse(Long.MAX_VALUE)
                        > 600);
        MembershipChange change = edit(1).remove(id(2));
        awaitObstacle(1, change, Reason.NO_QUORUM);
        var forced = cluster.node(1).changeMembership(change.force(), TIMEOUT);
        eventually(
                "health names the change",
                () -> cluster.node(1).health().toString().contains("version 2 is not complete"));
        assertEquals(
                MemberStatus.Role.LEAVING,
                membership(1).member(id(2)).orElseThrow().role());
        cluster.start(3);
        assertInstanceOf(Done.class, forced.join());
        increment(3);
    }

    @Test
    void anOpenChangeContinuesAfterARestart() {
        found(1);
        MembershipChange change = edit(1).add(id(2));
        awaitObstacle(1, change, Reason.UNREACHABLE);
        PaxosNode first = cluster.node(1);
        var open = first.changeMembership(change, TIMEOUT);
        stop(1);
        Unknown unknown = (Unknown) open.join();
        assertEquals(Reason.CLOSED, unknown.reason());
        assertEquals(unknown, first.changeMembership(change, TIMEOUT).join());

        cluster.start(1);
        join(2);
        assertEquals(3, complete(1, unknown.change()).version());
    }

    @Test
    void invalidChangesAreRefusedWithTheirCause() {
        found(1);
        MembershipChange base = edit(1);
        Map.of(
                        "no voter would be left",
                        base.remove(id(1)),
                        "n7 is not a learner",
                        base.promote(id(7)),
                        "spaces",
                        base.add(id(2), "a b:1"),
                        "does not edit it",
                        base.address(id(1), "a:1"),
                        "base version",
                        base.add(id(2)).baseVersion(-1),
                        "quorum sizes",
                        base.quorums(new QuorumSystem.FlexibleSizes(3, 2)))
                .forEach((cause, change) -> {
                    Refused refused = (Refused) submit(1, change);
                    assertEquals(Reason.INVALID, refused.reason());
                    assertTrue(refused.detail().contains(cause), refused.detail());
                });
        assertEquals(1, membership(1).version());
    }

    @Test
    void nodesJoinAndRejoinAfterEveryFounderHasLeft() {
        found(1);
        join(2, 3, 4);
        MembershipChange move = edit(1).voters(ids(2, 3, 4));
        Done moved = complete(1, move);
        stop(1, 4);
        assertEquals(moved, complete(2, move));

        // The directory was formatted by mistake, so this node first tries to found a cluster.
        Path empty = directory.resolve("empty");
        PaxosNode wiped =
                start(4, builder -> builder.join(false).voters(ids(2, 3, 4)).directory(empty));
        eventually(
                "the members refuse it",
                () -> DetailedStatus.of(wiped.status()).refusedBy().isPresent());
        stop(4);
        start(
                4,
                builder -> builder.join(false)
                        .voters(ids(2, 3, 4))
                        .directory(empty)
                        .join(true));
        start(5, builder -> builder.voters(ids(2)).join(true));
        complete(2, edit(2).replace(id(4)).addLearner(id(5)));
        increment(5);
        complete(5, edit(2).remove(id(5)));
        awaitRole(5, NodeStatus.Role.REMOVED);
        stop(2);
        increment(4);
    }
}

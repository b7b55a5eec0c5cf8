// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.testing.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Tests the full voters A and B, and the witness W, with real nodes. */
@Tag("slow")
@Timeout(120)
class WitnessTest implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int COMMAND_BYTES = 16 << 10;
    private static final Consumer<NodeBuilder> WITNESS =
            node -> node.witness(true).logRetainedBytesMax(1 << 20);

    private static final class Counter implements StateMachine {
        private long count;

        @Override
        public byte[] apply(Entry entry) {
            return ByteBuffer.allocate(Long.BYTES).putLong(++count).array();
        }

        @Override
        public OptionalLong digest() {
            return OptionalLong.of(count);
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

    private final TestCluster<Counter> cluster = TestCluster.builder(Counter::new)
            .voters(3)
            .configure(node -> node.snapshotEverySlots(8))
            .build();

    private PaxosNode a;
    private PaxosNode b;
    private PaxosNode w;

    private void start(Consumer<NodeBuilder> witness) {
        a = cluster.start(1);
        b = cluster.start(2);
        w = cluster.start(3, witness);
        write(b, 1);
        cluster.await(
                "the witness is ready", () -> w.health().isReady() && w.status().applied() > 0);
    }

    @AfterEach
    @Override
    public void close() {
        cluster.close();
    }

    /** Returns the count after the last command. */
    private static long write(PaxosNode node, int commands) {
        long count = 0;
        for (int i = 0; i < commands; i++) {
            count = ByteBuffer.wrap(node.submitAndWait(new byte[COMMAND_BYTES], TIMEOUT))
                    .getLong();
        }
        return count;
    }

    /** A node trims up to its second newest snapshot. A slow disk skips snapshots, so this method requests two. */
    private void writeAndTrim() {
        for (int commands : List.of(39, 1)) {
            write(a, commands);
            long slot = a.catchUp().join().slot();
            for (PaxosNode node : List.of(a, b)) {
                cluster.await("a new snapshot", () -> node.snapshot().join() >= slot);
            }
        }
        cluster.await("both delete their log", () -> floorOf(a) > 20 && floorOf(b) > 20);
    }

    private static long floorOf(PaxosNode node) {
        return DetailedStatus.of(node.status()).floor();
    }

    private void awaitReason(PaxosNode node, String text) {
        cluster.await(text, () -> node.health().reasons().stream().anyMatch(reason -> reason.contains(text)));
    }

    private static void assertRefused(String text, Executable call) {
        Throwable refused = assertThrows(Exception.class, call);
        assertTrue(String.valueOf(refused.getMessage()).contains(text), refused::toString);
    }

    private static MembershipOutcome change(PaxosNode node, UnaryOperator<MembershipChange> edit) {
        return node.changeMembership(
                        edit.apply(MembershipChange.from(node.status().membership())), TIMEOUT)
                .join();
    }

    private static void assertChangeRefused(String text, PaxosNode node, UnaryOperator<MembershipChange> edit) {
        String detail = assertInstanceOf(MembershipOutcome.Refused.class, change(node, edit))
                .detail();
        assertTrue(detail.contains(text), detail);
    }

    @Test
    void writesOfAAndWSurviveTheLossOfAAndARestartOfW() {
        start(WITNESS);
        cluster.stop(b);
        long count = write(a, 40);
        assertTrue(floorOf(a) <= DetailedStatus.of(b.status()).knownChosen()
                && floorOf(w) <= DetailedStatus.of(b.status()).knownChosen());
        cluster.kill(a);
        cluster.kill(w);

        w = cluster.start(3, WITNESS);
        b = cluster.start(2);
        assertEquals(count + 1, write(b, 1));
        cluster.await("B leads", b::isLeader);
    }

    @Test
    void theLogIsDeletedOnceBothFullVotersHaveIt() {
        start(WITNESS);
        write(a, 100); // more than the limit
        cluster.await("all delete their log", () -> floorOf(w) > 70 && floorOf(a) > 70 && floorOf(b) > 70);
        cluster.await("no problem", () -> w.health().reasons().isEmpty());
        assertTrue(DetailedStatus.of(a.status()).divergence().isEmpty()
                && DetailedStatus.of(w.status()).divergence().isEmpty());
    }

    /** Leaves B down, and the witness full. */
    private void fill() {
        start(WITNESS);
        cluster.stop(b);
        write(a, 56);
        awaitReason(w, "the witness n3 nears the limit of the log that it keeps for n2");
        cluster.await(
                "a refusal",
                () -> a.execute(new byte[COMMAND_BYTES], Duration.ofMillis(200)).join() instanceof Outcome.Refused);
        awaitReason(a, "the witness n3 is full, so writes are refused until n2 has caught up");
        Outcome refused = a.execute(new byte[1], Duration.ofMillis(200)).join();
        assertTrue(refused.toString().contains("a witness is full"), refused::toString);
    }

    @Test
    void aFullWitnessPausesWritesUntilTheOtherVoterReturnsEvenAfterItsRestart() {
        fill();
        cluster.stop(w);
        w = cluster.start(3, WITNESS);
        awaitReason(w, "is full");

        b = cluster.start(2);
        write(a, 1);
        cluster.await("no problem", () -> a.health().reasons().isEmpty());
    }

    @Test
    void aVoterStaysReadyAndServesCurrentReadsWhileTheWitnessIsFull() {
        fill();

        ReadResult<String> read = a.read(ReadLevel.LINEARIZABLE, () -> "answer").join();

        assertEquals("answer", read.value());
        cluster.await("n1 is ready", () -> a.health().isReady());
        awaitReason(a, "is full");
    }

    @Test
    void aFullWitnessStillVotesForTheRemovalOfTheLostVoter() {
        fill();
        assertInstanceOf(MembershipOutcome.Done.class, change(a, change -> change.remove(new NodeId(2))));
        write(a, 100);
    }

    @Test
    void aWaitingWriteDoesNotBlockTheReplacementThatAFullWitnessNeeds() {
        fill();
        var waiting = a.execute(new byte[1], TIMEOUT.multipliedBy(2));
        PaxosNode c = cluster.start(4);

        // The address enters the session of A after the write.
        assertInstanceOf(
                MembershipOutcome.Done.class,
                change(a, change -> change.remove(b.node()).add(c.node(), "n4:7101")));
        assertInstanceOf(Outcome.Done.class, waiting.join());
    }

    @Test
    void aFullWitnessThatHasFailedNoLongerPausesWrites() {
        fill();
        cluster.kill(w);
        b = cluster.start(2);

        write(a, 1);
        cluster.await("no problem", () -> a.health().reasons().stream().noneMatch(each -> each.contains("is full")));
    }

    @Test
    void aFullVoterThatIsLostDuringAChangeCanBeRemovedWithForce() {
        start(WITNESS);
        cluster.stop(b);
        PaxosNode c = cluster.start(4, WITNESS);
        assertInstanceOf(MembershipOutcome.Done.class, change(a, change -> change.addLearner(c.node())));
        var _ = a.changeMembership(
                MembershipChange.from(a.status().membership())
                        .remove(w.node())
                        .promote(c.node())
                        .force(),
                TIMEOUT);
        cluster.await(
                "the change is in progress", () -> !a.status().membership().complete());

        assertInstanceOf(
                MembershipOutcome.Done.class,
                change(a, change -> change.remove(b.node()).force()));
        assertEquals(2, write(a, 1));
    }

    @Test
    void aWitnessThatDropsItsLogLetsWritesContinueAndReportsTheRisk() {
        start(WITNESS.andThen(node -> node.witnessDropsLog(true)));
        cluster.stop(b);
        long count = write(a, 100);
        awaitReason(a, "lacks log that n2 needs, so one more loss could lose writes");
        cluster.await("A deletes its log too", () -> floorOf(a) > 20);
        cluster.stop(a);

        b = cluster.start(2);
        assertFalse(b.execute(new byte[1], Duration.ofSeconds(2)).join() instanceof Outcome.Done);
        a = cluster.start(1);
        assertTrue(write(b, 1) > count);
        cluster.await("no problem", () -> w.health().reasons().isEmpty());
    }

    @Test
    void aWitnessThatWasDownSkipsTheDeletedLogWhileOnlyOneFullVoterRuns() {
        start(WITNESS);
        cluster.stop(w);
        writeAndTrim();
        cluster.stop(b);

        w = cluster.start(3, WITNESS);
        long count = write(a, 10);
        cluster.await("W catches up", () -> w.status().applied() == a.status().applied());
        cluster.kill(a);
        b = cluster.start(2);
        assertEquals(count + 1, write(b, 1));
    }

    @Test
    void aWitnessJoinsOnlyUnderItsRole() {
        cluster.startAll();
        a = cluster.node(1);
        write(a, 40);
        cluster.remove(cluster.node(3));
        NodeId id = new NodeId(4);
        try (PaxosNode joining = PaxosNode.builder()
                .cluster(a.cluster())
                .node(id)
                .voters("n1", "n2")
                .join(true)
                .witness(true)
                .directory(cluster.directory(1).resolveSibling("witness"))
                .transport(cluster.network().transport(id))
                .start()) {
            assertChangeRefused("n4 runs as a witness", a, change -> change.add(id));
            assertInstanceOf(MembershipOutcome.Done.class, change(a, change -> change.addWitness(id)));

            assertEquals(
                    List.of(false, false, true),
                    a.status().membership().members().stream()
                            .map(MemberStatus::isWitness)
                            .toList());
            assertChangeRefused("the witnesses alone would be a quorum", a, change -> change.voters(List.of(id)));
            cluster.stop(cluster.node(2));
            assertEquals(41, write(a, 1));
            assertFalse(joining.isLeader());
        }
    }

    @Test
    void aWitnessServesNoClientAndNoBackup() {
        start(WITNESS);
        String refusal = "this node is a witness";
        assertInstanceOf(Outcome.Refused.class, w.execute(new byte[1]).join());
        assertThrows(
                CompletionException.class,
                () -> w.query(ReadLevel.LOCAL, new byte[1]).join());
        assertRefused(refusal, w::reader);
        assertRefused(refusal, () -> SessionGateway.of(w.clients()).attach(new SessionId(0, 1), 1, null));
        assertChangeRefused("n3 is a witness", a, change -> change.demote(w.node()));
        assertChangeRefused(refusal, w, change -> change.remove(a.node()));
        w.snapshot().join();
        assertRefused(
                "belongs to a witness",
                () -> Backup.copy(cluster.directory(3), cluster.directory(3).resolveSibling("backup")));
    }

    @Test
    void aWitnessCausesNoReportOfADivergence() {
        start(WITNESS);
        b = cluster.restart(b); // All members compare their hashes when B opens its session.
        write(b, 1);
        cluster.await(
                "W applies that slot", () -> w.status().applied() >= b.status().applied());
        cluster.stop(b);

        write(a, 2); // The votes of W follow any hashes that it has sent.
        assertTrue(DetailedStatus.of(a.status()).divergence().isEmpty());
    }

    @Test
    void aWitnessDoesNotHoldBackANewRelease() {
        start(WITNESS);

        cluster.await("all run the release", () -> a.status().membership().allRunRelease(0));
        assertFalse(a.status().membership().allRunRelease(1));
        assertTrue(a.status().membership().members().get(2).release().isEmpty());
    }

    @Test
    void aWitnessOffersNoLogToClients() {
        start(WITNESS);

        assertTrue(SessionGateway.of(a.clients()).logReader().isPresent());
        assertTrue(SessionGateway.of(w.clients()).logReader().isEmpty());
    }

    @Test
    void aWitnessGrantsLeasesWithoutASetting() {
        start(WITNESS);
        DriverOptions options = Internals.localOf(w).configuration().settings().options();
        assertEquals(
                options.timing().electionTimeoutMinMillis(), options.leases().leaseMillis());
    }

    @Test
    void theEmptyStateOfAWitnessReachesNoReadAndNoRestore() {
        start(WITNESS);

        assertRefused("this node is a witness", () -> w.catchUp().join());
        cluster.stop(w);
        assertRefused(
                "belongs to a witness",
                () -> Backup.restore(
                        cluster.directory(3),
                        cluster.directory(3).resolveSibling("restored"),
                        new ClusterId("new"),
                        w.node()));
    }

    @Test
    void theSnapshotFilesOfAWitnessAreNoBackup() throws IOException {
        start(WITNESS);
        w.snapshot().join();
        cluster.stop(w);
        assertSnapshotsOfWAreRefused();

        writeAndTrim();
        w = cluster.start(3, WITNESS.andThen(node -> node.snapshotEverySlots(1_000)));
        cluster.await("W receives a snapshot", () -> w.status().applied() > 20);
        cluster.stop(w);
        assertSnapshotsOfWAreRefused();
    }

    private void assertSnapshotsOfWAreRefused() throws IOException {
        Path directory = cluster.directory(3);
        Path restored = directory.resolveSibling("restored");
        for (long slot : SnapshotSource.slotsIn(new FileStorage(directory))) {
            Path file = directory.resolve(SnapshotSource.fileOf(slot));
            String refusal = file + " is the snapshot of a witness, which has no state; use a full member";
            assertRefused(refusal, () -> Backup.verify(file));
            assertRefused(refusal, () -> Backup.restore(file, restored, new ClusterId("new"), w.node()));
        }
        assertFalse(SnapshotSource.slotsIn(new FileStorage(directory)).isEmpty() || Files.exists(restored));
    }

    @Test
    void aWitnessKnowsNoOutcome() {
        start(WITNESS);
        var token = new CommandToken(
                new SessionId(2, DetailedStatus.of(b.status()).incarnation().bits()), 1, 2);
        cluster.await(
                "all apply it",
                () -> Math.min(a.status().applied(), w.status().applied())
                        >= b.status().applied());
        assertFalse(a.ask(token, TIMEOUT).join() instanceof Outcome.Unknown);
        assertInstanceOf(Outcome.Unknown.class, w.ask(token, TIMEOUT).join());
    }

    @Test
    void aWitnessThatWasDownNoticesItsRemovalAfterTheOthersHaveDeletedTheirLog() {
        start(WITNESS);
        cluster.stop(w);
        assertInstanceOf(MembershipOutcome.Done.class, change(a, change -> change.remove(w.node())));
        writeAndTrim();
        w = cluster.start(3, WITNESS);
        awaitReason(w, "this node was removed");
    }

    @Test
    void aDirectoryKeepsItsRole() {
        start(WITNESS);
        cluster.stop(w);
        cluster.stop(b);
        assertRefused(
                "belongs to a witness; a change of role needs a new directory", () -> cluster.start(3, node -> {}));
        assertRefused("belongs to a full member", () -> cluster.start(2, WITNESS));
    }

    @Test
    void aClusterWhoseWitnessesAreAQuorumIsNotFounded() {
        a = cluster.start(1);
        cluster.start(2, WITNESS);
        cluster.start(3, WITNESS);
        awaitReason(a, "the witnesses alone would be a quorum");
    }
}

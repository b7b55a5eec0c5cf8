// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static io.paxos.internal.protocol.Given.D;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.ReaderGrant;
import io.paxos.internal.message.Message.ReaderReport;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.ChangingCluster.Packet;
import io.paxos.internal.protocol.Notice.LocalReadPoint;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the leases of local readers (hazard P27). A leads, and C is the reader. So is the learner D. */
class LocalReadersTest {

    private static final long LEASE_MILLIS = 300;
    private static final long HEARTBEAT_MILLIS = Timing.DEFAULT.heartbeatMillis();
    private static final LeaseTerms TERMS =
            LeaseTerms.of(LEASE_MILLIS, 5_000).withLocalReaders(List.of(C.node(), D.node()));

    private final ChangingCluster cluster = new ChangingCluster(Given.members(3, Given.MAJORITY, 4), TERMS);

    LocalReadersTest() {
        await(() -> pointOf(C) != null);
    }

    /** Returns null if the member holds no lease. */
    private @Nullable LocalReadPoint pointOf(MemberId reader) {
        int before = cluster.notices(reader, LocalReadPoint.class).size();
        cluster.step(reader, new Event.ReadPointWanted(1, true));
        List<LocalReadPoint> points = cluster.notices(reader, LocalReadPoint.class);
        return points.size() > before ? points.get(before) : null;
    }

    /** Runs the cluster, and checks the readers' invariant after each step. */
    private void await(BooleanSupplier condition) {
        cluster.await(() -> {
            Stream.of(C, D)
                    .filter(cluster::isRunning)
                    .map(this::pointOf)
                    .filter(Objects::nonNull)
                    .forEach(point -> {
                        long covered = point.point() + point.inFlight().size();
                        assertTrue(covered >= cluster.log().length(), () -> point + " misses a slot: " + cluster);
                    });
            return condition.getAsBoolean();
        });
    }

    /** Returns how long the leader needs to learn a new command. */
    private long writeMillis() {
        long began = cluster.nowMillis();
        long before = cluster.knownChosen(A);
        cluster.submit(A);
        await(() -> cluster.knownChosen(A) > before);
        return cluster.nowMillis() - began;
    }

    private static boolean touches(Packet packet, MemberId member) {
        return packet.from().equals(member) || packet.to().equals(member);
    }

    /** Records the grants that C would get, and drops them. */
    private List<ReaderGrant> interceptGrants() {
        List<ReaderGrant> grants = new ArrayList<>();
        cluster.lose(packet -> packet.message() instanceof ReaderGrant grant && grants.add(grant));
        await(() -> !grants.isEmpty());
        return grants;
    }

    private void deliver(MemberId from, MemberId to, Message message) {
        cluster.step(to, new Event.MessageArrived(from, message));
    }

    /** Lets A lead at a new ballot, and returns its earlier one. */
    private Ballot replaceBallot() {
        Ballot earlier = cluster.replica(A).status().promised();
        Ballot stranded = Given.ballot(earlier.round() + 1, B);
        deliver(B, A, new Message.HeartbeatAck(earlier, 1, stranded, Ballot.NONE, 0, true));
        await(() -> cluster.replica(C).status().leader().isAbove(stranded));
        await(cluster.after(LEASE_MILLIS));
        return earlier;
    }

    @Test
    void onlyListedMembersGetALease() {
        await(cluster.after(LEASE_MILLIS));
        assertNull(pointOf(B));
        assertEquals(List.of(new Notice.ReaderLeaseChanged(true)), cluster.notices(C, Notice.ReaderLeaseChanged.class));
    }

    @Test
    void aReadConsidersTheProposalsInFlight() {
        long before = cluster.knownChosen(C);
        cluster.lose(packet -> packet.message() instanceof Message.Accepted);
        cluster.submit(A);
        await(cluster.after(2 * HEARTBEAT_MILLIS));

        LocalReadPoint point = Objects.requireNonNull(pointOf(C));
        assertEquals(before, point.point()); // The renewals have not raised it.
        assertEquals(
                List.of(before + 1),
                point.inFlight().stream().map(Proposal::slot).toList());
    }

    @Test
    void aSilentReaderDelaysWritesOnceForOneLease() {
        assertEquals(0, writeMillis());
        cluster.lose(packet -> touches(packet, C));

        long millis = writeMillis();
        assertTrue(millis >= LEASE_MILLIS - HEARTBEAT_MILLIS && millis <= LEASE_MILLIS + HEARTBEAT_MILLIS, "" + millis);
        assertNull(pointOf(C));
        assertEquals(0, writeMillis());
    }

    @Test
    void aReaderThatAsksButGetsNoProposalsWaitsLongerEachTime() {
        for (int i = 0; i < 3; i++) {
            cluster.lose(
                    packet -> packet.message() instanceof Accept && packet.to().equals(C));
            assertTrue(writeMillis() <= LEASE_MILLIS / 2 + HEARTBEAT_MILLIS);
            cluster.heal();
            long began = cluster.nowMillis();
            await(() -> pointOf(C) != null);
            assertTrue(cluster.nowMillis() - began >= (LEASE_MILLIS << (i + 1)) - HEARTBEAT_MILLIS);
        }
        assertEquals(
                List.of(600L, 1_200L, 2_400L),
                cluster.notices(A, Notice.ReaderIsLate.class).stream()
                        .map(Notice.ReaderIsLate::waitMillis)
                        .toList());
    }

    @Test
    void aReaderThatClosesDelaysNoWrite() {
        cluster.step(C, new Event.Closing());
        assertNull(pointOf(C));
        cluster.stop(C);

        assertEquals(0, writeMillis());
    }

    @Test
    void aReaderThatLagsGetsNoLease() {
        cluster.stop(C);
        var _ = writeMillis();
        cluster.lose(packet -> packet.message() instanceof Message.CatchUpPage);
        cluster.start(C);
        await(cluster.after(10 * LEASE_MILLIS));
        assertNull(pointOf(C));

        cluster.heal();
        await(() -> pointOf(C) != null);
    }

    @Test
    void aLearnerGetsTheProposalsAndTheirRetransmissions() {
        cluster.addLearners(A, D);
        await(() -> pointOf(D) != null);
        assertEquals(0, writeMillis());

        List<Packet> lost = new ArrayList<>();
        cluster.lose(packet ->
                packet.message() instanceof Accept && packet.to().equals(D) && lost.isEmpty() && lost.add(packet));
        assertEquals(Timing.DEFAULT.retransmitMillis(), writeMillis());
        assertNotNull(pointOf(D));
    }

    @Test
    void aFirstGrantNamesTheHighestProposedSlot() {
        cluster.lose(packet -> packet.message() instanceof Accept);
        cluster.submit(A);
        cluster.step(C, new Event.PauseDetected());
        assertNull(pointOf(C));

        await(() -> pointOf(C) != null);
        assertEquals(
                cluster.knownChosen(A) + 1, Objects.requireNonNull(pointOf(C)).point());
    }

    @Test
    void aLeaseCountsFromTheRequest() {
        ReaderGrant grant = interceptGrants().get(0);
        await(cluster.after(100));
        deliver(A, C, grant);

        assertEquals(
                grant.askedMillis() + TERMS.leaderMillis(),
                Objects.requireNonNull(pointOf(C)).leaseEndMillis());
    }

    @Test
    void aGrantOfAnEarlierTenureOrProcessIsIgnored() {
        ReaderGrant grant = interceptGrants().get(0);
        cluster.step(C, new Event.PauseDetected());
        deliver(A, C, grant);
        assertNull(pointOf(C));

        cluster.start(C);
        await(cluster.after(2 * HEARTBEAT_MILLIS));
        deliver(A, C, grant);
        assertNull(pointOf(C));
    }

    @Test
    void aLateReportOfAnEarlierTenureEndsNoLease() {
        ReaderGrant old = interceptGrants().get(0);
        cluster.heal();
        cluster.step(C, new Event.PauseDetected());
        await(() -> pointOf(C) != null);

        cluster.lose(packet -> touches(packet, C));
        deliver(C, A, new ReaderReport(old.ballot(), old.tenure(), 1_000, false, 0));
        assertTrue(writeMillis() > LEASE_MILLIS / 2);
    }

    @Test
    void aRequestIsAnsweredOnlyByARoundThatBeganAfterIt() {
        List<Packet> answers = new ArrayList<>();
        cluster.lose(packet -> packet.message() instanceof Message.ReadRoundAnswer && answers.add(packet));
        await(() -> !answers.isEmpty());
        await(cluster.after(LEASE_MILLIS));
        assertNull(pointOf(C));

        deliver(answers.get(0).from(), A, answers.get(0).message());
        await(cluster.after(1));
        assertNull(pointOf(C));
    }

    @Test
    void aRoundWithoutALeaseGrantsNoneToReaders() {
        List<Packet> answers = new ArrayList<>();
        cluster.lose(packet -> packet.message() instanceof Message.ReadRoundAnswer && answers.add(packet));
        BooleanSupplier hasEnded = cluster.after(2 * LEASE_MILLIS);
        await(() -> {
            if (!answers.isEmpty() && answers.remove(0).message() instanceof Message.ReadRoundAnswer answer) {
                deliver(B, A, new Message.ReadRoundAnswer(answer.ballot(), answer.round(), false));
            }
            return hasEnded.getAsBoolean();
        });
        assertNull(pointOf(C));
    }

    @Test
    void aLeaderPromisesNoOtherMemberWhileAReaderMayHoldALease() {
        Ballot own = cluster.replica(A).status().promised();
        Message prepare = new Message.Prepare(Given.ballot(own.round() + 1, B), 1, 1);
        cluster.stop(C);
        deliver(B, A, prepare);
        assertEquals(own, cluster.replica(A).status().promised());

        await(cluster.after(LEASE_MILLIS + HEARTBEAT_MILLIS));
        deliver(B, A, prepare);
        assertEquals(B, cluster.replica(A).status().promised().owner());
    }

    @Test
    void aLeaseOutlastsTheBallotOfItsLeader() {
        Ballot own = cluster.replica(A).status().promised();
        Ballot stranded = Given.ballot(own.round() + 1, B);
        cluster.lose(packet -> touches(packet, C));
        deliver(B, A, new Message.HeartbeatAck(own, 1, stranded, Ballot.NONE, 0, true));

        long before = cluster.knownChosen(A);
        await(() -> cluster.replica(A).status().promised().isAbove(stranded));
        assertNotNull(pointOf(C));
        await(() -> cluster.knownChosen(A) > before);
        assertNull(pointOf(C));
    }

    @Test
    void aTransferRevokesTheLeasesAtOnce() {
        await(cluster.after(LEASE_MILLIS));
        long began = cluster.nowMillis();
        cluster.step(A, new Event.TransferRequested(B.node()));
        await(() -> cluster.role(B) == ReplicaStatus.Role.LEADING);

        assertTrue(cluster.nowMillis() - began <= HEARTBEAT_MILLIS);
        await(() -> pointOf(C) != null);
    }

    @Test
    void aTransferWaitsForTheLeaseOfASilentReader() {
        await(cluster.after(LEASE_MILLIS));
        cluster.lose(packet -> touches(packet, C));
        cluster.step(A, new Event.TransferRequested(B.node()));
        await(() -> cluster.role(B) == ReplicaStatus.Role.LEADING);

        assertNull(pointOf(C));
    }

    @Test
    void aMembershipChangeWaitsForTheEndOfAllLeases() {
        cluster.addLearners(A, Given.E);
        await(() -> pointOf(C) != null);
        cluster.lose(packet -> packet.message() instanceof ReaderGrant grant && grant.leaseMillis() == 0);

        cluster.choose(A, cluster.next(B, Given.E));
        assertNull(pointOf(C));
        await(cluster.log()::isComplete);
    }

    /** The voters that are about to take over have granted no lease. */
    @Test
    void noLeaseIsGrantedWhileTheVotersChange() {
        cluster.addLearners(A, Given.E);
        cluster.choose(A, cluster.next(A, C, Given.E));
        cluster.lose(packet -> packet.message() instanceof Message.Accepted);
        assertNull(pointOf(C));

        await(cluster.after(3 * HEARTBEAT_MILLIS));

        assertTrue(cluster.knownChosen(A) < cluster.replica(A).history().effectiveFrom());
        assertNull(pointOf(C));
    }

    /** Its keys could differ from those of the proposal that the leader is waiting for. */
    @Test
    void aLateProposalOfAnEarlierBallotIsNotConfirmed() {
        Ballot earlier = replaceBallot();

        deliver(A, C, new Accept(Given.proposal(cluster.knownChosen(C) + 1, earlier, "late")));

        assertEquals(List.of(), Objects.requireNonNull(pointOf(C)).inFlight());
    }

    @Test
    void aLateRequestAtAnEarlierBallotDelaysNoWrite() {
        Ballot earlier = replaceBallot();

        deliver(C, A, new ReaderReport(earlier, new Message.Tenure(7, 1), cluster.knownChosen(A), true, 0));
        await(cluster.after(1));

        assertEquals(0, writeMillis());
    }

    @Test
    void aNewTenureConfirmsNoProposalOfTheLastOne() {
        await(cluster.after(LEASE_MILLIS));
        long chosen = cluster.knownChosen(C);
        deliver(
                A,
                C,
                new Accept(
                        Given.proposal(chosen + 1, cluster.replica(A).status().promised(), "x")));
        List<ReaderReport> requests = new ArrayList<>();
        cluster.lose(
                packet -> packet.message() instanceof ReaderReport report && report.asks() && requests.add(report));

        cluster.step(C, new Event.PauseDetected());
        await(cluster.after(2 * HEARTBEAT_MILLIS));

        assertEquals(chosen, requests.get(requests.size() - 1).received());
    }

    @Test
    void aReaderConfirmsNoProposalAfterAGap() {
        await(cluster.after(LEASE_MILLIS));
        long chosen = cluster.knownChosen(C);
        List<ReaderReport> reports = new ArrayList<>();
        cluster.lose(packet -> packet.message() instanceof ReaderReport report && reports.add(report));

        deliver(
                A,
                C,
                new Accept(
                        Given.proposal(chosen + 2, cluster.replica(A).status().promised(), "x")));
        await(cluster.after(1));

        assertEquals(
                List.of(chosen),
                reports.stream().map(ReaderReport::received).distinct().toList());
    }

    @Test
    void aReaderWithTooManyProposalsGivesUpItsLease() {
        Ballot ballot = cluster.replica(A).status().promised();
        long first = cluster.knownChosen(C) + 2;
        for (int i = 0; i < ProtocolLimits.DEFAULT.openVotesMax(); i++) {
            deliver(A, C, new Accept(Given.proposal(first + i, ballot, "x")));
        }
        assertNotNull(pointOf(C));

        deliver(A, C, new Accept(Given.proposal(first - 1, ballot, "x")));

        assertNull(pointOf(C));
    }

    @Test
    void slowGrantsCauseOneWarning() {
        ReaderGrant grant = interceptGrants().get(0);
        await(cluster.after(200));
        for (int i = 0; i < 50; i++) {
            deliver(A, C, grant);
        }
        assertEquals(
                List.of(new Notice.ReaderGrantsAreSlow(200)), cluster.notices(C, Notice.ReaderGrantsAreSlow.class));
    }
}

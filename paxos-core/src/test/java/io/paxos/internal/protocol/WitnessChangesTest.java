// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.message.ChangeObstacle;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.model.Membership;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the rules of the protocol for a witness W (hazard M15). */
class WitnessChangesTest {

    private static final MemberId W = new MemberId(new NodeId(7), Incarnation.ofWitness(-1));

    private final ChangingCluster cluster = ChangingCluster.of(3, 4);

    @Test
    void everyQuorumNeedsAFullVoter() {
        for (QuorumSystem quorums :
                List.of(new QuorumSystem.FlexibleSizes(3, 1), new QuorumSystem.FlexibleSizes(1, 3))) {
            assertThrows(
                    IllegalArgumentException.class, () -> new Membership(1, List.of(A, B, W), List.of(), quorums, 4));
        }
    }

    @Test
    void aWitnessStartsNoElection() {
        cluster.addLearners(A, W);
        cluster.change(A, cluster.next(A, B, W));
        cluster.stop(A);
        cluster.lose(packet -> packet.from().equals(B) && packet.message() instanceof Canvass);
        cluster.run(3_000);
        assertEquals(ReplicaStatus.Role.FOLLOWER, cluster.role(W));

        cluster.heal();
        assertEquals(B, cluster.awaitService(B, W));
    }

    @Test
    void aWitnessThatDoubtsTheVotersDoesNotCanvass() {
        cluster.addLearners(A, W);
        cluster.change(A, cluster.next(A, B, W));
        cluster.await(() -> cluster.role(W) == ReplicaStatus.Role.FOLLOWER);
        cluster.stop(A, B);

        cluster.step(W, new Event.VotersUncertain(true));
        cluster.run(3_000);

        assertEquals(ReplicaStatus.Role.FOLLOWER, cluster.role(W));
    }

    @Test
    void aWitnessThatWasCutOffNoticesItsRemoval() {
        cluster.addLearners(A, W);
        cluster.change(A, cluster.next(A, B, W));
        cluster.awaitService(A, B, W);
        cluster.lose(packet -> packet.to().equals(W));
        cluster.change(A, cluster.next(A, B));
        cluster.run(1_000);

        cluster.heal();
        cluster.run(1_000);

        assertEquals(ReplicaStatus.Role.REMOVED, cluster.role(W));
    }

    @Test
    void aChangeWaitsUntilMostFullVotersAreCaughtUp() {
        cluster.addLearners(A, W);
        cluster.stop(B);
        cluster.request(A, cluster.next(A, B, W), false, cluster.after(3_000));

        List<Notice.ChangeDeferred> answers = cluster.notices(A, Notice.ChangeDeferred.class);
        assertEquals(
                ChangeObstacle.NOT_CAUGHT_UP,
                answers.get(answers.size() - 1).answer().reason());
        assertEquals(B.node(), answers.get(answers.size() - 1).answer().node());
    }

    @Test
    void aWitnessDoesNotStandInForTheSecondCopyOfTheState() {
        cluster.addLearners(A, W);
        cluster.stop(B);
        Membership next = cluster.next(A, B, W);
        cluster.request(A, next, true, () -> cluster.log().latest().equals(next));
        cluster.run(3_000);
        assertFalse(cluster.log().isComplete()); // C must not be deleted yet.

        cluster.start(B);
        cluster.await(cluster.log()::isComplete);
        cluster.stop(A, C);
        assertEquals(B, cluster.awaitService(B, W));
    }

    @Test
    void onlyTheForcedRemovalOfTheMissingFullVoterEndsTheWaitForIt() {
        cluster.addLearners(A, W);
        cluster.stop(B);
        Membership stuck = cluster.next(A, B, W);
        cluster.request(A, stuck, true, () -> cluster.log().latest().equals(stuck));

        cluster.request(A, cluster.next(A, W), false, cluster.after(1_000));
        cluster.request(A, cluster.next(A, B), true, cluster.after(1_000));
        assertFalse(cluster.log().isComplete());

        Membership next = cluster.next(A, W);
        cluster.request(A, next, true, () -> cluster.log().latest().equals(next));
        cluster.await(cluster.log()::isComplete);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static io.paxos.internal.protocol.Given.A;
import static io.paxos.internal.protocol.Given.B;
import static io.paxos.internal.protocol.Given.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which progress reports let a change start or complete. The leader A receives only the reports of the test. */
class ChangeReportsTest {
    private final ChangingCluster cluster = ChangingCluster.of(3, 4);

    @Test
    void aVoterWithAHigherPromiseDoesNotExcludeOldReleases() {
        Membership next = cluster.next(A, B);
        dropReports();
        cluster.request(A, next, true, cluster.after(200));
        cluster.stop(B); // it has not made the promise that the test reports
        report(B, cluster.log().length(), Given.ballot(9, C));
        cluster.request(A, next, true, cluster.after(200));
        assertEquals(1, cluster.log().latest().version());

        report(B, cluster.log().length(), leaderBallot());
        cluster.request(A, next, true, cluster.after(200));
        assertEquals(next, cluster.log().latest());
    }

    @Test
    void aCompletionNeedsAPhase2QuorumThatStoresTheLastOldSlot() {
        cluster.choose(A, cluster.next(List.of(A, B, C), List.of(), new QuorumSystem.FlexibleSizes(2, 3)));
        dropReports();
        cluster.run(200);
        long lastOldSlot = cluster.log().effectiveFrom() - 1;
        report(B, lastOldSlot, leaderBallot());
        report(C, lastOldSlot - 1, leaderBallot());
        cluster.run(200);
        assertFalse(cluster.log().isComplete());

        report(C, lastOldSlot, leaderBallot());
        cluster.run(200);
        assertTrue(cluster.log().isComplete());
    }

    private void dropReports() {
        cluster.lose(packet -> packet.message() instanceof DurableProgress);
    }

    private Ballot leaderBallot() {
        return cluster.replica(A).status().promised();
    }

    private void report(MemberId voter, long prefix, Ballot promised) {
        DurableProgress progress = new DurableProgress(prefix, MembershipHistory.FEATURE_LEVEL, promised, 0, 0);
        cluster.step(A, new Event.MessageArrived(voter, progress));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Three nodes whose transports report the end of the leader's process. */
class EndedPeerTest {
    private final TurnedCluster cluster = new TurnedCluster(3);
    private final TurnedNode leader = cluster.settle();
    private final List<TurnedNode> followers = cluster.followers();

    private void reportTo(TurnedNode follower, long boot) {
        follower.driver.onPeerEnded(new Introduction(new ClusterId("test"), leader.self, boot));
    }

    private Ballot leaderOf(TurnedNode node) {
        return node.driver.status().replica().leader();
    }

    @Test
    void aCommandForAnEndedLeaderIsAppliedWithinAQuarterOfTheElectionTimeout() {
        cluster.down.add(leader.self.node().number());
        followers.get(1).submit("x", 10_000);
        cluster.tick();

        followers.forEach(follower -> reportTo(follower, 1));
        cluster.run(TurnedCluster.TIMING.electionTimeoutMaxMillis() / 4);

        followers.forEach(follower -> assertEquals(List.of("x"), follower.applied()));
    }

    @Test
    void reportsOfABrokenLinkDeposeNoLeaderThatAMajorityReaches() {
        Ballot ballot = leaderOf(leader);
        NodeId cutOff = followers.get(0).self.node();
        cluster.lost = sent -> sent.to().equals(cutOff) && sent.frame().sender().equals(leader.self);

        for (int i = 0; i < 100; i++) {
            reportTo(followers.get(0), 1);
            cluster.run(30);
        }

        assertEquals(ballot, leaderOf(followers.get(1)));
        assertEquals(ballot, followers.get(0).driver.status().replica().promised());
    }

    @Test
    void aLateReportOnAnEarlierProcessIsIgnored() {
        int number = leader.self.node().number();
        TurnedNode restarted = cluster.restart(number, 2);
        cluster.lost = sent -> sent.frame().message() instanceof Message.Canvass
                && !sent.frame().sender().equals(leader.self);
        cluster.runUntil(
                "it leads again",
                () -> followers.stream()
                        .allMatch(follower -> leaderOf(follower).equals(leaderOf(restarted))
                                && !leaderOf(follower).isNone()));
        Ballot ballot = leaderOf(restarted);

        followers.forEach(follower -> reportTo(follower, 1));
        assertEquals(ballot, leaderOf(followers.get(0)));

        reportTo(followers.get(0), 2);
        assertEquals(Ballot.NONE, leaderOf(followers.get(0)));
    }
}

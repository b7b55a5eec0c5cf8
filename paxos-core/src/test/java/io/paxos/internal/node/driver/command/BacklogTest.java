// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.TurnedCluster;
import io.paxos.internal.node.driver.TurnedNode;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.FoundingId;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower whose forwarded commands stay on a slow link to the leader. */
class BacklogTest {
    private final TurnedCluster cluster = new TurnedCluster(3);
    private final TurnedNode leader = cluster.settle();
    private final TurnedNode follower = cluster.followers().get(0);
    private final List<Message> forwards = new ArrayList<>();

    @BeforeEach
    void slowDownTheLink() {
        leader.backlogged = Set.of(follower.self.node());
        cluster.run(100);
        cluster.lost = sent -> sent.frame().message() instanceof Message.Forward forward && forwards.add(forward);
    }

    @Test
    void bothEndsNameTheSlowLinkWhileItLasts() {
        assertEquals(List.of(), follower.driver.status().cluster().slowPeers());
        cluster.run(300);
        assertEquals(
                List.of(follower.self.node()), leader.driver.status().cluster().slowPeers());
        assertEquals(
                List.of(leader.self.node()), follower.driver.status().cluster().slowPeers());
        leader.backlogged = Set.of();
        cluster.run(400);
        assertEquals(List.of(), follower.driver.status().cluster().slowPeers());
    }

    @Test
    void aLargeCommandIsForwardedAgainOnlyAfterTheBacklog() {
        follower.submit("x".repeat(2_000), 60_000);
        cluster.run(5_000);
        assertEquals(1, forwards.size());
        leader.backlogged = Set.of();
        cluster.runUntil("the command is resent", () -> forwards.size() == 2);
    }

    @Test
    void aSmallCommandIsForwardedAgainDespiteTheBacklog() {
        follower.submit("x", 60_000);
        cluster.run(2_000);
        assertTrue(forwards.size() > 1, forwards::toString);
    }

    @Test
    void aRefusedCommandIsForwardedAgainOnlyAfterTheBacklog() {
        follower.submit("x".repeat(2_000), 60_000);
        cluster.run(1_000);
        Command refused = ((Message.Forward) forwards.get(0)).commands().get(0);
        Message refusal = new Message.ForwardRefused(
                Message.RefusalReason.OVERLOADED, refused.sequence(), follower.self, Ballot.NONE, 0);
        FoundingId founding = leader.log.recover(leader.self, 1).founding().id();
        follower.inbox.add(new MessageFrame(founding, 0, leader.self, 1, refusal));
        cluster.run(5_000);
        assertEquals(1, forwards.size());
        leader.backlogged = Set.of();
        cluster.runUntil("the command is resent", () -> forwards.size() == 2);
    }

    @Test
    void aClientsRepetitionOfALargeCommandIsDroppedDuringTheBacklog() {
        Command large = new Command(
                Command.Kind.COMMAND, new SessionId(0, 7), 1, 2, 1, new byte[ForwardedCommands.LARGE_BYTES_MIN]);
        for (int copies = 0; copies < 3; copies++) {
            follower.driver.submitForClients(List.of(large));
            cluster.run(1_000);
        }
        assertEquals(1, forwards.size());
        leader.backlogged = Set.of();
        cluster.run(400);
        follower.driver.submitForClients(List.of(large));
        cluster.run(20);
        assertEquals(2, forwards.size());
    }

    @Test
    void aCommandThatWaitsForTheLinkUntilItsDeadlineFailsAsOverloaded() {
        refuseAClientsCommand();
        List<CommandOutcome> outcomes = follower.submit("x".repeat(2_000), 500);
        cluster.run(600);
        assertEquals(List.of(NodeOutcomes.OVERLOADED), outcomes);
        assertEquals(1, forwards.size());
    }

    @Test
    void aClientWhoseCommandMustWaitForTheLinkIsRefused() {
        Command large = refuseAClientsCommand();
        follower.notices.clear();
        follower.driver.submitForClients(List.of(large));
        cluster.run(20);
        assertEquals(
                List.of(new Notice.CommandsRefused(
                        large.session(), large.sequence(), Message.RefusalReason.OVERLOADED)),
                follower.notices);
        assertEquals(1, forwards.size());
    }

    /** Forwards a large command of a client, and delivers the leader's refusal. Returns the command. */
    private Command refuseAClientsCommand() {
        Command large = new Command(
                Command.Kind.COMMAND, new SessionId(0, 7), 1, 2, 1, new byte[ForwardedCommands.LARGE_BYTES_MIN]);
        follower.driver.submitForClients(List.of(large));
        cluster.run(1_000);
        Message refusal = new Message.ClientRefused(
                Message.RefusalReason.OVERLOADED, large.session(), large.sequence(), Ballot.NONE, 0);
        FoundingId founding = leader.log.recover(leader.self, 1).founding().id();
        follower.inbox.add(new MessageFrame(founding, 0, leader.self, 1, refusal));
        cluster.run(20);
        return large;
    }
}

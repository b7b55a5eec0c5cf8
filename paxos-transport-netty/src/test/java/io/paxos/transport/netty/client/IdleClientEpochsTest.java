// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.TIMEOUT;
import static io.paxos.transport.netty.client.SocketHosts.answer;
import static io.paxos.transport.netty.client.SocketHosts.bytesOf;
import static io.paxos.transport.netty.client.SocketHosts.increment;
import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.ReadLevel;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.node.NodeClientGateway;
import io.paxos.internal.model.Command;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client uses group 1, and stays idle until that log has dropped the epoch of its call. The epochs begin without an
 * election that the client could see, because the report of a leader would bring them too.
 */
@Tag("slow")
@Timeout(120)
class IdleClientEpochsTest {
    private static final byte[] ZERO = bytesOf(0);

    /** With fewer groups, an idle client renews its session and probes each new connection. Both bring the epochs. */
    private static final int GROUPS = 257;

    private SocketHosts hosts;
    private PaxosClient client;
    private long openings;

    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        hosts = new SocketHosts(root, 1, GROUPS, 1).clientPort(Ports.free());
        hosts.startHost(1, host -> host.dormantAtFounding(true).dormantAfter(Duration.ofMillis(200)));
        hosts.host(1).awaitReady(TIMEOUT);
        client = hosts.connect(1, builder -> builder.retry(Duration.ofMillis(5), Duration.ofMillis(20)));
        until("the log has epochs", () -> !replica().epochs().isEmpty());
    }

    @AfterEach
    void close() {
        hosts.close();
    }

    @Test
    void aConnectedClientFollowsTheEpochsOfAGroup() {
        assertEquals(answer(1, 1), increment(client.log(1)));
        long seen = read(1);

        while (!replica().epochs().hasDropped(seen)) {
            beginEpochsUntilRenewalIsDue();
            hosts.endpoint(1).pollEpochs();
            awaitReports();
        }

        assertEquals(answer(1, 2), increment(client.log(1)));
    }

    @Test
    void aClientWithShortConnectionsFollowsAGroupThatIsDormantBetweenThem() throws IOException {
        long seen = read(1);

        while (!replica().epochs().hasDropped(seen)) {
            long lastEpoch = replica().epochs().lastFirstSlot();
            hosts.endpoint(1).close();
            until("the end of the join", () -> client.log(1).leader().isEmpty());
            until(
                    "the group is dormant",
                    () -> RunningServers.of(hosts.host(1)).dormantGroups().contains(1));
            assertTrue(replica().epochs().lastFirstSlot() > lastEpoch, "the start of a replica begins an epoch");
            beginEpochsUntilRenewalIsDue();
            beginEpochsUntilRenewalIsDue();
            hosts.startEndpoint(1);
            until("the join", () -> client.log(1).leader().isPresent());
            awaitReports();
        }

        assertEquals(answer(1, 1), increment(client.log(1)));
    }

    private long read(int group) {
        return client.log(group).query(ReadLevel.LINEARIZABLE, ZERO).join().slot();
    }

    /** The groups share one connection, so an answer of group 2 follows the queued reports of group 1. */
    private void awaitReports() {
        read(2);
    }

    /** Opens sessions of another node, as the starts of a follower do. */
    private void beginEpochsUntilRenewalIsDue() {
        NodeClientGateway replica = replica();
        long slot = replica.epochs().lastFirstSlot();
        while (!replica.epochs().isRenewalDue(slot)) {
            var session = new SessionId(2, ++openings);
            var opening = new Command(Command.Kind.SESSION_OPEN, session, 1, 1, 0, new byte[] {1});
            replica.owner().runtime().clients().submit(List.of(opening));
            replica = replica();
        }
    }

    /** Returns the replica of group 1 after a write that changes no sum. The write starts a dormant replica. */
    private NodeClientGateway replica() {
        Optional<SessionGateway> running;
        do {
            hosts.host(1).log(1).submitAndWait(ZERO, TIMEOUT);
            running = GroupGateways.of(hosts.host(1).clients()).runningGroup(1);
        } while (running.isEmpty());
        return (NodeClientGateway) running.orElseThrow();
    }
}

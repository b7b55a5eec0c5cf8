// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosHost;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hosts close their ports and tell foundings apart, as the nodes of one log do. */
@Tag("slow")
class HostSecretTest {
    private final List<PaxosHost<StateMachine>> started = new ArrayList<>();

    @TempDir
    private Path home;

    @AfterEach
    void close() {
        started.forEach(PaxosHost::close);
    }

    private PaxosHost<StateMachine> start(SocketNodes places, int number, NettyTransportBuilder transport) {
        PaxosHost<StateMachine> host = PaxosHost.<StateMachine>builder(group -> Entry::command)
                .cluster("shop")
                .node(new NodeId(number))
                .hosts(SocketNodes.ALL.stream().map(NodeId::new).toList())
                .groups(1)
                .directory(places.directory(number))
                .formatIfEmpty(true)
                .transport(transport.build())
                .start();
        started.add(host);
        return host;
    }

    private List<PaxosHost<StateMachine>> startPlain(SocketNodes places) {
        List<PaxosHost<StateMachine>> hosts = SocketNodes.ALL.stream()
                .map(number -> start(places, number, places.transportBuilder()))
                .toList();
        hosts.forEach(host -> host.awaitReady(SocketNodes.TIMEOUT));
        return hosts;
    }

    private static boolean reports(PaxosHost<?> host, String part) {
        return host.health().reasons().stream().anyMatch(reason -> reason.contains(part));
    }

    @Test
    void plainHostsGetTheSecretOneByOne() throws IOException {
        var places = new SocketNodes(home);
        String secret = ClusterSecret.generate();
        List<PaxosHost<StateMachine>> plain = startPlain(places);
        List<PaxosHost<StateMachine>> closed = new ArrayList<>();

        for (int number : SocketNodes.ALL) {
            assertTrue(closed.stream().allMatch(host -> reports(host, "still serves any process")));
            plain.get(number - 1).close();
            PaxosHost<StateMachine> host =
                    start(places, number, places.transportBuilder().secret(secret));
            closed.add(host);
            host.awaitReady(SocketNodes.TIMEOUT);
            assertEquals(number, host.log(1).submitAndWait(new byte[] {(byte) number}, SocketNodes.TIMEOUT)[0]);
        }

        until("all ports are closed", () -> closed.stream().noneMatch(host -> reports(host, "still serves")));
    }

    @Test
    void aHostOfAnotherFoundingIsRefusedAndItsAddressIsNamed() {
        var production = new SocketNodes(home.resolve("production"));
        var staging = new SocketNodes(home.resolve("staging"));
        startPlain(staging).forEach(PaxosHost::close);
        List<PaxosHost<StateMachine>> hosts = startPlain(production);
        hosts.get(2).close();
        staging.ports.put(3, production.ports.get(3));

        start(staging, 3, staging.transportBuilder());

        String reason = "another cluster of this name uses the address 127.0.0.1:" + production.ports.get(3);
        until(reason, () -> reports(hosts.get(0), reason));
    }
}

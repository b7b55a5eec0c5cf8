// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two clusters have one name and open ports. Production's n3 is down, and staging's n3 gets its address. */
@Tag("slow")
class ReusedAddressTest {
    private static final UnaryOperator<NettyTransportBuilder> PLAIN = UnaryOperator.identity();

    private SocketNodes production;
    private SocketNodes staging;

    @BeforeEach
    void startProduction(@TempDir Path home) {
        production = new SocketNodes(home.resolve("production"));
        staging = new SocketNodes(home.resolve("staging"));
        staging.ports.put(3, production.ports.get(3));
        production.startAll(PLAIN);
        production.stop(3);
    }

    @AfterEach
    void close() {
        production.close();
        staging.close();
    }

    @Test
    void aNewNodeJoinsOnlyTheClusterOfItsOwnPeers() {
        staging.start(3, PLAIN);
        staging.awaitReason(3, "n1 at 127.0.0.1 belongs to a cluster that this new node has not reached");

        staging.start(1, PLAIN);
        staging.start(2, PLAIN);

        staging.awaitConnected(SocketNodes.ALL);
        assertStayApart();
    }

    @Test
    void aNodeOfAnotherFoundingIsRefusedAndItsAddressIsNamed() {
        staging.startAll(PLAIN);
        staging.start(3, PLAIN);

        staging.awaitConnected(SocketNodes.ALL);
        assertStayApart();
    }

    private void assertStayApart() {
        production.awaitReason(
                1,
                "a node of another cluster of this name uses the address 127.0.0.1:" + production.ports.get(3)
                        + " of n3");
        staging.awaitReason(3, "n1 at 127.0.0.1 belongs to another cluster of this name");
        production.awaitConnected(List.of(1, 2));
        assertFalse(production.reaches(1, 3));
        assertFalse((production.reasons(1) + staging.reasons(1) + staging.reasons(3)).contains("two processes"));
        assertEquals(1, production.node(1).status().membership().version());

        staging.close();
        production.start(3, PLAIN);
        production.awaitConnected(SocketNodes.ALL);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import io.paxos.NodeHealth;
import io.paxos.PaxosServer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The health of a server process, even before its node has started and after the node has stopped. */
public record ServerHealth(boolean live, boolean ready, List<String> reasons) {

    /**
     * Determines the health without waiting for the node.
     *
     * @param server null while the node or host starts
     */
    public static ServerHealth of(@Nullable PaxosServer server) {
        if (server == null) {
            return new ServerHealth(true, false, List.of("this node is reading its snapshot and log"));
        }
        NodeHealth health = server.health();
        return new ServerHealth(health.isLive(), health.isReady(), health.reasons());
    }

    /**
     * Returns this health with the reasons of the application.
     *
     * @param obstacles each makes the server not ready
     * @param warnings these do not change the readiness
     */
    public ServerHealth with(List<String> obstacles, List<String> warnings) {
        List<String> all =
                Stream.of(obstacles, reasons, warnings).flatMap(List::stream).toList();
        return new ServerHealth(live, ready && obstacles.isEmpty(), all);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.NodeHealth;
import io.paxos.PaxosNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The health of a server process, even before its node has started and after the node has stopped. {@code /live},
 * {@code /ready}, the status page and {@code INFO} report this health.
 */
public record ServerHealth(boolean live, boolean ready, List<String> reasons) {
    /**
     * Determines the health without waiting for the node.
     *
     * @param node null while the node starts
     * @param closing whether the server has begun to stop
     */
    public static ServerHealth of(@Nullable PaxosNode node, boolean closing) {
        if (node == null) {
            return new ServerHealth(true, false, List.of("this node is reading its snapshot and log"));
        }
        NodeHealth health = node.health();
        return closing && health.isLive()
                ? new ServerHealth(true, false, List.of("this server is stopping"))
                : new ServerHealth(health.isLive(), health.isReady(), health.reasons());
    }
}

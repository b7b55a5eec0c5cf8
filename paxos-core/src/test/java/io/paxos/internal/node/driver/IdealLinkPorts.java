// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.FrameFormat;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** The ports of a member whose peers all run this code, and whose links are never slow or cut. */
public interface IdealLinkPorts extends DriverPorts {

    @Override
    default int frameVersion(NodeId node) {
        return FrameFormat.VERSION_MAX;
    }

    @Override
    default boolean isReachable(NodeId node) {
        return true;
    }

    @Override
    default Set<NodeId> backloggedPeers() {
        return Set.of();
    }

    @Override
    default Map<NodeId, Duration> congestedPeers() {
        return Map.of();
    }

    @Override
    default PeerPorts peers() {
        return PeerPorts.NONE;
    }
}

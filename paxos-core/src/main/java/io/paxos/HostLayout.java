// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.NodeId;
import java.util.Map;

/**
 * One host in a {@link ClusterLayout}.
 *
 * @param zone its failure domain, or the empty string
 * @param votesOnPlacement whether it is a voter of group 0, which stores the layout
 * @param addresses where clients reach it, by the names given to {@link PaxosHost#advertise}
 */
public record HostLayout(
        NodeId node, String zone, State state, boolean votesOnPlacement, Map<String, String> addresses) {

    /** What operators have asked of the host. */
    public enum State {
        SERVING,
        /** Its new directories are getting their votes. */
        REPLACING,
        /** Its replicas move away. It disappears from the layout when it may be stopped. */
        DRAINING
    }

    public HostLayout {
        addresses = Map.copyOf(addresses);
    }
}

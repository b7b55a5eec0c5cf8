// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.model.NodeId;
import java.util.List;

/**
 * The nodes that should lead.
 *
 * @param order the best node first. All other nodes rank below the last one
 * @param waitMillis how long a better node must be healthy and caught up, before the leader transfers to it
 */
public record PreferredLeaders(List<NodeId> order, long waitMillis) {

    /** No preference. */
    public static final PreferredLeaders NONE = new PreferredLeaders(List.of(), 10_000);

    public PreferredLeaders {
        order = List.copyOf(order);
        if (order.contains(NodeId.NONE) || order.stream().distinct().count() < order.size()) {
            throw new IllegalArgumentException("preferredLeaders: " + order + " must name different nodes");
        }
    }

    /** Returns the nodes that rank above this one, the best first. */
    List<NodeId> above(NodeId node) {
        int rank = order.indexOf(node);
        return rank < 0 ? order : order.subList(0, rank);
    }
}

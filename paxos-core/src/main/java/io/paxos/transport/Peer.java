// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.util.Objects;

/**
 * A current or former member, as the log describes it. See {@link Transport#members}.
 *
 * @param node the node's id
 * @param incarnation the id of the data directory with which the node may vote, or {@link Incarnation#NONE} if the node
 *     cannot vote. If two processes claim the node's id, a transport prefers the one with this directory. It still
 *     accepts a process with another directory, because a replacement must catch up before it becomes a voter
 * @param address the address in the log, such as {@code 10.0.0.4:7101}, or the empty string if the log has none
 * @param removed whether a completed membership change removed the node. Such a node may still connect and ask for data
 */
public record Peer(NodeId node, Incarnation incarnation, String address, boolean removed) {

    public Peer {
        Objects.requireNonNull(incarnation, "incarnation");
        Objects.requireNonNull(address, "address");
        checkArgument(!node.isNone(), "peer: NodeId.NONE is not allowed");
    }
}

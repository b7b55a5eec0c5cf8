// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import io.paxos.PaxosNode;
import io.paxos.model.NodeId;

/** One start of a node or of a replica. */
record StartedNode<M>(PaxosNode node, M machine) {
    NodeId id() {
        return node.node();
    }
}

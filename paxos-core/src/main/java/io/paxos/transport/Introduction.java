// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.ClusterId;
import io.paxos.model.MemberId;

/**
 * The identity that a node presents to its peers.
 *
 * @param cluster the cluster's name; peers of another cluster are refused
 * @param self the node id, and the random id (incarnation) that its directory received when it was formatted
 * @param boot counts the node's starts on its directory, from 1. A connection with a higher number replaces the
 *     member's earlier connection
 */
public record Introduction(ClusterId cluster, MemberId self, long boot) {

    public Introduction {
        checkArgument(
                !self.isNone() && boot >= 1, "introduction: self " + self + " or boot " + boot + " is out of range");
    }
}

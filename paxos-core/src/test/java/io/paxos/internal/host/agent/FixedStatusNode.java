// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.model.NodeId;
import java.util.concurrent.CompletableFuture;

/** A replica that only reports one status. */
record FixedStatusNode(DriverStatus status) implements PlainHostedNode {
    @Override
    public HostedNode.Failure failure() {
        return null;
    }

    @Override
    public CompletableFuture<?> changeMembership(MembershipEdits request, long timeoutMillis) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void transferLeadership(NodeId target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
}

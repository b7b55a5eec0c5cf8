// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.NodeListener;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.node.driver.DiskStatus;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.runtime.report.RuntimeListener;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Adapts the application's {@link NodeListener} to the runtime. */
record ListenerAdapter(NodeListener listener, Transport transport) implements RuntimeListener {

    @Override
    public void leaderChanged(Ballot leader, boolean leadsHere) {
        Optional<NodeId> node =
                leader.isNone() ? Optional.empty() : Optional.of(leader.owner().node());
        listener.leaderChanged(node, leadsHere);
    }

    @Override
    public void ready() {
        listener.ready();
    }

    @Override
    public void diskChanged(DiskStatus disk) {
        listener.diskChanged(disk.fitToLead(), disk.reasons());
    }

    @Override
    public void diverged(Divergence divergence) {
        listener.diverged(divergence.toString());
    }

    @Override
    public void failed(String reason, @Nullable Throwable cause) {
        listener.failed(reason, cause);
    }

    @Override
    public void membershipChanged(DriverStatus status) {
        listener.membershipChanged(MembershipViews.of(status, MembershipViews.reachable(status, transport)));
    }

    @Override
    public void removed() {
        listener.removed();
    }
}

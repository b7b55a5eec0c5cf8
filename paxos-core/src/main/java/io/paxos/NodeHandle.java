// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.driver.DriverStatus;
import io.paxos.driver.MembershipEdits;
import io.paxos.host.HostedNode;
import io.paxos.model.NodeId;
import io.paxos.session.client.CommandOutcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Presents a node to the host's agent.
 *
 * @param repeatsFailure called once after the node has stopped. Returns whether a restart has already failed alike
 */
record NodeHandle(PaxosNode node, BooleanSupplier repeatsFailure, Runnable beforeClose) implements HostedNode {

    @Override
    public DriverStatus status() {
        return node.runtime().status();
    }

    @Override
    public @Nullable Failure failure() {
        CommandOutcome stopOutcome = node.runtime().stopOutcome();
        if (stopOutcome == null) {
            return null;
        }
        String reason = stopOutcome instanceof CommandOutcome.Failed failed ? failed.reason() : "it was closed";
        return new Failure(reason, node.needsOperator() || repeatsFailure.getAsBoolean());
    }

    @Override
    public CompletableFuture<?> changeMembership(MembershipEdits request, long timeoutMillis) {
        return node.runtime().changes().request(request, timeoutMillis);
    }

    @Override
    public void transferLeadership(NodeId target) {
        var unused = node.runtime().transferLeadership(target); // The agent sees the result in the status.
    }

    @Override
    public void close() {
        beforeClose.run();
        node.runtime().close();
    }
}

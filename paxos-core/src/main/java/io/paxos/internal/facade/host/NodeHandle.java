// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.HostedGroup;
import io.paxos.StateMachine;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.facade.node.ListenerPair;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.host.HostCore;
import io.paxos.internal.host.agent.HostedNode;
import io.paxos.internal.node.apply.Fork;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.failure.FailureView;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.model.NodeId;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Presents a running node to the {@link HostCore}.
 *
 * @param exported the application's view of the node; null for a witness or the placement
 */
public record NodeHandle<M extends StateMachine>(
        int number, RunningNode node, @Nullable HostedGroup<M> exported, HostRuntime<?> host) implements HostedNode {

    NodeRuntime runtime() {
        return node.runtime();
    }

    boolean isRunning() {
        return runtime().stopOutcome() == null;
    }

    boolean isWaiting() {
        return failedCommand() != null;
    }

    /** Returns whether the node runs a state machine of the application. */
    boolean hasState() {
        return exported != null;
    }

    boolean hasValidState() {
        return hasState() && !isWaiting() && !status().isWithheld();
    }

    /** Needs {@link #hasState}. */
    public M stateMachine() {
        return Objects.requireNonNull(exported).stateMachine();
    }

    @Override
    public DriverStatus status() {
        return runtime().status();
    }

    @Override
    public @Nullable Failure failure() {
        CommandOutcome stopOutcome = runtime().stopOutcome();
        if (stopOutcome == null) {
            return null;
        }
        return stopOutcome instanceof CommandOutcome.Failed failed
                ? new Failure(failed.reason(), node.needsOperator(), runtime().stopCause())
                : new Failure("it was closed", false, null);
    }

    @Override
    public @Nullable FailureView failedCommand() {
        return runtime().failure();
    }

    @Override
    public boolean hasStoppedAtCommand() {
        return runtime().hasStoppedAtCommand();
    }

    @Override
    public boolean hasStoppedAsCopy() {
        return runtime().stopOutcome() instanceof CommandOutcome.Failed
                && runtime().isMarkedAsCopy();
    }

    @Override
    public boolean hasApplyLackedMemory() {
        return runtime().hasApplyLackedMemory();
    }

    @Override
    public boolean usesNewFormats() {
        return runtime().usesNewFormats();
    }

    @Override
    public boolean isRestoring() {
        return runtime().isRestoring();
    }

    @Override
    public long applyStalledMillis() {
        return node.status().applyStalledMillis();
    }

    @Override
    public long lastDamagedSlot() {
        return runtime().events().lastDamagedSlot();
    }

    @Override
    public CompletableFuture<?> changeMembership(MembershipEdits request, long timeoutMillis) {
        return runtime().changes().request(request, timeoutMillis);
    }

    @Override
    public void transferLeadership(NodeId target) {
        var _ = runtime().transferLeadership(target); // The agent sees the result in the status.
    }

    @Override
    public @Nullable GroupRange range() {
        return node.rules().ranges().range();
    }

    @Override
    public @Nullable Fork takeFork() {
        return node.rules().ranges().takeFork();
    }

    @Override
    public void submitRange(GroupRange step) {
        runtime().clients().submitRange(step);
    }

    @Override
    public void setCourier(Runnable wake) {
        node.rules().exchange().setCourier(wake);
    }

    @Override
    public @Nullable String splitObstacle() {
        if (status().isWithheld()) {
            return "its replica's state differs from another's; repair that first";
        }
        return hasState() ? SplitObstacles.ofReplica(this, host) : null;
    }

    @Override
    public void requestSnapshot() {
        var _ = node.snapshot(); // The health reports a failure.
    }

    @Override
    public void requestComparison() {
        runtime().requestComparison();
    }

    @Override
    public int release() {
        return runtime().clients().release();
    }

    @Override
    public long lastCommandSlot() {
        return runtime().instruments().lastCommandSlot();
    }

    @Override
    public boolean hasOpenReads() {
        return runtime().hasOpenReads();
    }

    @Override
    public boolean hasDuty() {
        return runtime().hasWaitingCallers()
                || node.servedBackup.isLeased()
                || node.gateway.hasRemoteClients()
                || !node.configuration().listener().equals(ListenerPair.NONE) // It may run work on the leader.
                || !node.rules().exchange().isEmpty()
                || !runtime().tasks().reasons().isEmpty();
    }

    @Override
    public void close() {
        runtime().close();
    }

    /** See {@link NodeRuntime#requireOutsideStateMachine}. */
    public void requireOutsideStateMachine() {
        runtime().requireOutsideStateMachine();
    }

    @Override
    public void closeUnused() {
        runtime().closeUnused();
    }
}

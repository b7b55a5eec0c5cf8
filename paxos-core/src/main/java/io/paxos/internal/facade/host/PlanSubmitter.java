// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.ReadLevel;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.host.agent.PlacementMachine;
import io.paxos.internal.host.placement.PlacementCodec;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.Plan;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** Stores an operator's command in the placement. Plans again if another plan came first. */
public record PlanSubmitter(RunningNode node, PlacementMachine machine, Predicate<NodeId> isReachable) {
    private static final int ATTEMPTS_MAX = 20;

    /**
     * Plans a change of the placement, and submits it.
     *
     * @param timeout bounds each read and each command
     */
    public CompletableFuture<Void> submit(Function<PlacementPlanner, Plan> command, Duration timeout) {
        return CommandFuture.following(change(command, timeout).thenApply(hasChanged -> null));
    }

    /** Like {@link #submit}. The result is false if the goal was already stored. */
    public CompletableFuture<Boolean> change(Function<PlacementPlanner, Plan> command, Duration timeout) {
        Timeouts.require("timeout", timeout);
        return CommandFuture.following(attempt(command, timeout, ATTEMPTS_MAX));
    }

    private CompletableFuture<Boolean> attempt(Function<PlacementPlanner, Plan> command, Duration timeout, int left) {
        // An old placement could wrongly show the command as impossible, or as done.
        return node.read(ReadLevel.LINEARIZABLE, machine::placement, timeout).thenCompose(read -> {
            Plan plan = command.apply(new PlacementPlanner(read.value(), isReachable));
            if (plan.isEmpty()) {
                return CompletableFuture.completedFuture(false);
            }
            return node.submitter.submit(PlacementCodec.encode(plan), timeout).thenCompose(result -> {
                if (PlacementMachine.isAccepted(result)) {
                    return CompletableFuture.completedFuture(true);
                }
                checkState(left > 1, "other commands keep changing the placement; try again");
                return attempt(command, timeout, left - 1);
            });
        });
    }
}

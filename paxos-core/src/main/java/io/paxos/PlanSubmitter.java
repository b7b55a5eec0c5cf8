// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.host.PlacementMachine;
import io.paxos.placement.PlacementCodec;
import io.paxos.placement.PlacementPlanner;
import io.paxos.placement.Plan;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Stores an operator's command in the placement. Plans again if another plan came first. */
record PlanSubmitter(PaxosNode node, PlacementMachine machine) {
    private static final int ATTEMPTS_MAX = 20;

    /** @param timeout bounds each read and each command */
    CompletableFuture<Void> submit(Function<PlacementPlanner, Plan> command, Duration timeout) {
        NodeConfiguration.requireTimeout("timeout", timeout);
        return attempt(command, timeout, ATTEMPTS_MAX);
    }

    private CompletableFuture<Void> attempt(Function<PlacementPlanner, Plan> command, Duration timeout, int left) {
        // An old placement could wrongly show the command as impossible, or as done.
        return node.read(ReadLevel.LINEARIZABLE, machine::placement, timeout)
                .thenCompose(read -> submitPlan(command.apply(new PlacementPlanner(read.value())), timeout))
                .thenCompose(isAccepted -> {
                    if (isAccepted) {
                        return CompletableFuture.completedFuture(null);
                    }
                    if (left == 1) {
                        throw new IllegalStateException("other commands keep changing the placement; try again");
                    }
                    return attempt(command, timeout, left - 1);
                });
    }

    private CompletableFuture<Boolean> submitPlan(Plan plan, Duration timeout) {
        return plan.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : node.submit(PlacementCodec.encode(plan), timeout).thenApply(PlacementMachine::isAccepted);
    }
}

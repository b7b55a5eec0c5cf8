// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.host.placement.Plan;
import io.paxos.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The plans that a host makes without an operator. The leader of group 0 continues a series of splits. A witness among
 * the first hosts corrects its role, so the others need no setting for it. A later one only reports a wrong role,
 * because the operator may count on it for a copy of the state.
 */
final class AgentPlans {
    private final NodeId self;
    private final boolean isWitness;
    private final boolean isFirstHost;
    private final HostPorts ports;
    private String problem = "";

    AgentPlans(NodeId self, AgentSettings settings, HostPorts ports) {
        this.self = self;
        this.isWitness = settings.isWitness();
        this.isFirstHost = settings.firstPlan() != null;
        this.ports = ports;
    }

    /** Returns whether this host is a witness, but the placement would give it replicas with a state. */
    boolean hasWrongRole(Placement placement) {
        return isWitness && placement.hosts().containsKey(self) && !placement.isWitness(self);
    }

    /** Returns the plan that is due, or null. */
    @Nullable
    Plan next(Placement placement, boolean leadsPlacement) {
        if (hasWrongRole(placement) && placement.isServing(self)) {
            return correctRole(placement);
        }
        report(
                !isWitness && placement.isWitness(self)
                        ? self + " runs as a full host, but is planned as a witness, and gets no state: start it as one"
                        : "");
        if (!leadsPlacement || placement.groupsWanted() == 0) {
            return null;
        }
        try {
            Plan plan = new PlacementPlanner(placement, ports::isReachable).continueSplits();
            return plan.isEmpty() ? null : plan;
        } catch (IllegalArgumentException notYet) {
            return null; // The group moves, or one of its hosts is down. The layout shows the wait.
        }
    }

    private @Nullable Plan correctRole(Placement placement) {
        if (!isFirstHost) {
            reportWrongRole("run host add " + self + " HOST:PORT --witness, or drain it");
            return null;
        }
        try {
            return new PlacementPlanner(placement, ports::isReachable).addWitness(self, "", "");
        } catch (IllegalArgumentException refused) {
            reportWrongRole(String.valueOf(refused.getMessage()));
        }
        return null;
    }

    private void reportWrongRole(String reason) {
        report(self + " runs as a witness, but is planned as a full host: " + reason);
    }

    private void report(String text) {
        if (!text.equals(problem)) {
            problem = text;
            ports.onRoleProblem(text);
        }
    }
}

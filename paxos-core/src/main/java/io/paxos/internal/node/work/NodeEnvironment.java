// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.base.admission.ReleaseMemory;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.node.time.NodeTime;
import io.paxos.model.NodeId;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What one start of a node may share with other nodes of its process. The node uses every environment alike.
 *
 * @param name names the node in log lines and threads
 * @param isAlone whether the node has no host, so that it delivers its own messages
 * @param operatorCommand the command with which an operator changes the members; empty if no operator does that
 * @param idleCheckMillis the interval at which an idle journal checks that it still owns its directory
 * @param releases the last reports of the other members. A lone node stores them itself, and a host for its replicas
 * @param hasPlacementSwitched whether the host's placement uses the new formats; null except for a group's replica
 */
public record NodeEnvironment(
        String name,
        boolean isAlone,
        String operatorCommand,
        long idleCheckMillis,
        NodeTicks ticks,
        SharedLimits limits,
        NodeTime time,
        ReleaseMemory releases,
        @Nullable BooleanSupplier hasPlacementSwitched) {

    public NodeEnvironment with(NodeTime other) {
        return new NodeEnvironment(
                name, isAlone, operatorCommand, idleCheckMillis, ticks, limits, other, releases, hasPlacementSwitched);
    }

    /** Returns the environment of a lone node. */
    public static NodeEnvironment alone(NodeId node) {
        return alone(node, NodeTicks.ALL_WITH_BRIEF_ITERATIONS);
    }

    public static NodeEnvironment alone(NodeId node, NodeTicks ticks) {
        return unshared(node.toString(), true, "member", ticks);
    }

    /** Returns an environment in which the node has only its own limits, and no clock for commit times. */
    public static NodeEnvironment unshared(String name, boolean isAlone, String operatorCommand, NodeTicks ticks) {
        long checkMillis = Journal.OWNERSHIP_CHECK_MILLIS;
        return new NodeEnvironment(
                name,
                isAlone,
                operatorCommand,
                checkMillis,
                ticks,
                SharedLimits.NONE,
                NodeTime.off(),
                new ReleaseMemory(),
                null);
    }
}

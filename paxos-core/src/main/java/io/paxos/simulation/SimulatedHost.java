// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.host.HostIdentity;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** One host: its node of group 0, its directories, and the process that runs them. They crash together. */
final class SimulatedHost {
    private final HostCluster cluster;
    private final SimulatedNode placementNode;
    private final SimulatedDisk root;
    private final SimulatedHostStorage storage;
    private final SplittableRandom random;
    private @Nullable SimulatedHostProcess process;

    SimulatedHost(HostCluster cluster, SimulatedNode placementNode, SplittableRandom random) {
        this.cluster = cluster;
        this.placementNode = placementNode;
        this.random = random;
        this.root = new SimulatedDisk("root of " + id(), random.split());
        this.storage = new SimulatedHostStorage(id(), random.split(), cluster.checks()::onDeleted);
        placementNode.setEndListener(this::onCrash);
    }

    NodeId id() {
        return placementNode.id();
    }

    SimulatedNode placementNode() {
        return placementNode;
    }

    SimulatedHostStorage storage() {
        return storage;
    }

    SplittableRandom random() {
        return random;
    }

    @Nullable
    SimulatedHostProcess process() {
        return process;
    }

    /** Runs the agent now and periodically. Starts a process whenever the node of group 0 has started. */
    void run() {
        SimulatedProcess node = placementNode.process();
        if (process == null && node != null) {
            start(node);
        }
        if (process != null) {
            process.step();
        }
        long intervalMicros = 2_000 * cluster.config().driverOptions().timing().heartbeatMillis();
        cluster.scheduler().after(process == null ? intervalMicros / 8 : intervalMicros, this::run);
    }

    private void start(SimulatedProcess node) {
        try {
            HostIdentity identity = HostIdentity.open(root, SimulatedCluster.NAME, id());
            process = new SimulatedHostProcess(this, cluster, node, identity, root);
        } catch (IOException refused) {
            cluster.checks().report("StopsOnlyForCause", id() + " cannot open its directory: " + refused.getMessage());
        }
    }

    private void onCrash(boolean powerLost) {
        process = null;
        cluster.replicasOn(id()).forEach(replica -> replica.crash(powerLost));
        storage.crash(powerLost);
        if (powerLost) {
            root.powerLoss();
        } else {
            root.kill();
        }
    }

    /** Loses the whole disk, and starts again with {@code join}. */
    void wipe() {
        placementNode.crash(true);
        root.wipe();
        storage.wipe();
        cluster.replicasOn(id()).forEach(SimulatedNode::forgetDirectory);
        placementNode.reinstall();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import java.io.IOException;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** One host: its node of group 0, its directories, and the process that runs them. They share one disk. */
public final class SimulatedHost {
    private final HostCluster cluster;
    private final SimulatedNode placementNode;
    final SimulatedDisk root;
    private final SimulatedHostStorage storage;
    final SplittableRandom random;
    private @Nullable SimulatedHostProcess process;

    /** Whether the free space is below the reserve. Writes still succeed. */
    boolean isShortOfSpace;

    SimulatedHost(HostCluster cluster, SimulatedNode placementNode, SplittableRandom random) {
        this.cluster = cluster;
        this.placementNode = placementNode;
        this.random = random;
        this.root = new SimulatedDisk("root of " + id(), random.split());
        this.storage = new SimulatedHostStorage(id(), random.split(), cluster.checks()::onDeleted);
        storage.shareDiskWith(root);
        storage.shareDiskWith(placementNode.disk());
        placementNode.runOn(this);
        placementNode.setEndListener(this::onCrash);
    }

    NodeId id() {
        return placementNode.id();
    }

    public boolean isWitness() {
        return cluster.isWitness(id());
    }

    public SimulatedNode placementNode() {
        return placementNode;
    }

    public SimulatedHostStorage storage() {
        return storage;
    }

    public @Nullable SimulatedHostProcess process() {
        return process;
    }

    public void startProcess() {
        try {
            process = new SimulatedHostProcess(this, cluster, root);
            if (!process.begin()) {
                process = null;
            }
        } catch (IOException refused) {
            if (!root.hasFailed()) {
                cluster.checks()
                        .report("StopsOnlyForCause", id() + " cannot open its directory: " + refused.getMessage());
            }
        }
    }

    public void onArrival(MessageFrame frame) {
        if (process != null) {
            process.transport().onArrival(frame);
        }
    }

    public void onPeerEnded(Introduction peer) {
        if (process != null) {
            process.transport().onPeerEnded(peer);
        }
    }

    private void onCrash(boolean powerLost) {
        SimulatedHostProcess dying = process;
        process = null;
        cluster.replicasOn(id()).forEach(replica -> replica.crash(powerLost));
        if (dying != null) {
            dying.logWriter.die();
        }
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

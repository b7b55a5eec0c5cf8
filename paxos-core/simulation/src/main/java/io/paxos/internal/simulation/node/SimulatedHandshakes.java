// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.work.FoundingPermit;
import io.paxos.internal.node.work.PermitWatch;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.transport.AgeLedger;
import io.paxos.internal.transport.DirectoryAge;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.CopyRefusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Runs the {@link AgeLedger} and the {@link FoundingPermit} of each process, as a node on a network does. The first
 * frame between two processes stands for their handshake. Runs without this class skip both files.
 */
public final class SimulatedHandshakes {
    /** The interval of the files' updates. It is shorter than in production, as runs are. */
    public static final long UPDATE_MILLIS = 40;

    private static final int PROBE_BYTES = 40;

    /** @param welcomedBy the processes to which this one has an open connection */
    private record Endpoint(
            SimulatedProcess process,
            MemberId self,
            AgeLedger ages,
            PermitWatch permit,
            List<SimulatedProcess> welcomedBy) {}

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final Map<NodeId, Endpoint> latest = new TreeMap<>();

    public SimulatedHandshakes(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().independentRandom("ages");
    }

    /** Reads the files of a process that has not run yet. */
    void onStart(SimulatedProcess process, DurableState recovered, Driver driver) throws IOException {
        SimulatedNode node = process.node;
        var ages = new AgeLedger(node.disk(), recovered.self(), recovered.boot(), random.nextLong(), _ -> {});
        var permit = new FoundingPermit(node.disk(), node.id().toString(), true);
        var watch = new PermitWatch(permit, recovered, node.plan(), driver, process::enqueue);
        var endpoint = new Endpoint(process, recovered.self(), ages, watch, new ArrayList<>());
        latest.put(node.id(), endpoint);
        scheduleUpdate(endpoint);
    }

    private void scheduleUpdate(Endpoint endpoint) {
        cluster.scheduler().after(random.nextLong(1, 1_000 * UPDATE_MILLIS), () -> {
            if (!endpoint.process.isDead()) {
                if (endpoint.process.node.pausedUntilMicros() <= cluster.nowMicros()) {
                    update(endpoint);
                }
                scheduleUpdate(endpoint);
            }
        });
    }

    private void update(Endpoint endpoint) {
        SimulatedNode node = endpoint.process.node;
        try {
            endpoint.permit.poll(endpoint.process.status().cluster().membership() != null);
            endpoint.ages.store();
        } catch (IOException _) {
            // A node reports this in its health, and tries again.
        }
        DirectoryAge age = endpoint.ages.age();
        for (SimulatedNode peer : cluster.nodes()) {
            if (age != null && !peer.equals(node)) {
                cluster.network().carry(node, peer, PROBE_BYTES, () -> {
                    Endpoint receiver = latest.get(peer.id());
                    if (receiver != null && connects(endpoint, receiver)) {
                        receiver.ages.onAnnounced(endpoint.self, age);
                    }
                });
            }
        }
    }

    /** Records a message of the sender's present process. Returns whether it passes, to be asked when it arrives. */
    public BooleanSupplier onSending(NodeId from, NodeId to, Message message) {
        Endpoint sender = Objects.requireNonNull(latest.get(from));
        sender.ages.onSending(message);
        return () -> {
            Endpoint receiver = latest.get(to);
            return receiver != null && connects(sender, receiver);
        };
    }

    private boolean connects(Endpoint sender, Endpoint receiver) {
        if (sender.welcomedBy.contains(receiver.process)) {
            return true;
        }
        if (sender.process.isDead() || receiver.process.isDead()) {
            return false;
        }
        CopyRefusal refusal = sender.ages.refusalOf(receiver.self.node(), receiver.ages.lastSeenOf(sender.self));
        if (refusal == null) {
            sender.welcomedBy.add(receiver.process);
        } else {
            sender.process.enqueue(driver -> driver.onRefusedAsCopy(refusal));
        }
        return refusal == null;
    }
}

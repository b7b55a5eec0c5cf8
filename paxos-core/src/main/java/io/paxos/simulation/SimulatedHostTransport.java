// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.message.Frame;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;

/** Connects one process of a host to the simulated network. */
record SimulatedHostTransport(HostCluster cluster, NodeId self) implements Transport {
    @Override
    public void start(Introduction introduction, Receiver receiver) {}

    @Override
    public void send(NodeId to, Frame frame) {
        throw new UnsupportedOperationException("replicas send through the network of their group");
    }

    @Override
    public void flush() {}

    @Override
    public boolean isReachable(NodeId peer) {
        return cluster.connects(self, peer);
    }

    @Override
    public void close() {}
}

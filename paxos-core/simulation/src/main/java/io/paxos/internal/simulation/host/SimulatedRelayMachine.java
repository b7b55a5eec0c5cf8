// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.relay.CheckExecutor;
import io.paxos.internal.host.relay.RelayMachine;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.model.NodeId;

/** Gives the relays of every second host a later release. During the faults, some commands require it. */
record SimulatedRelayMachine(HostCluster cluster, NodeId host, CheckExecutor checks) implements RelayMachine {
    private static final int NEW_COMMANDS_ONE_IN = 16;

    static int releaseOf(NodeId host) {
        return host.number() % 2;
    }

    @Override
    public int release() {
        return releaseOf(host);
    }

    @Override
    public int requiredRelease(byte[] command) {
        return cluster.hasFaults() && OperationPayload.operationOf(command) % NEW_COMMANDS_ONE_IN == 0 ? release() : 0;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.agent.CapacitySource;
import java.util.OptionalLong;

/**
 * Gives all groups one size, and a host a limit that ends with the faults, as if an operator had raised it.
 *
 * @param replicasMax how many replicas fit on the host while the faults last
 */
record SimulatedCapacity(HostCluster cluster, int replicasMax) implements CapacitySource {
    private static final long STATE_BYTES = 100 << 20;

    @Override
    public long stateBytesMax() {
        return cluster.hasFaults() ? replicasMax * STATE_BYTES : Long.MAX_VALUE;
    }

    @Override
    public OptionalLong stateBytes(int group) {
        return OptionalLong.of(STATE_BYTES);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.agent.CapacitySource;
import io.paxos.internal.node.driver.read.VolumeLimits;
import java.util.OptionalLong;

/**
 * The limits of a host. In a run with limits, all groups have one size, and the limit ends with the faults, as if an
 * operator had raised it. In a run with dormancy, the volume has a size, and a scene can make it short of space.
 *
 * @param replicasMax how many replicas fit on the host while the faults last
 */
record SimulatedCapacity(HostCluster cluster, SimulatedHost host, int replicasMax) implements CapacitySource {
    /** So small that a few commands can give way. It limits no write. */
    static final long VOLUME_BYTES = 64 << 10;

    private static final long STATE_BYTES = 100 << 20;

    @Override
    public long stateBytesMax() {
        if (!cluster.hasLimits) {
            return UNLIMITED.stateBytesMax();
        }
        return cluster.hasFaults() ? replicasMax * STATE_BYTES : Long.MAX_VALUE;
    }

    @Override
    public OptionalLong stateBytes(int group) {
        return cluster.hasLimits ? OptionalLong.of(STATE_BYTES) : OptionalLong.empty();
    }

    @Override
    public long diskTotalBytes() {
        return cluster.hasDormancy() ? VOLUME_BYTES : 0;
    }

    @Override
    public long diskFreeBytes() {
        return host.isShortOfSpace ? VolumeLimits.reserveBytes(VOLUME_BYTES) * 3 / 4 : UNLIMITED.diskFreeBytes();
    }
}

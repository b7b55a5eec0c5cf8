// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.link.TickGate;
import org.jspecify.annotations.Nullable;

/** The ports of a host that has no limits, and never makes a replica dormant. */
public interface PlainHostPorts extends HostPorts {

    @Override
    default CapacitySource capacity() {
        return CapacitySource.UNLIMITED;
    }

    @Override
    default void close(int group, HostedNode replica) {
        replica.close();
    }

    @Override
    default boolean tryCloseUnused(DormantTable.Row row, HostedNode replica) {
        return false;
    }

    @Override
    default TickGate.@Nullable IdleState idleStateOf(int group) {
        return null;
    }

    @Override
    default boolean repeatsFailure(int group, HostedNode replica) {
        return false;
    }
}

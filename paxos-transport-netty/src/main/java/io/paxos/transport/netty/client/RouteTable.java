// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.model.HashSlots;
import io.paxos.transport.netty.client.wire.ClientMessage.Routes;
import io.paxos.transport.netty.client.wire.GroupRoute;
import io.paxos.transport.netty.client.wire.HostRoute;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One revision of the {@link Routes}, indexed by group and by hash slot. Immutable. */
final class RouteTable {
    private final long revision;
    private final List<HostRoute> hosts;
    private final Map<Integer, GroupRoute> groups = new HashMap<>();
    private final int[] groupByHashSlot = new int[HashSlots.COUNT];

    RouteTable(Routes routes) {
        this.revision = routes.revision();
        this.hosts = routes.hosts();
        for (GroupRoute group : routes.groups()) {
            groups.put(group.number(), group);
            int first = group.firstHashSlot();
            Arrays.fill(groupByHashSlot, first, first + group.hashSlotCount(), group.number());
        }
    }

    long revision() {
        return revision;
    }

    List<HostRoute> hosts() {
        return hosts;
    }

    @Nullable
    GroupRoute group(int number) {
        return groups.get(number);
    }

    /** Returns the number of the group that owns the hash slot, or 0. */
    int ownerOf(int hashSlot) {
        return groupByHashSlot[hashSlot];
    }
}

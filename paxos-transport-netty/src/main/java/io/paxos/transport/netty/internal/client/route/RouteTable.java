// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.internal.host.placement.KeyRanges;
import io.paxos.transport.netty.client.RemoteReadException;
import io.paxos.transport.netty.internal.client.ReadFailures;
import io.paxos.transport.netty.internal.wire.ClientMessage.Routes;
import io.paxos.transport.netty.internal.wire.GroupRoute;
import io.paxos.transport.netty.internal.wire.HostRoute;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One revision of the {@link Routes}, indexed by group and by hash slot. Immutable. */
public final class RouteTable {
    static final String NO_KEYS = "no group of this cluster owns keys; call group";

    final long revision;
    final List<HostRoute> hosts;
    private final Map<Integer, GroupRoute> groups = new HashMap<>();
    private final KeyRanges<GroupRoute> keys;

    RouteTable(Routes routes) {
        this.revision = routes.revision();
        this.hosts = routes.hosts();
        this.keys = new KeyRanges<>(routes.groups(), GroupRoute::firstHashSlot, GroupRoute::hashSlotCount);
        routes.groups().forEach(group -> groups.put(group.number(), group));
    }

    public @Nullable GroupRoute group(int number) {
        return groups.get(number);
    }

    int groupCount() {
        return groups.size();
    }

    /** Returns the numbers of the groups in ascending order. */
    public List<Integer> groupNumbers() {
        return groups.keySet().stream().sorted().toList();
    }

    public Map<Integer, Integer> groupRoots() {
        return groups.values().stream().collect(Collectors.toMap(GroupRoute::number, GroupRoute::root));
    }

    /** Returns the number of the group that owns the hash slot, or 0. */
    int ownerOf(int hashSlot) {
        GroupRoute owner = keys.ownerOf(hashSlot);
        return owner == null ? 0 : owner.number();
    }

    /** Like {@link #ownerOf}, but throws a {@link RemoteReadException} in place of 0. */
    public int requireOwnerOf(int hashSlot) {
        int owner = ownerOf(hashSlot);
        if (owner == 0) {
            throw ReadFailures.denied(NO_KEYS);
        }
        return owner;
    }
}

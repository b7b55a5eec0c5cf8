// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides from the reported {@link HostUsage}s which new replicas must wait for capacity. The target host acts on the
 * result, and every other host computes the same one to explain the wait.
 */
public final class Capacities {
    private final Placement placement;
    private final Map<NodeId, HostUsage> usages = new TreeMap<>();
    private final boolean isAnyReported;

    public Capacities(Placement placement) {
        this.placement = placement;
        placement.hosts().forEach((node, host) -> usages.put(node, host.usage()));
        this.isAnyReported = !usages.values().stream().allMatch(HostUsage.UNKNOWN::equals);
    }

    /** Like {@link #Capacities(Placement)}, for a host that knows its own usage better than the placement does. */
    public Capacities(Placement placement, NodeId self, HostUsage own) {
        this(placement);
        usages.put(self, own);
    }

    /** Returns the largest state size that a voter of the group has reported, or 0. */
    long bytesOf(GroupRecord group) {
        long bytes = 0;
        for (NodeId voter : group.voters()) {
            bytes = Math.max(bytes, usageOf(voter).bytesOf(group.number()));
        }
        return bytes;
    }

    HostUsage usageOf(NodeId host) {
        return usages.getOrDefault(host, HostUsage.UNKNOWN);
    }

    /** Returns why the host must not create replicas yet, by group. Lower numbers get the free capacity first. */
    public SortedMap<Integer, String> waitingOn(NodeId host) {
        SortedMap<Integer, String> reasons = new TreeMap<>();
        if (placement.isWitness(host)) {
            return reasons;
        }
        List<GroupRecord> awaited = new ArrayList<>();
        HostSpace space = spaceWithout(host, usageOf(host), awaited);
        for (GroupRecord group : awaited) {
            long bytes = bytesOf(group);
            if (bytes == 0 || space.fits(bytes)) {
                space.add(bytes, true);
            } else {
                reasons.put(group.number(), space.describeShortage(host, bytes));
            }
        }
        return reasons;
    }

    /**
     * Returns why a restored state exceeds the host's limit, or the empty string. The state is already on the host's
     * disk, and replaces its replica of the group. A state that only passes through must fit by itself.
     */
    public String shortageFor(NodeId host, int group, long bytes, long stateBytesMax) {
        HostUsage limit = new HostUsage(stateBytesMax, HostUsage.BYTES_MAX, new TreeMap<>(), 0);
        GroupRecord replaced = placement.groups().get(group);
        boolean stays = replaced != null && replaced.target().contains(host);
        HostSpace space = stays ? spaceWithout(host, limit, new ArrayList<>()) : new HostSpace(limit);
        if (replaced != null && stays && replaced.voters().contains(host)) {
            space.add(-bytesOf(replaced), false);
        }
        return space.fits(bytes) ? "" : space.describeShortage(host, bytes);
    }

    /** Counts the host's replicas, except those that may have to wait. It adds these to the list. */
    private HostSpace spaceWithout(NodeId host, HostUsage limits, List<GroupRecord> awaited) {
        HostSpace space = new HostSpace(limits);
        for (GroupRecord group : placement.groups().values()) {
            ReplicaRecord replica = group.replicas().get(host);
            if (replica == null) {
                continue;
            }
            boolean votes = group.voters().contains(host);
            if (votes || replica.isReported() || isForced(group)) {
                space.add(bytesOf(group), !votes);
            } else if (group.target().contains(host)) {
                awaited.add(group);
            }
        }
        return space;
    }

    /** An operator who abandons a host wants its votes back at any cost. */
    private boolean isForced(GroupRecord group) {
        return group.voters().stream().anyMatch(placement::isAbandoned);
    }

    /** Returns the hosts whose voters have reached the host's limit, by its own report. */
    public List<NodeId> fullHosts() {
        if (!isAnyReported) {
            return List.of();
        }
        Map<NodeId, Long> used = new TreeMap<>();
        for (GroupRecord group : placement.groups().values()) {
            group.voters().forEach(voter -> used.merge(voter, usageOf(voter).bytesOf(group.number()), Long::sum));
        }
        used.entrySet()
                .removeIf(host -> host.getValue() < usageOf(host.getKey()).stateBytesMax());
        return List.copyOf(used.keySet());
    }

    /** Returns why moves wait for capacity, by group. */
    public Map<Integer, String> waitingGroups() {
        Map<Integer, String> reasons = new TreeMap<>();
        usages.forEach((host, usage) -> {
            if (!usage.equals(HostUsage.UNKNOWN)) {
                waitingOn(host).forEach(reasons::putIfAbsent);
            }
        });
        return reasons;
    }
}

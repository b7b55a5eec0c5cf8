// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.model.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which host serves a hash slot. Thread-safe.
 *
 * <p>A host with a running voter of the group serves the slot. Other hosts redirect to the group's <em>owner</em>: the
 * leader in the layout, or else the first voter that they can reach.
 *
 * <p>A voter that a move will remove is <em>leaving</em>. It redirects too, and becomes the owner only as a last
 * resort. A removed replica never learns the outcome of its writes in flight, so it must have none by then.
 */
final class ClusterRoutes {

    /** The name under which a host advertises its Redis port. */
    static final String SERVICE = "redis";

    static final String STARTING = "LOADING not applied: this host does not know its groups yet, try again";

    private final NodeId self;
    private final ClusterOption.Address ownAddress;
    private volatile @Nullable KvReplicas replicas;

    ClusterRoutes(NodeId self, ClusterOption.Address ownAddress) {
        this.self = self;
        this.ownAddress = ownAddress;
    }

    /** Begins to route requests, and publishes this host's address. */
    void start(KvReplicas started) {
        replicas = started;
        started.host.advertise(SERVICE, ownAddress.toString());
    }

    NodeId self() {
        return self;
    }

    /** Returns null until the host knows its groups. */
    @Nullable
    ClusterLayout layout() {
        KvReplicas current = replicas;
        ClusterLayout layout = current == null ? null : current.host.layout();
        return layout == null || layout.groupOfHashSlot(0).isEmpty() ? null : layout;
    }

    /** Returns the running voter for a hash slot, or null if the client needs a {@link #redirect}. */
    @Nullable
    KvReplica replicaFor(int slot) {
        KvReplicas current = replicas;
        GroupLayout group = current == null
                ? null
                : current.host.layout().groupOfHashSlot(slot).orElse(null);
        if (current == null || group == null) {
            return null;
        }
        boolean isRelieved = isLeaving(group, self)
                && servingVoters(current.host.layout(), group)
                        .findFirst()
                        .filter(owner -> !owner.equals(self))
                        .isPresent();
        return isRelieved ? null : runningVoter(group);
    }

    /** Stays true after the move, because the replica can learn of its removal later than the layout does. */
    private static boolean isLeaving(GroupLayout group, NodeId host) {
        return !group.target().contains(host);
    }

    private @Nullable KvReplica runningVoter(GroupLayout group) {
        KvReplica replica = Objects.requireNonNull(replicas).find(group.number());
        if (replica == null || replica.node.clients().isRemoved()) {
            return null;
        }
        return hasVote(group, self) || replica.votes() ? replica : null;
    }

    private static boolean hasVote(GroupLayout group, NodeId host) {
        return group.voters().contains(host) && !group.lostVotes().contains(host);
    }

    /** Returns the error for a hash slot that this host does not serve. */
    String redirect(int slot) {
        ClusterLayout layout = layout();
        if (layout == null) {
            return STARTING;
        }
        GroupLayout group = layout.groupOfHashSlot(slot).orElseThrow();
        return servingVoters(layout, group)
                .findFirst()
                .filter(owner -> !owner.equals(self))
                .flatMap(owner -> addressOf(layout, owner))
                .map(address -> "MOVED " + slot + " " + address.host() + ":" + address.port())
                .orElseGet(() -> down(group));
    }

    static String down(GroupLayout group) {
        return "CLUSTERDOWN not applied: group " + group.number()
                + switch (group.state()) {
                    case FOUNDING -> " waits for its first start on " + group.target();
                    case STOPPED -> " is stopped; run group restore";
                    case RUNNING, MOVING ->
                        " has no running voter that this host can redirect to, among " + group.voters();
                };
    }

    /** Returns the voters to which clients may be sent: the leader first, and leaving voters last. */
    private Stream<NodeId> servingVoters(ClusterLayout layout, GroupLayout group) {
        return Stream.concat(group.leader().stream(), group.voters().stream())
                .filter(host -> hasVote(group, host))
                .sorted(Comparator.comparing(host -> isLeaving(group, host)))
                .filter(host -> host.equals(self)
                        ? keepsOwnership(group)
                        : isReachable(host) && addressOf(layout, host).isPresent());
    }

    /**
     * A failed replica keeps its place until the layout names another leader. If the group has failed on all of its
     * hosts, they would otherwise redirect to each other indefinitely.
     */
    private boolean keepsOwnership(GroupLayout group) {
        return runningVoter(group) != null
                || Objects.requireNonNull(replicas).host.failedGroups().containsKey(group.number());
    }

    /** Returns the group's owner. A group that does not run has one too, because clients refuse gaps in their map. */
    NodeId ownerOf(ClusterLayout layout, GroupLayout group) {
        return servingVoters(layout, group)
                .findFirst()
                .or(() -> group.target().stream()
                        .filter(host ->
                                isReachable(host) && addressOf(layout, host).isPresent())
                        .findFirst())
                .orElse(self);
    }

    /** Returns the groups with keys that this host owns, in ascending order. Returns null until it knows them. */
    @Nullable
    List<GroupLayout> ownedGroups() {
        ClusterLayout layout = layout();
        return layout == null
                ? null
                : groupsWithKeys(layout).stream()
                        .filter(group -> ownerOf(layout, group).equals(self))
                        .toList();
    }

    static List<GroupLayout> groupsWithKeys(ClusterLayout layout) {
        return layout.groups().stream()
                .filter(group -> group.hashSlotCount() > 0)
                .toList();
    }

    boolean isReachable(NodeId host) {
        return Objects.requireNonNull(replicas).host.isReachable(host);
    }

    /** Returns a host's Redis address. It is empty if the host has advertised none, or the same one as this host. */
    Optional<ClusterOption.Address> addressOf(ClusterLayout layout, NodeId host) {
        if (host.equals(self)) {
            return Optional.of(ownAddress);
        }
        return layout.host(host)
                .map(known -> known.addresses().get(SERVICE))
                .map(ClusterOption.Address::parse)
                .filter(address -> !address.equals(ownAddress));
    }

    /** Returns a health reason if another host has advertised this host's address. */
    List<String> problems() {
        ClusterLayout layout = layout();
        return Stream.ofNullable(layout)
                .flatMap(known -> known.hosts().stream())
                .filter(host -> !host.node().equals(self) && isReachable(host.node()))
                .filter(host -> ownAddress.toString().equals(host.addresses().get(SERVICE)))
                .limit(1)
                .map(host -> host.node() + " also advertises " + ownAddress + " to Redis clients, so they cannot be"
                        + " redirected: set --host or --advertise-redis on each host")
                .toList();
    }
}

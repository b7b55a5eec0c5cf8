// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.PaxosHost;
import io.paxos.examples.kv.cluster.GroupOwner.OwnVoter;
import io.paxos.internal.facade.GroupGateways;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.host.PlacementLayout;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which host serves a hash slot. Thread-safe.
 *
 * <p>A host with a running voter of the group serves the slot. Other hosts redirect to the group's
 * {@linkplain GroupOwner owner}, if they reach a majority of the group.
 *
 * <p>A leaving voter redirects too. A removed replica never learns the outcome of its writes in flight, so it must have
 * none by then.
 */
public final class ClusterRoutes {

    /** The name under which a host advertises its Redis port. */
    public static final String SERVICE = "redis";

    static final String STARTING = "LOADING not applied: this host does not know its groups yet, try again";

    final NodeId self;
    private final Address ownAddress;
    final boolean listsAllGroups;

    /** Whether this host relays requests instead of redirecting them. */
    final boolean isCrossSlot;

    private volatile @Nullable KvReplicas replicas;
    private volatile @Nullable SlotMap map;

    public ClusterRoutes(NodeId self, Address ownAddress, boolean listsAllGroups, boolean isCrossSlot) {
        this.self = self;
        this.ownAddress = ownAddress;
        this.listsAllGroups = listsAllGroups || isCrossSlot;
        this.isCrossSlot = isCrossSlot;
    }

    /** Begins to route requests, and publishes this host's address. */
    void start(KvReplicas started) {
        replicas = started;
        started.runAtRefresh(this::refresh);
        started.host.advertise(SERVICE, ownAddress.toString());
    }

    /** Call it only after {@link #map} has returned a map. */
    KvReplicas replicas() {
        return Objects.requireNonNull(replicas);
    }

    /** Returns a recent map of the current layout, or null until the host knows its groups. */
    @SuppressWarnings("ReferenceEquality") // the host caches its layout
    @Nullable
    SlotMap map() {
        KvReplicas current = replicas;
        SlotMap known = map;
        return current != null && known != null && known.layout() == current.host.layout() ? known : refresh();
    }

    /** Like {@link #map}, but inspects the links and the replicas again. */
    synchronized @Nullable SlotMap refresh() {
        KvReplicas current = replicas;
        ClusterLayout layout = current == null ? null : current.host.layout();
        if (layout == null || layout.groupOfHashSlot(0).isEmpty()) {
            return null;
        }
        Map<NodeId, Boolean> addressed = new HashMap<>();
        Predicate<NodeId> hasAddress = host ->
                addressed.computeIfAbsent(host, key -> addressOf(layout, key).isPresent());
        GroupOwner.Hosts hosts = new GroupOwner.Hosts(self, this::isReachable, hasAddress, layout::isWitness);
        map = SlotMap.after(map, layout, self, group -> GroupOwner.of(group, ownVoterOf(group), hosts));
        return map;
    }

    /** Completes with true once {@link #map} contains all earlier changes of the layout, or else with false. */
    CompletableFuture<Boolean> confirmLayout() {
        return GroupGateways.of(replicas().host.clients()).confirmedLayout().handle((done, failure) -> failure == null);
    }

    private OwnVoter ownVoterOf(GroupLayout group) {
        KvReplica replica = runningVoter(group);
        return replica == null
                ? OwnVoter.ABSENT
                : replica.isLedBy(NodeId.NONE) ? OwnVoter.LEADERLESS : OwnVoter.KNOWS_LEADER;
    }

    /** Returns the running voter for a range, or null if the client needs a {@link #redirect}. */
    @Nullable
    KvReplica replicaFor(SlotMap.Range range) {
        boolean isRelieved = GroupOwner.isLeaving(range.group(), self) && mayRedirect(range);
        return isRelieved ? null : runningVoter(range.group());
    }

    @Nullable
    KvReplica runningVoter(GroupLayout group) {
        KvReplica replica = replicas().find(group.number());
        if (replica == null || SessionGateway.of(replica.node.clients()).isRemoved()) {
            return null;
        }
        return GroupOwner.hasVote(group, self) || replica.votes() ? replica : null;
    }

    /** Returns whether a split currently keeps this host from serving the hash slot, or from redirecting it. */
    boolean isPaused(int slot) {
        SlotMap current = map();
        if (current == null) {
            return false;
        }
        SlotMap.Range range = current.rangeOf(slot);
        KvReplica replica = replicaFor(range);
        return replica == null ? awaitsChild(current, range) : !replica.serves(slot);
    }

    /**
     * Returns whether requests wait for the child of a split to start. With {@code --list-all-groups} they also wait
     * for this host's own replica, because its clients may not understand a redirect.
     */
    boolean awaitsChild(SlotMap current, SlotMap.Range range) {
        GroupLayout group = range.group();
        return current.isStarting(range)
                || (listsAllGroups
                        && GroupOwner.hasVote(group, self)
                        && runningVoter(group) == null
                        && PlacementLayout.of(current.layout())
                                .splitThatCreated(group.number())
                                .isPresent()
                        && !replicas().host.failedGroups().containsKey(group.number()));
    }

    /** Returns how long a request waits for a split, in nanoseconds. */
    long pauseNanosMax() {
        return replicas().timeout.toNanos();
    }

    /** Returns whether a command would wait for a leader without effect, because this host reaches no majority. */
    boolean isCutOff(int slot) {
        SlotMap.Range range = Objects.requireNonNull(map).rangeOf(slot);
        return range.owner().contact() == GroupOwner.Contact.LOST && !isOutdated(range);
    }

    private boolean mayRedirect(SlotMap.Range range) {
        NodeId owner = range.owner().host();
        return range.owner().contact() != GroupOwner.Contact.LOST
                && !owner.equals(self)
                && GroupOwner.hasVote(range.group(), owner)
                && isReachable(owner);
    }

    /**
     * Returns the error for a hash slot that this host does not serve.
     *
     * <p>Jedis and Lettuce reload their map only after {@code MOVED}. So if a client stays after {@code CLUSTERDOWN},
     * an isolated host sends it to the voter in its map.
     */
    String redirect(int slot, ClientRouting client) {
        SlotMap current = map();
        if (current != null && isOutdated(current.rangeOf(slot))) {
            current = refresh();
        }
        if (current == null) {
            return STARTING;
        }
        SlotMap.Range range = current.rangeOf(slot);
        boolean isMoved = (mayRedirect(range)
                        && (range.owner().contact() == GroupOwner.Contact.CONFIRMED
                                || GroupOwner.isLeaving(range.group(), self)))
                || (client.onGroupDown(System.nanoTime()) && (mayRedirect(range) || isIsolatedFrom(range)));
        return addressOf(current.layout(), range.owner().host())
                .filter(address -> isMoved && !hasFailedAsOwner(range))
                .map(address -> "MOVED " + slot + " " + address.host() + ":" + address.port())
                .orElseGet(() -> down(range.group()));
    }

    /** While a host is in contact with the placement, the voters that it cannot reach are probably down. */
    private boolean isIsolatedFrom(SlotMap.Range range) {
        NodeId owner = range.owner().host();
        return !owner.equals(self)
                && GroupOwner.hasVote(range.group(), owner)
                && GroupGateways.of(replicas().host.clients())
                        .placement()
                        .leader()
                        .isEmpty();
    }

    /** Returns whether the range's owner or contact has changed since the last {@link #refresh}. */
    private boolean isOutdated(SlotMap.Range range) {
        ClusterLayout layout = replicas().host.layout();
        GroupOwner.Hosts hosts = new GroupOwner.Hosts(
                self, this::isReachable, host -> addressOf(layout, host).isPresent(), layout::isWitness);
        return !GroupOwner.of(range.group(), ownVoterOf(range.group()), hosts).equals(range.owner());
    }

    /**
     * A failed replica does not redirect while it is the first reachable voter. If the group has failed on all of its
     * hosts, they would otherwise redirect to each other indefinitely.
     */
    private boolean hasFailedAsOwner(SlotMap.Range range) {
        GroupLayout group = range.group();
        PaxosHost<?> host = replicas().host;
        return host.failedGroups().containsKey(group.number())
                && GroupOwner.votersOf(group).stream()
                        .filter(voter -> isReachable(voter) && !host.layout().isWitness(voter))
                        .findFirst()
                        .filter(self::equals)
                        .isPresent();
    }

    static String down(GroupLayout group) {
        return "CLUSTERDOWN not applied: group " + group.number()
                + switch (group.state()) {
                    case FOUNDING -> " waits for its first start on " + group.target();
                    case STOPPED -> " is stopped; run group restore";
                    case RUNNING, MOVING -> " has no leader that this host can confirm, among " + group.voters();
                };
    }

    boolean isReachable(NodeId host) {
        return replicas().host.isReachable(host);
    }

    /** Returns a host's Redis address. It is empty if the host has advertised none, or the same one as this host. */
    Optional<Address> addressOf(ClusterLayout layout, NodeId host) {
        if (host.equals(self)) {
            return Optional.of(ownAddress);
        }
        return layout.host(host)
                .map(known -> known.addresses().get(SERVICE))
                .map(Address::parseArgument)
                .filter(address -> !address.equals(ownAddress));
    }

    /** Returns a health reason if another host has advertised this host's address. */
    public List<String> problems() {
        return Stream.ofNullable(map())
                .flatMap(known -> known.layout().hosts().stream())
                .filter(host -> !host.node().equals(self) && isReachable(host.node()))
                .filter(host -> ownAddress.toString().equals(host.addresses().get(SERVICE)))
                .limit(1)
                .map(host -> host.node() + " also advertises " + ownAddress + " to Redis clients, so they cannot be"
                        + " redirected: set --host or --advertise-redis on each host")
                .toList();
    }
}

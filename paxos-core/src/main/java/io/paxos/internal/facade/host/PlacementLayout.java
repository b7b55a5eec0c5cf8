// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.ClusterLayout;
import io.paxos.GroupHolds;
import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.LogOrigin;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.facade.OwnTypes;
import io.paxos.internal.host.agent.PlacementMembers;
import io.paxos.internal.host.placement.Capacities;
import io.paxos.internal.host.placement.FailedReplicas;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.HostRecord;
import io.paxos.internal.host.placement.KeyRanges;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.placement.ZoneWarnings;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The layout that one revision of the placement describes, with the details for operators. Immutable. */
public final class PlacementLayout implements ClusterLayout {
    private final long revision;
    private final Placement source;
    private final int hashSlotGroups;
    private final SortedMap<NodeId, HostLayout> hosts = new TreeMap<>();
    private final SortedMap<Integer, GroupLayout> groups = new TreeMap<>();
    private final KeyRanges<GroupLayout> keys;
    private final List<String> workOfHosts = new ArrayList<>();
    private final Map<Integer, String> capacityWaits;
    private final List<NodeId> fullHosts;
    private final List<String> zoneWarnings;
    private final boolean hasSplit;

    /** Computed on demand, because it can have a sentence for each group. */
    private volatile @Nullable List<String> pendingWork;

    /**
     * @param members the members of group 0; null if this host has not joined it
     * @param earlier supplies the groups that have not changed
     */
    public PlacementLayout(
            Placement placement, @Nullable MembershipHistory members, @Nullable PlacementLayout earlier) {
        this.source = placement;
        this.revision = placement.revision();
        PlacementSettings settings = placement.settings();
        this.hashSlotGroups = settings == null ? 0 : settings.groups();
        Capacities capacities = new Capacities(placement);
        this.capacityWaits = capacities.waitingGroups();
        this.fullHosts = capacities.fullHosts();
        this.zoneWarnings = List.copyOf(ZoneWarnings.of(placement));
        this.hasSplit = placement.groups().values().stream()
                .anyMatch(group -> group.lineage().version() > 0);
        if (settings == null || members == null) {
            workOfHosts.add("this host waits for the first plan, which needs all of the cluster's first hosts");
        } else {
            addGroups(placement, earlier);
            addHosts(placement, members);
        }
        this.keys = new KeyRanges<>(groups.values(), GroupLayout::firstHashSlot, GroupLayout::hashSlotCount);
    }

    private void addGroups(Placement placement, @Nullable PlacementLayout earlier) {
        Placement base = Placement.EMPTY;
        if (earlier != null && !earlier.groups.isEmpty()) {
            base = earlier.source;
            groups.putAll(earlier.groups);
        }
        for (int number : placement.groupsChangedSince(base)) {
            GroupRecord group = placement.groups().get(number);
            groups.compute(number, (key, old) -> group == null ? null : layoutOf(group));
        }
    }

    private void addHosts(Placement placement, MembershipHistory members) {
        for (NodeId member : MemberTable.nodesOf(members.current())) {
            boolean votes = members.voterNodes().contains(member);
            hosts.put(member, new HostLayout(member, "", HostLayout.State.DRAINING, votes, Map.of()));
        }
        placement.hosts().values().forEach(host -> add(host, members));
        if (!PlacementMembers.isSettled(placement, members)) {
            workOfHosts.add("the members of the placement are changing");
        }
    }

    private void add(HostRecord host, MembershipHistory members) {
        HostLayout.State state = !host.plan().isServing()
                ? HostLayout.State.DRAINING
                : host.isBeingReplaced() ? HostLayout.State.REPLACING : HostLayout.State.SERVING;
        boolean votes = members.voterNodes().contains(host.node());
        hosts.put(host.node(), new HostLayout(host.node(), host.plan().zone(), state, votes, host.addresses()));
        if (state == HostLayout.State.REPLACING) {
            List<Integer> failed = host.failures().lowest();
            workOfHosts.add(host.node() + " is getting its votes back"
                    + (failed.isEmpty() ? "" : ", but has failed in " + HostHealth.name(failed)));
        }
    }

    private static GroupLayout layoutOf(GroupRecord group) {
        GroupRecord.Log log = group.log();
        List<NodeId> voters = group.voters();
        List<NodeId> replicas = List.copyOf(group.replicas().keySet());
        return new GroupLayout(
                group.number(),
                group.hashSlots().first(),
                group.hashSlots().count(),
                stateOf(group),
                log == null ? FoundingId.NONE : log.founding().id(),
                voters,
                replicas,
                replicas.stream().filter(group::hasLostVote).toList(),
                group.target(),
                Optional.ofNullable(log)
                        .map(known -> known.leader().owner().node())
                        .filter(voters::contains),
                group.isPinned(),
                new GroupHolds(
                        group.holds().reported(),
                        group.holds().blocking(),
                        log == null ? Map.of() : log.abandonedHolds()));
    }

    private void addWork(GroupLayout layout, List<String> work) {
        GroupRecord group = Objects.requireNonNull(source.groups().get(layout.number()));
        if (layout.state() == GroupLayout.State.MOVING) {
            String wait = layout.holds().blocking().entrySet().stream()
                    .map(host -> ", and waits for the holds " + host.getValue() + " on " + host.getKey())
                    .collect(Collectors.joining());
            if (capacityWaits.containsKey(group.number())) {
                wait += ", and waits for capacity: " + capacityWaits.get(group.number());
            }
            work.add("group " + group.number() + " moves from " + layout.voters() + " to " + group.target() + wait);
        } else if (group.isUnborn()
                || (group.originOfLog() != null && layout.leader().isEmpty())) {
            work.add(GroupSplits.describeWait(group));
        } else if (layout.state() == GroupLayout.State.FOUNDING) {
            work.add("group " + group.number() + " waits for its first start on " + group.unreportedHosts());
        }
    }

    private static GroupLayout.State stateOf(GroupRecord group) {
        return switch (group.phase()) {
            case FOUNDING -> GroupLayout.State.FOUNDING;
            case RUNNING -> group.isAtTarget() ? GroupLayout.State.RUNNING : GroupLayout.State.MOVING;
            case STOPPED, RESTORING -> GroupLayout.State.STOPPED;
        };
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public List<HostLayout> hosts() {
        return List.copyOf(hosts.values());
    }

    @Override
    public Optional<HostLayout> host(NodeId node) {
        return Optional.ofNullable(hosts.get(node));
    }

    @Override
    public boolean isWitness(NodeId node) {
        return source.isWitness(node);
    }

    @Override
    public int failureCountOn(NodeId node) {
        return failuresOn(node).count();
    }

    @Override
    public List<Integer> failedGroupsOn(NodeId node) {
        return failuresOn(node).lowest();
    }

    private FailedReplicas failuresOn(NodeId node) {
        HostRecord host = source.hosts().get(node);
        return host == null ? FailedReplicas.NONE : host.failures();
    }

    @Override
    public List<GroupLayout> groups() {
        return List.copyOf(groups.values());
    }

    @Override
    public Optional<GroupLayout> group(int number) {
        return Optional.ofNullable(groups.get(number));
    }

    @Override
    public int rootOf(int group) {
        return GroupSplits.rootOf(group, source);
    }

    @Override
    public Optional<LogOrigin> originOf(int group) {
        return GroupSplits.originOf(source.groups().get(group));
    }

    @Override
    public boolean hasSplit() {
        return hasSplit;
    }

    @Override
    public Optional<GroupLayout> groupOfHashSlot(int hashSlot) {
        AllowedRange.require("hash slot", hashSlot, 0, HashSlots.COUNT - 1);
        return Optional.ofNullable(keys.ownerOf(hashSlot));
    }

    @Override
    public int hashSlotGroups() {
        return hashSlotGroups;
    }

    /** Returns the split that has created the group, or is creating it. */
    public Optional<GroupSplit> splitThatCreated(int group) {
        GroupRecord child = groups.containsKey(group) ? source.groups().get(group) : null;
        Lineage.Origin origin = child == null ? null : child.lineage().origin();
        if (child == null || origin == null) {
            return Optional.empty();
        }
        Optional<String> progress =
                Optional.of(child).filter(GroupSplits::isInProgress).map(GroupSplits::describeWait);
        return Optional.of(new GroupSplit(origin.parent(), group, origin.hashSlots(), progress));
    }

    /** Returns the finished splits and those in progress, in the order of their children. */
    public List<GroupSplit> splits() {
        return groups.keySet().stream()
                .flatMap(group -> splitThatCreated(group).stream())
                .toList();
    }

    @Override
    public Optional<String> splitsInProgress() {
        return GroupSplits.describeSeries(source);
    }

    @Override
    public Optional<String> splitFailure(int group) {
        return Optional.ofNullable(source.groups().get(group))
                .map(known -> known.lineage().failure())
                .filter(reason -> !reason.isEmpty());
    }

    @Override
    public long reportedStateBytes(int group) {
        return group(group).stream()
                .flatMap(known -> known.voters().stream())
                .flatMap(voter -> Stream.ofNullable(source.hosts().get(voter)))
                .mapToLong(host -> host.usage().bytesOf(group))
                .max()
                .orElse(0);
    }

    @Override
    public List<String> pendingWork() {
        List<String> known = pendingWork;
        if (known == null) {
            List<String> work = new ArrayList<>();
            groups.values().forEach(group -> addWork(group, work));
            splitsInProgress().filter(text -> !work.contains(text)).ifPresent(work::add);
            work.addAll(workOfHosts);
            known = Collections.unmodifiableList(work);
            pendingWork = known;
        }
        return known;
    }

    @Override
    public Map<Integer, String> capacityWaits() {
        return Collections.unmodifiableMap(capacityWaits);
    }

    @Override
    public List<NodeId> fullHosts() {
        return fullHosts;
    }

    @Override
    public List<String> zoneWarnings() {
        return zoneWarnings;
    }

    @Override
    public String toString() {
        return "revision " + revision + ": " + hosts.values() + ", " + groups.values();
    }

    /** Returns the library's own object. Throws an {@link IllegalArgumentException} for any other implementation. */
    public static PlacementLayout of(ClusterLayout layout) {
        return OwnTypes.require(PlacementLayout.class, layout, "layout()");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.agent.HostPorts;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.GroupRecord.Phase;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the placement, creates the {@link SimulatedGroup}s, and checks the properties that concern hosts.
 *
 * <ul>
 *   <li>{@code OneFounding}: a group has one founding. A restore may add one, after all old voters have stopped.
 *   <li>{@code NoVoterIsDeleted}: no host deletes a directory that is, or later becomes, a voter of a running group.
 *   <li>{@code DeletionNeedsProof}: no host deletes a voter of a log that a restore has stopped or replaced.
 * </ul>
 */
public final class HostChecks {
    private final HostCluster cluster;
    private final HostCluster.GroupFactory groupFactory;
    private final List<Placement> placements = new ArrayList<>(List.of(Placement.EMPTY));
    private final Map<FoundingId, SimulatedGroup<?, ?, ?>> groups = new LinkedHashMap<>();
    private final Map<FoundingId, Founding> restoredFoundings = new LinkedHashMap<>();
    private final Map<FoundingId, SimulatedGroup.RestoredData> restoredData = new LinkedHashMap<>();

    /** The logs that group 0 has applied, but that no agent has read yet, by revision. */
    private final NavigableMap<Long, List<GroupRecord>> unreadLogs = new TreeMap<>();

    private final Set<MemberId> deletedDirectories = new TreeSet<>();
    private BiConsumer<Placement, Placement> placementListener = (previous, next) -> {};

    HostChecks(HostCluster cluster, HostCluster.GroupFactory groupFactory) {
        this.cluster = cluster;
        this.groupFactory = groupFactory;
    }

    /** Returns the newest placement that a host has applied. */
    public Placement latest() {
        return placements.get(placements.size() - 1);
    }

    /** Counts the groups that come from splits, including the unborn ones. */
    public long children() {
        return latest().groups().values().stream()
                .filter(group -> group.lineage().origin() != null)
                .count();
    }

    public Placement drawEarlierPlacement(SplittableRandom random) {
        return placements.get(random.nextInt(placements.size()));
    }

    /** Returns all groups that have existed, oldest first. */
    public List<SimulatedGroup<?, ?, ?>> groups() {
        return List.copyOf(groups.values());
    }

    /** Returns null if the record has no log. */
    public @Nullable SimulatedGroup<?, ?, ?> logOf(GroupRecord record) {
        return record.log() == null ? null : groups.get(foundingOf(record).id());
    }

    /** Adds what receives the previous and the next placement, when the first host applies the next one. */
    public void addPlacementListener(BiConsumer<Placement, Placement> listener) {
        placementListener = placementListener.andThen(listener);
    }

    void allowRestored(Founding founding, SimulatedGroup.@Nullable RestoredData data) {
        if (data != null) {
            restoredData.put(founding.id(), data);
        }
        restoredFoundings.put(founding.id(), founding);
    }

    /** Records the new logs of a revision. Each host calls this after each command of group 0. */
    void onApplied(Placement placement) {
        if (placement.revision() > latest().revision()) {
            unreadLogs.computeIfAbsent(
                    placement.revision(),
                    revision -> placement.groups().values().stream()
                            .filter(record -> record.log() != null
                                    && !groups.containsKey(foundingOf(record).id()))
                            .toList());
        }
    }

    private static Founding foundingOf(GroupRecord record) {
        return Objects.requireNonNull(record.log()).founding();
    }

    /** A restore can replace a log before the first agent reads it. A lagging host may still start that log. */
    private void foundSkippedLogs(Placement placement) {
        NavigableMap<Long, List<GroupRecord>> passed = unreadLogs.headMap(placement.revision(), true);
        for (GroupRecord skipped :
                passed.values().stream().flatMap(List::stream).toList()) {
            Founding founding = foundingOf(skipped);
            GroupRecord current = placement.groups().get(skipped.number());
            boolean isReplaced = current == null
                    || current.log() == null
                    || !foundingOf(current).equals(founding);
            if (isReplaced && !groups.containsKey(founding.id())) {
                found(skipped.number(), founding);
            }
        }
        passed.clear();
    }

    /** Creates and retires groups as the placement shows. Each agent calls this when it reads the placement. */
    void onPlacement(Placement placement) {
        if (placement.revision() <= latest().revision()) {
            return;
        }
        Placement previous = latest();
        placements.add(placement);
        placementListener.accept(previous, placement);
        foundSkippedLogs(placement);
        for (GroupRecord record : placement.groups().values()) {
            GroupRecord.Log log = record.log();
            if (log != null && !groups.containsKey(log.founding().id())) {
                found(record.number(), log.founding());
            }
        }
        groups.forEach((founding, group) -> {
            GroupRecord record = placement.groups().get(group.group());
            GroupRecord.Log log = record == null ? null : record.log();
            boolean awaitsReport =
                    record != null && record.phase() == Phase.RESTORING && restoredFoundings.containsKey(founding);
            if (log != null && log.founding().id().equals(founding)) {
                restoredFoundings.remove(founding);
            } else if (!awaitsReport && !group.isRetired()) {
                group.retire();
            }
        });
    }

    private SimulatedGroup<?, ?, ?> found(int number, Founding founding) {
        for (SimulatedGroup<?, ?, ?> earlier : groups.values()) {
            if (earlier.group() == number && !restoredFoundings.containsKey(founding.id())) {
                report("OneFounding", "group " + number + " is founded again, as " + founding);
            } else if (earlier.group() == number) {
                earlier.cluster().nodes().stream()
                        .filter(SimulatedNode::isUp)
                        .forEach(node -> checkStopped(earlier, node.member()));
            }
        }
        var name =
                new GroupName(SimulatedCluster.NAME, number, cluster.settings().groups());
        SimulatedGroup<?, ?, ?> group = groupFactory.create(cluster, name, founding, restoredData.get(founding.id()));
        groups.put(founding.id(), group);
        group.cluster().recorder().setMembershipListener(() -> checkVoters(group));
        checkVoters(group);
        return group;
    }

    private void checkStopped(SimulatedGroup<?, ?, ?> replaced, MemberId running) {
        if (replaced.cluster().history().hasVoter(running)) {
            report("OneFounding", "voter " + running + " runs after group " + replaced.group() + " was restored");
        }
    }

    /** Returns the group in which a replica starts, or null after a violation. */
    @Nullable
    SimulatedGroup<?, ?, ?> onStart(HostPorts.ReplicaStart start, InspectedJournal.Owner owner) {
        SimulatedGroup<?, ?, ?> group = groups.get(start.founding());
        Founding restored = restoredFoundings.get(start.founding());
        if (group == null && restored != null) {
            group = found(start.group(), restored);
        }
        if (group == null || group.group() != start.group()) {
            report("OneFounding", owner.member() + " starts group " + start.group() + " with an unknown founding");
            return null;
        }
        Founding stored = owner.founding();
        if (!owner.isVoteless()
                && owner.history() == null
                && (stored == null || !stored.membership().isVoter(owner.member()))) {
            report("OneFounding", owner.member() + " keeps a vote, although the founding does not name it");
        }
        List<SimulatedGroup<?, ?, ?>> all = groups();
        if (all.subList(all.indexOf(group) + 1, all.size()).stream()
                .anyMatch(later -> later.group() == start.group())) {
            checkStopped(group, owner.member());
        }
        return group;
    }

    void onDeleted(SimulatedDisk directory) {
        try {
            deletedDirectories.add(SurvivingLog.ownerOf(directory).member());
        } catch (IOException injected) {
            return;
        }
        for (SimulatedGroup<?, ?, ?> group : groups.values()) {
            checkVoters(group);
            group.cluster().nodes().stream()
                    .filter(node -> node.disk().equals(directory))
                    .forEach(SimulatedNode::forgetDirectory);
        }
    }

    private void checkVoters(SimulatedGroup<?, ?, ?> group) {
        MembershipHistory history = group.cluster().history();
        for (MemberId deleted : deletedDirectories) {
            if (history.hasVoter(deleted) && !latest().deletedGroups().contains(group.group())) {
                report(
                        group.isRetired() ? "DeletionNeedsProof" : "NoVoterIsDeleted",
                        deleted + " was deleted, but votes in group " + group.group() + ": " + history);
            }
        }
    }

    public void report(String property, String explanation) {
        cluster.placementGroup().reportViolation(property, explanation);
    }

    /** Returns the first violation in any group, or null. */
    public Judges.@Nullable Violation violation() {
        Judges.Violation first = cluster.placementGroup().recorder().judges().violation();
        for (SimulatedGroup<?, ?, ?> group : groups.values()) {
            Judges.Violation found = group.cluster().recorder().judges().violation();
            if (found != null && (first == null || found.atMicros() < first.atMicros())) {
                String explanation = "group " + group.group() + ": " + found.explanation();
                first = new Judges.Violation(found.property(), explanation, found.atMicros());
            }
        }
        return first;
    }
}

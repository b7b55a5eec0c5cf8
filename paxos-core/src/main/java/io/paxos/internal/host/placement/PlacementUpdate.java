// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.internal.host.placement.GroupRecord.Phase;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Applies one command to a copy of a placement. */
final class PlacementUpdate {
    private final long revision;
    private final SortedMap<NodeId, HostRecord> hosts;
    private final SortedMap<Integer, GroupRecord> groups;
    private final SortedSet<NodeId> formerHosts;
    private final SortedSet<Integer> deletedGroups;
    private final SplitUpdate splits;
    private long planVersion;
    private boolean hasExchange;
    private int groupsWanted;
    private @Nullable PlacementSettings settings;

    PlacementUpdate(Placement base) {
        this.revision = base.revision() + 1;
        this.planVersion = base.planVersion();
        this.hasExchange = base.hasExchange();
        this.groupsWanted = base.groupsWanted();
        this.settings = base.settings();
        this.hosts = new TreeMap<>(base.hosts());
        this.groups = new TreeMap<>(base.groups());
        this.formerHosts = new TreeSet<>(base.formerHosts());
        this.deletedGroups = new TreeSet<>(base.deletedGroups());
        this.splits = new SplitUpdate(groups, revision);
    }

    /** Returns the new placement, without the drained hosts that hold no replica. */
    Placement result() {
        formerHosts.addAll(hosts.keySet());
        hosts.values()
                .removeIf(host -> !host.plan().isServing()
                        && groups.values().stream()
                                .noneMatch(group -> group.replicas().containsKey(host.node())));
        formerHosts.removeAll(hosts.keySet());
        return new Placement(
                revision, planVersion, settings, hosts, groups, formerHosts, deletedGroups, hasExchange, groupsWanted);
    }

    /** Returns false if that changes nothing. */
    boolean enableExchange() {
        boolean isNew = !hasExchange && settings != null;
        hasExchange = true;
        return isNew;
    }

    // ---- plans ----

    /** Returns false if the plan is outdated or invalid. The caller then drops this update. */
    boolean applyPlan(Plan plan) {
        if (plan.baseVersion() != planVersion || (settings == null) == (plan.settings() == null)) {
            return false;
        }
        planVersion++;
        PlacementSettings fixed = Objects.requireNonNullElse(settings, plan.settings());
        settings = fixed;
        groupsWanted = Objects.requireNonNullElse(plan.groupsWanted(), groupsWanted);
        for (PlannedHost host : plan.hosts()) {
            hosts.merge(
                    host.node(),
                    new HostRecord(host, 0, new TreeMap<>()),
                    (known, added) -> new HostRecord(host, known.replaceOrder(), known.services()));
        }
        for (NodeId node : plan.replacedHosts()) {
            hosts.computeIfPresent(node, (key, known) -> new HostRecord(known.plan(), revision, known.services()));
        }
        for (Plan.GroupEdit edit : plan.edits()) {
            if (!applyEdit(edit, fixed)) {
                return false;
            }
        }
        // Without a change of the hosts, the other groups already follow the plans, and have valid targets.
        List<Integer> affected = plan.hosts().isEmpty()
                ? plan.edits().stream().map(Plan.GroupEdit::group).toList()
                : List.copyOf(groups.keySet());
        for (int number : affected) {
            GroupRecord group = groups.computeIfPresent(number, (key, known) -> followPlan(known));
            if (group != null && !isValidTarget(group.target(), fixed)) {
                return false;
            }
        }
        return applySplits(plan)
                && hosts.size() <= Membership.MEMBERS_MAX
                && groups.size()
                        <= (plan.isLarge() ? PlacementSettings.GROUPS_MAX : PlacementSettings.LEVEL_1_GROUPS_MAX)
                && groups.headMap(fixed.groups() + 1).size() == fixed.groups();
    }

    private boolean applySplits(Plan plan) {
        Set<NodeId> replaced = new TreeSet<>(plan.replacedHosts());
        List<Integer> touched = replaced.isEmpty()
                ? plan.edits().stream().map(Plan.GroupEdit::group).toList()
                : List.copyOf(groups.keySet());
        for (int number : touched) {
            GroupRecord group = groups.get(number);
            if (group != null) {
                splits.cancelIfOverridden(group, replaced);
            }
        }
        return plan.splits().stream().allMatch(order -> !deletedGroups.contains(order.child()) && splits.apply(order));
    }

    private boolean isValidTarget(List<NodeId> target, PlacementSettings fixed) {
        return target.size() == fixed.replicas()
                && new TreeSet<>(target).size() == target.size()
                && target.stream().allMatch(host -> hasGoal(host, PlannedHost.Goal.SERVE))
                && !isWitness(target.get(0))
                && target.stream().filter(this::isWitness).count() <= PlacementSettings.witnessesMax(target.size());
    }

    private boolean isWitness(NodeId node) {
        HostRecord host = hosts.get(node);
        return host != null && host.plan().isWitness();
    }

    private boolean hasGoal(NodeId node, PlannedHost.Goal goal) {
        HostRecord host = hosts.get(node);
        return host != null && host.plan().goal() == goal;
    }

    private boolean applyEdit(Plan.GroupEdit edit, PlacementSettings fixed) {
        int number = edit.group();
        GroupRecord group = groups.get(number);
        if (group == null) {
            if (edit.kind() != Plan.Kind.TARGET
                    || deletedGroups.contains(number)
                    || edit.hosts().isEmpty()) {
                return false;
            }
            HashSlotRange slots = KeyRanges.atFounding(number, fixed.groups());
            return put(new GroupRecord(
                    number, slots, Phase.FOUNDING, edit.hosts(), false, null, new TreeMap<>(), Lineage.NONE));
        }
        return switch (edit.kind()) {
            case TARGET, PIN ->
                !edit.hosts().isEmpty() && put(group.withTarget(edit.hosts(), edit.kind() == Plan.Kind.PIN));
            case DELETE ->
                group.lineage().equals(Lineage.NONE) && groups.remove(number, group) && deletedGroups.add(number);
            case STOP -> !group.isUnborn() && put(group.withoutLog(Phase.STOPPED));
            case RESTORE ->
                group.phase() == Phase.STOPPED
                        && group.replicas().isEmpty()
                        && edit.hosts().size() == 1
                        && hasGoal(edit.hosts().get(0), PlannedHost.Goal.SERVE)
                        && !isWitness(edit.hosts().get(0))
                        && put(assign(group.withoutLog(Phase.RESTORING), edit.hosts()));
        };
    }

    /** Adjusts the replicas to a plan. A running group loses none here; see {@link #onSettled}. */
    private GroupRecord followPlan(GroupRecord group) {
        return switch (group.phase()) {
            case FOUNDING -> assign(retain(group, group.target()::contains), group.target());
            case RUNNING -> assign(group, group.target());
            case STOPPED, RESTORING -> {
                GroupRecord left = retain(group, host -> !hasGoal(host, PlannedHost.Goal.ABANDON));
                yield left.replicas().isEmpty() ? left.withoutLog(Phase.STOPPED) : left;
            }
        };
    }

    /** Gives a new assignment to each of the hosts that has no replica. */
    private GroupRecord assign(GroupRecord group, List<NodeId> nodes) {
        SortedMap<NodeId, ReplicaRecord> replicas = new TreeMap<>(group.replicas());
        nodes.forEach(host -> replicas.putIfAbsent(host, new ReplicaRecord(revision, Incarnation.NONE)));
        return group.withReplicas(replicas);
    }

    private static GroupRecord retain(GroupRecord group, Predicate<NodeId> keeps) {
        SortedMap<NodeId, ReplicaRecord> replicas = new TreeMap<>(group.replicas());
        replicas.keySet().removeIf(keeps.negate());
        return group.withReplicas(replicas);
    }

    /** Stores the group. Returns true, so that it can end a chain of conditions. */
    private boolean put(GroupRecord group) {
        groups.put(group.number(), group);
        return true;
    }

    // ---- reports ----

    /** Returns whether any report was current. */
    boolean applyReports(List<Report> reports) {
        boolean isAnyCurrent = false;
        for (Report report : reports) {
            isAnyCurrent |= applyReport(report);
        }
        return isAnyCurrent;
    }

    private boolean applyReport(Report report) {
        if (report instanceof Report.Formatted formatted) {
            return onFormatted(formatted);
        } else if (report instanceof Report.Settled settled) {
            return onSettled(settled);
        } else if (report instanceof Report.Leads leads) {
            return onLeads(leads);
        } else if (report instanceof Report.Kept kept) {
            return onKept(kept.assignment());
        } else if (report instanceof Report.Restored restored) {
            return onRestored(restored);
        } else if (report instanceof Report.Replaced replaced) {
            return onReplaced(replaced);
        } else if (report instanceof Report.Holds held) {
            return onHolds(held);
        } else if (report instanceof Report.Forked forked) {
            return onSplitReport(forked.assignment(), child -> splits.onForked(child, forked));
        } else if (report instanceof Report.SplitFailed failed) {
            return onSplitReport(failed.assignment(), child -> {
                // After a lasting failure, further attempts would only pause the keys. The groups are still spread.
                groupsWanted = failed.isTransient() ? groupsWanted : Math.min(groupsWanted, Placement.SPREAD_ONLY);
                return cancelSplit(child, failed.reason());
            });
        }
        Report.Advertised advertised = (Report.Advertised) report;
        return hosts.computeIfPresent(
                        advertised.host(),
                        (node, host) -> new HostRecord(host.plan(), host.replaceOrder(), advertised.services()))
                != null;
    }

    /** A plan that has seen an unborn child must not create it again, or treat it as unborn after its founding. */
    private boolean onSplitReport(Report.Assignment assignment, Predicate<GroupRecord> step) {
        GroupRecord child = groupWith(assignment);
        if (child == null || !child.isUnborn() || !step.test(child)) {
            return false;
        }
        planVersion++;
        return true;
    }

    private boolean cancelSplit(GroupRecord child, String reason) {
        splits.cancel(splits.parentOf(child), reason);
        return true;
    }

    /** Returns the group if the assignment is current, and otherwise null. */
    private @Nullable GroupRecord groupWith(Report.Assignment assignment) {
        GroupRecord group = groups.get(assignment.group());
        ReplicaRecord replica = group == null ? null : group.replicas().get(assignment.host());
        return replica != null && replica.assignment() == assignment.revision() ? group : null;
    }

    private static GroupRecord withDirectory(GroupRecord group, Report.Assignment assignment, Incarnation directory) {
        ReplicaRecord known = Objects.requireNonNull(group.replicas().get(assignment.host()));
        return known.incarnation().equals(directory)
                ? group
                : group.withReplica(assignment.host(), new ReplicaRecord(assignment.revision(), directory));
    }

    /**
     * Records a directory, and founds a new group at most once. Suppose a group has moved from A, B and C to D, E and
     * F. If hosts could found it themselves, A, B and C would found an empty one after a restart.
     */
    private boolean onFormatted(Report.Formatted report) {
        GroupRecord known = groupWith(report.assignment());
        if (known == null
                || settings == null
                || (report.incarnation().isWitness()
                        && !isWitness(report.assignment().host()))) {
            return false;
        }
        GroupRecord group = withDirectory(known, report.assignment(), report.incarnation());
        if (known.isUnborn() && SplitUpdate.originOf(known).isCut()) {
            String reason = report.assignment().host() + " has lost its directory of the new group";
            return !group.equals(known) && onSplitReport(report.assignment(), child -> cancelSplit(child, reason));
        }
        boolean isComplete = group.replicas().values().stream().allMatch(ReplicaRecord::isReported);
        if (group.phase() == Phase.FOUNDING && isComplete) {
            List<MemberId> voters = new ArrayList<>();
            group.replicas().forEach((host, replica) -> voters.add(new MemberId(host, replica.incarnation())));
            var first = new Membership(1, voters, List.of(), new QuorumSystem.Majority(), settings.alpha());
            Founding founding = new Founding(report.foundingId(), first);
            if (group.isUnborn()) {
                splits.cut(group, founding);
                return true;
            }
            return put(group.running(GroupRecord.Log.founded(founding)));
        }
        return put(group.withHoldsAbandonedSince(known));
    }

    /**
     * Drops the replicas that are no members. Only a higher version may do this, because it ends all requests that
     * were based on the previous one. Otherwise a cancelled move could delete D, and D's promotion be chosen later.
     *
     * <p>A removed host that is a target again gets a new assignment, because its old directory can never vote again.
     */
    private boolean onSettled(Report.Settled report) {
        GroupRecord group = groups.get(report.group());
        GroupRecord.Log log = logOf(group, report.founding());
        if (group == null
                || log == null
                || report.membership().version() <= log.settled().version()) {
            return false;
        }
        GroupRecord settled = group.running(log.withSettled(report.membership()));
        List<NodeId> voters = settled.voters();
        GroupRecord members = retain(
                settled, host -> voters.contains(host) || report.membership().isLearner(host));
        return put(assign(members, group.target()).withHoldsAbandonedSince(group));
    }

    private boolean onLeads(Report.Leads report) {
        GroupRecord group = groups.get(report.group());
        GroupRecord.Log log = logOf(group, report.founding());
        return group != null
                && log != null
                && log.isLaterLeader(report.ballot())
                && put(group.running(log.withLeader(report.ballot())));
    }

    private static GroupRecord.@Nullable Log logOf(@Nullable GroupRecord group, FoundingId founding) {
        GroupRecord.Log log = group == null ? null : group.log();
        return log != null && log.founding().id().equals(founding) ? log : null;
    }

    private boolean onHolds(Report.Holds report) {
        GroupRecord group = groupWith(report.assignment());
        NodeId host = report.assignment().host();
        ReplicaRecord known = group == null ? null : group.replicas().get(host);
        return group != null
                && known != null
                && known.incarnation().equals(report.incarnation())
                && put(group.withReplica(
                        host, new ReplicaRecord(known.assignment(), known.incarnation(), report.holds())));
    }

    private boolean onKept(Report.Assignment assignment) {
        GroupRecord group = groupWith(assignment);
        return group != null
                && group.phase() == Phase.STOPPED
                && put(retain(group, host -> !host.equals(assignment.host())));
    }

    private boolean onRestored(Report.Restored report) {
        GroupRecord group = groupWith(report.assignment());
        List<MemberId> voters = report.founding().membership().voters();
        if (group == null
                || group.phase() != Phase.RESTORING
                || voters.size() != 1
                || !voters.get(0).node().equals(report.assignment().host())) {
            return false;
        }
        GroupRecord restored =
                withDirectory(group, report.assignment(), voters.get(0).incarnation());
        return put(assign(restored.running(GroupRecord.Log.founded(report.founding())), group.target()));
    }

    private boolean onReplaced(Report.Replaced report) {
        HostRecord host = hosts.get(report.host());
        if (host == null || host.replaceOrder() != report.order()) {
            return false;
        }
        hosts.put(host.node(), new HostRecord(host.plan(), 0, host.services()));
        return true;
    }
}

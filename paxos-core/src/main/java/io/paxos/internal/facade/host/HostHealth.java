// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.NodeEnd;
import io.paxos.NodeHealth;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.facade.HealthReport;
import io.paxos.internal.facade.node.HealthReasons;
import io.paxos.internal.facade.node.UnknownNodes;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.SettingDifference;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Judges the health of a host. A failed group adds a reason, but leaves the host ready for its other groups. */
public final class HostHealth {
    /** The most groups that one reason names, and the most reasons about groups. */
    private static final int NAMED_MAX = 20;

    /** The command that the advice names. Operators change the members of every group through its hosts. */
    private static final String COMMAND = "host";

    /** Asking all replicas takes long. So their reasons are reused for one second per this many groups. */
    private static final int GROUPS_PER_REUSE_SECOND = 2_000;

    private record RecentReasons(List<Problem> reasons, long untilNanos) {}

    private final HostRuntime<?> host;
    private final NodeId self;
    private final Supplier<ClusterLayout> layouts;
    private volatile RecentReasons recent = new RecentReasons(List.of(), 0);

    HostHealth(HostRuntime<?> host, Supplier<ClusterLayout> layouts) {
        this.layouts = layouts;
        this.host = host;
        this.self = host.configuration.node();
    }

    public boolean isReady() {
        return host.end() == null && host.readiness.isReady() && !isDrained(host.placement());
    }

    public NodeHealth judge() {
        NodeEnd end = host.end();
        if (end != null) {
            return new HealthReport(false, false, List.of(ProblemCode.STOPPED.problem(end.reason())));
        }
        Placement placement = host.placement();
        List<Problem> reasons = new ArrayList<>();
        boolean isDrained = isDrained(placement);
        boolean isReady = host.readiness.isReady();
        if (isDrained) {
            reasons.add(ProblemCode.REMOVED.problem(self + " is drained. Stop it, and " + disposal()));
        } else {
            reasons.addAll(isReady ? host.readiness.problemsOfDormant() : host.readiness.obstacles());
            addHosts(placement, reasons);
            Optional.of(host.core.roleProblem())
                    .filter(problem -> !problem.isEmpty())
                    .map(ProblemCode.CONFIGURATION::problem)
                    .ifPresent(reasons::add);
            reasons.addAll(ProblemCode.CLOCK.problems(host.core.commitClock().problems()));
            reasons.addAll(host.tasks.problems());
        }
        List<Problem> ofGroups = new ArrayList<>();
        host.problems()
                .forEach((group, text) -> ofGroups.add(codeOfFailed(group).problem(text)));
        ofGroups.addAll(ProblemCode.CONFIGURATION.problems(host.unlistedDirectories()));
        ofGroups.addAll(recentReasonsOfGroups(placement));
        reasons.addAll(shorten(ofGroups));
        return new HealthReport(true, isReady && !isDrained, reasons);
    }

    private ProblemCode codeOfFailed(int group) {
        NodeHandle<?> replica = host.core.replica(group);
        return replica != null && replica.isWaiting() ? ProblemCode.COMMAND_FAILED : ProblemCode.REPLICA_FAILED;
    }

    /** Keeps the first reasons. It also keeps the first one of each code, because an alert may depend on that code. */
    static List<Problem> shorten(List<Problem> ofGroups) {
        List<Problem> kept = new ArrayList<>();
        List<Problem> omitted = new ArrayList<>();
        Set<ProblemCode> codes = EnumSet.noneOf(ProblemCode.class);
        for (Problem reason : ofGroups) {
            (codes.add(reason.code()) || kept.size() < NAMED_MAX ? kept : omitted).add(reason);
        }
        if (!omitted.isEmpty()) {
            kept.add(omitted.get(0).code().problem(omitted.size() + " further reasons concern groups"));
        }
        return kept;
    }

    private boolean isDrained(Placement placement) {
        return !placement.hosts().containsKey(self)
                && placementStatus().replica().role() == ReplicaStatus.Role.REMOVED;
    }

    /** The files that a drained host has kept may be the last copy of acknowledged commands. */
    private String disposal() {
        try {
            if (host.directory.keptReplicas().isEmpty() && host.replicas().isEmpty()) {
                return "delete its directory";
            }
        } catch (IOException ignored) {
            // The careful advice is right in this case too.
        }
        return "check whether a restore needs the replicas that remain in its directory";
    }

    private DriverStatus placementStatus() {
        return host.placementNode().runtime().status();
    }

    private void addHosts(Placement placement, List<Problem> reasons) {
        List<NodeId> silent = placement.hosts().keySet().stream()
                .filter(node -> !host.isReachable(node) && !placement.isAbandoned(node))
                .toList();
        // The reason about the silent hosts names the placement's voters too.
        for (Problem reason : host.placementNode().problems(host.placementNode().status(), COMMAND, silent.isEmpty())) {
            reasons.add(reason.about("placement"));
        }
        for (SettingDifference difference : host.placementNode().runtime().settingDifferences()) {
            reasons.add(ProblemCode.CONFIGURATION.problem(difference.describe()));
        }
        if (placement.settings() == null && placementStatus().ready()) {
            reasons.add(
                    ProblemCode.NOT_JOINED.problem("the groups are planned once all of the cluster's first hosts run"));
        }
        if (!silent.isEmpty()) {
            reasons.add(ProblemCode.UNREACHABLE.problem(
                    "hosts " + silent + " cannot be reached: " + adviceFor(silent, placement)));
        }
        ClusterLayout layout = layouts.get();
        layout.capacityWaits().entrySet().stream()
                .findFirst()
                .ifPresent(first -> reasons.add(ProblemCode.CHANGE_PENDING.problem(
                        name(List.copyOf(layout.capacityWaits().keySet())) + ": the move waits for capacity: "
                                + first.getValue())));
        List<Integer> held = layout.groups().stream()
                .filter(group -> !group.holds().blocking().isEmpty())
                .map(GroupLayout::number)
                .toList();
        if (!held.isEmpty()) {
            reasons.add(ProblemCode.CHANGE_PENDING.problem(
                    name(held) + ": the move waits for the holds that group list names"));
        }
        reasons.addAll(ProblemCode.CONFIGURATION.problems(layout.zoneWarnings()));
        if (placement.settings() != null && placement.hosts().containsKey(self)) {
            reasons.addAll(ProblemCode.CONFIGURATION.problems(UnknownNodes.ofLocalReaders(
                    host.configuration.localReaders(), placement.hosts().keySet())));
        }
    }

    /** A drain needs the placement's leader, and enough other hosts for the replicas. */
    private String adviceFor(Collection<NodeId> absent, Placement placement) {
        PlacementSettings settings = placement.settings();
        if (settings == null || host.placementNode().leader().isEmpty()) {
            return "start them, or check the network";
        }
        List<NodeId> others = placement.hosts().keySet().stream()
                .filter(other -> placement.isServing(other) && !absent.contains(other))
                .toList();
        long witnesses = others.stream().filter(placement::isWitness).count();
        long remaining = others.size() - Math.max(0, witnesses - PlacementSettings.witnessesMax(settings.replicas()));
        return remaining >= settings.replicas()
                ? "start them, or run host drain"
                : "start them, or run host replace with a new host";
    }

    private List<Problem> recentReasonsOfGroups(Placement placement) {
        RecentReasons known = recent;
        long nowNanos = host.placementNode().runtime().instruments().uptimeNanos();
        if (nowNanos >= known.untilNanos) {
            List<Problem> reasons = new ArrayList<>();
            reasonsOfGroups(placement).forEach((reason, groups) -> reasons.add(reason.about(name(groups))));
            known = new RecentReasons(
                    reasons,
                    nowNanos + TimeUnit.SECONDS.toNanos(placement.groups().size() / GROUPS_PER_REUSE_SECOND));
            recent = known;
        }
        return known.reasons;
    }

    /** Groups often share a reason, so each reason appears once. */
    private Map<Problem, List<Integer>> reasonsOfGroups(Placement placement) {
        Map<Problem, List<Integer>> groupsByReason = new LinkedHashMap<>();
        Set<Integer> failed = host.problems().keySet();
        for (GroupRecord group : placement.groups().values()) {
            List<Problem> reasons = new ArrayList<>(reasonsInPlacement(placement, group));
            boolean votes = group.voters().contains(self)
                    && !group.hasLostVote(self)
                    && !host.core.dormant().contains(group.number());
            NodeHandle<?> local = host.replica(group.number())
                    .filter(replica -> !replica.isWaiting())
                    .orElse(null);
            if (local != null && (votes || HostReadiness.hangs(local))) {
                reasons.addAll(HealthReasons.of(local.node().status(), COMMAND));
                reasons.addAll(HealthReasons.ofRelease(
                        local.node().status(), local.node().configuration().stateMachine()));
                reasons.addAll(
                        ProblemCode.WITNESS.problems(local.node().runtime().witnessProblems()));
                ExchangeFigures exchange = ExchangeFigures.of(local.node());
                if (exchange != null) {
                    reasons.addAll(ProblemCode.EXCHANGE.problems(exchange.reasons()));
                }
            } else if (votes && !failed.contains(group.number())) {
                reasons.add(ProblemCode.CATCHING_UP.problem("the replica is starting"));
            }
            if (local != null) {
                reasons.addAll(local.node().runtime().tasks().problems());
                reasons.addAll(differencesOnlyIn(local));
            }
            for (Problem reason : reasons) {
                groupsByReason.computeIfAbsent(reason, key -> new ArrayList<>()).add(group.number());
            }
        }
        return groupsByReason;
    }

    /** The placement compares the settings that hold for all groups. {@code eachReplica} may give a group others. */
    private List<Problem> differencesOnlyIn(NodeHandle<?> replica) {
        List<SettingDifference> ofHosts = host.placementNode().runtime().settingDifferences();
        return replica.node().runtime().settingDifferences().stream()
                .filter(own -> ofHosts.stream().noneMatch(each -> each.setting().equals(own.setting())))
                .map(own -> ProblemCode.CONFIGURATION.problem(own.describe()))
                .toList();
    }

    private List<Problem> reasonsInPlacement(Placement placement, GroupRecord group) {
        if (group.isUnborn()) {
            boolean awaitsDeadHost = !group.target().stream().allMatch(host::isReachable);
            String advice = "; start the hosts that are down, or run group split with --cancel";
            return List.of(ProblemCode.CHANGE_PENDING.problem(
                    GroupSplits.describeWait(group) + (awaitsDeadHost ? advice : "")));
        }
        return switch (group.phase()) {
            case FOUNDING ->
                List.of(ProblemCode.CHANGE_PENDING.problem("waiting for the first start on " + group.unreportedHosts()
                        + "; " + adviceFor(group.unreportedHosts(), placement)));
            case STOPPED, RESTORING ->
                List.of(ProblemCode.CHANGE_PENDING.problem("stopped for a restore; run group restore"));
            case RUNNING ->
                group.replicas().keySet().stream()
                        .filter(node -> group.hasLostVote(node) && !placement.isBeingReplaced(node))
                        .map(node -> node + " has lost its vote with its directory; run host replace " + node)
                        .map(ProblemCode.VOTE_LOST::problem)
                        .toList();
        };
    }

    /** Returns {@code group 1} or {@code groups 1, 2, 3}. */
    public static String name(List<Integer> groups) {
        return GroupName.describeAll(groups, NAMED_MAX);
    }
}

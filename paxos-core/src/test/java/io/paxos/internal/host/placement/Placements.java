// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.Membership;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Builds placements as hosts and operators would. */
public final class Placements {
    private Placements() {}

    public static NodeId n(int number) {
        return new NodeId(number);
    }

    public static List<NodeId> nodes(int... numbers) {
        return Arrays.stream(numbers).mapToObj(NodeId::new).toList();
    }

    /**
     * Returns the placement after its first plan.
     *
     * @param zones the number of zones, or 0
     */
    public static Placement planned(int hosts, int zones, int groups, int replicas) {
        List<PlannedHost> all = IntStream.rangeClosed(1, hosts)
                .mapToObj(host ->
                        new PlannedHost(n(host), zones == 0 ? "" : "z" + host % zones, "", PlannedHost.Goal.SERVE))
                .toList();
        return accepted(
                Placement.EMPTY, PlacementPlanner.firstPlan(new PlacementSettings(groups, replicas, 8), all, false));
    }

    public static Placement accepted(Placement placement, PlacementCommand command) {
        Placement next = placement.after(command);
        assertEquals(placement.revision() + 1, next.revision(), () -> "refused: " + command);
        return next;
    }

    public static Placement plan(Placement placement, Function<PlacementPlanner, Plan> command) {
        return accepted(placement, command.apply(new PlacementPlanner(placement)));
    }

    public static PlacementCommand reports(Report... reports) {
        return new PlacementCommand.Reports(List.of(reports));
    }

    public static Report.Assignment assignment(Placement placement, int group, int host) {
        return new Report.Assignment(
                group, n(host), placement.replicaOf(group, n(host)).assignment());
    }

    public static Report formatted(Placement placement, int group, int host, long incarnation) {
        return new Report.Formatted(
                assignment(placement, group, host), new Incarnation(incarnation), new FoundingId(group, incarnation));
    }

    /** Lets each target host report the directory with its own number. */
    public static Placement founded(Placement planned) {
        List<Report> reports = new ArrayList<>();
        planned.groups()
                .forEach((number, group) -> group.target()
                        .forEach(host -> reports.add(formatted(planned, number, host.number(), host.number()))));
        return accepted(planned, new PlacementCommand.Reports(reports));
    }

    public static Membership membership(long version, List<NodeId> voters, List<NodeId> learners) {
        List<MemberId> members = voters.stream()
                .map(node -> new MemberId(node, new Incarnation(node.number())))
                .toList();
        return new Membership(version, members, learners, new QuorumSystem.Majority(), 8);
    }

    public static Report settled(Placement placement, int group, Membership membership) {
        return new Report.Settled(
                group, placement.groups().get(group).log().founding().id(), membership);
    }

    /** Returns a founded cluster whose hosts are in these zones. */
    public static Placement inZones(int groups, int replicas, String... zones) {
        List<PlannedHost> all = IntStream.range(0, zones.length)
                .mapToObj(index -> new PlannedHost(n(index + 1), zones[index], "", PlannedHost.Goal.SERVE))
                .toList();
        return founded(accepted(
                Placement.EMPTY, PlacementPlanner.firstPlan(new PlacementSettings(groups, replicas, 8), all, false)));
    }

    /** Plans while one host cannot be reached. */
    public static Placement planWithout(int silent, Placement placement, Function<PlacementPlanner, Plan> command) {
        return accepted(placement, command.apply(new PlacementPlanner(placement, host -> host.number() != silent)));
    }

    public static Placement withUsage(Placement placement, int host, HostUsage usage) {
        return accepted(
                placement, reports(new Report.Advertised(n(host), HostRecord.servicesOf(new TreeMap<>(), usage))));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.GroupHolds;
import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.internal.host.placement.FailedReplicas;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.report.LayoutReport;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LayoutProgressTest {
    private static final NodeId N4 = new NodeId(4);
    private static final Map<NodeId, List<String>> AUDIT_ON_N4 = Map.of(N4, List.of("audit"));

    private static List<NodeId> nodes(int... numbers) {
        return Arrays.stream(numbers).mapToObj(NodeId::new).toList();
    }

    /** One pinned group, which n1 leads. */
    private static LayoutProgress layout(HostLayout.State ofN4, List<NodeId> voters, List<NodeId> target, int... down) {
        return layout(ofN4, voters, target, new GroupHolds(Map.of(), Map.of(), Map.of()), down);
    }

    private static LayoutProgress layout(
            HostLayout.State ofN4, List<NodeId> voters, List<NodeId> target, GroupHolds holds, int... down) {
        List<HostLayout> hosts = nodes(1, 2, 3, 4).stream()
                .map(node ->
                        new HostLayout(node, "", node.equals(N4) ? ofN4 : HostLayout.State.SERVING, true, Map.of()))
                .toList();
        GroupLayout group = new GroupLayout(
                7,
                0,
                0,
                Set.copyOf(voters).equals(Set.copyOf(target)) ? GroupLayout.State.RUNNING : GroupLayout.State.MOVING,
                FoundingId.NONE,
                voters,
                Stream.concat(voters.stream(), target.stream()).distinct().toList(),
                List.of(),
                target,
                Optional.of(new NodeId(1)),
                true,
                holds);
        LayoutReport report = new LayoutReport(
                new NodeId(1),
                5,
                hosts,
                List.of(group),
                Set.copyOf(nodes(down)),
                Set.of(),
                Map.of(),
                Map.of(),
                Set.of());

        return new LayoutProgress(report, Set.copyOf(nodes(1, 2, 3, 4)), Map.of(), List.of());
    }

    @Test
    void aNewHostIsDoneOnlyWithAllItsVotes() {
        HostLayout.State serving = HostLayout.State.SERVING;
        assertEquals(
                "PENDING n4 is unreachable; check its address, and start it with --groups and --join,"
                        + " or with HostBuilder.join(true)",
                layout(serving, nodes(1, 2, 3), nodes(1, 2, 4), 4).ofServing(N4).text());
        assertEquals(
                "PENDING group 7 is moving",
                layout(serving, nodes(1, 2, 3), nodes(1, 2, 4)).ofServing(N4).text());
        assertEquals(
                MemberReply.done("n4 votes in 1 of 1 groups"),
                layout(serving, nodes(1, 2, 4), nodes(1, 2, 4)).ofServing(N4));
    }

    private static LayoutProgress withFailuresOnN4(LayoutProgress layout, int count, Integer... lowest) {
        LayoutReport old = layout.report();
        var report = new LayoutReport(
                old.self(),
                old.revision(),
                old.hosts(),
                old.groups(),
                old.unreachable(),
                old.witnesses(),
                old.failed(),
                Map.of(N4, new FailedReplicas(count, List.of(lowest))),
                old.dormant());
        return new LayoutProgress(report, layout.members(), Map.of(), List.of());
    }

    @Test
    void aFailedReplicaOnAnotherHostCountsAsNoVote() {
        LayoutProgress listed = layout(HostLayout.State.SERVING, nodes(1, 2, 4), nodes(1, 2, 4));
        LayoutProgress failed = withFailuresOnN4(listed, 1, 7);
        MemberReply blocked = failed.ofServing(N4);
        assertEquals(
                "BLOCKED n4 has failed replicas in groups/7-*", blocked.text().split(";", -1)[0]);
        assertEquals(blocked, failed.ofPinned(7, nodes(1, 2, 4)));
        assertEquals(
                List.of(N4),
                failed.report().missingVoters(failed.report().groups().get(0)));
        assertEquals(
                "1",
                new LayoutListings(failed.report(), true)
                        .hosts(node -> Optional.empty())
                        .members()
                        .get(3)
                        .get("lost_votes"));

        LayoutProgress replacing = layout(HostLayout.State.REPLACING, nodes(1, 2, 4), nodes(1, 2, 4));
        assertEquals(blocked, withFailuresOnN4(replacing, 1, 7).ofServing(N4));
        LayoutProgress arriving = layout(HostLayout.State.SERVING, nodes(1, 2, 3), nodes(1, 2, 4));
        assertEquals(Optional.of(blocked), withFailuresOnN4(arriving, 1, 7).waitForService(Set.of(7)));

        assertEquals(
                MemberReply.Kind.DONE,
                withFailuresOnN4(listed, 1, 6).ofPinned(7, nodes(1, 2, 4)).kind());
        assertEquals(
                MemberReply.Kind.OPEN,
                withFailuresOnN4(listed, 2, 6).ofPinned(7, nodes(1, 2, 4)).kind());
    }

    @Test
    void aDrainNamesTheHoldsForWhichItWaits() {
        HostLayout.State draining = HostLayout.State.DRAINING;
        GroupHolds holds = new GroupHolds(AUDIT_ON_N4, AUDIT_ON_N4, Map.of());
        assertEquals(
                "PENDING group 7 waits for the holds [audit] on n4, which is unreachable; start it,"
                        + " or it soon leaves with its copy of their entries",
                layout(draining, nodes(1, 2, 4), nodes(1, 2, 3), holds, 4)
                        .ofLeaving(N4)
                        .text());
        assertEquals(
                "PENDING group 7 waits for the holds [audit] on n4; let their readers catch up,"
                        + " or release them and lose the unread entries",
                layout(draining, nodes(1, 2, 4), nodes(1, 2, 3), holds)
                        .ofLeaving(N4)
                        .text());
        assertEquals(
                "PENDING group 7 is moving, but [n3] cannot be reached; start them, or run host drain",
                layout(draining, nodes(1, 2, 4), nodes(1, 2, 3), holds, 3)
                        .ofLeaving(N4)
                        .text());
    }

    @Test
    void aMoveNamesTheHoldsThatAFailedVoterCouldMakeItWaitFor() {
        GroupHolds holds = new GroupHolds(AUDIT_ON_N4, Map.of(), Map.of());
        assertEquals(
                "PENDING group 7 is moving; if this lasts, check the health of the voters of group 7,"
                        + " because the holds [audit] on n4 need a running majority",
                layout(HostLayout.State.DRAINING, nodes(1, 2, 4), nodes(1, 2, 3), holds)
                        .ofLeaving(N4)
                        .text());
        assertEquals(
                "PENDING group 7 is moving",
                layout(HostLayout.State.SERVING, nodes(1, 2, 4), nodes(1, 3, 4), holds)
                        .ofPinned(7, nodes(1, 3, 4))
                        .text());
    }

    @Test
    void aDrainWithoutAMajorityCallsForTheOperator() {
        assertEquals(
                "BLOCKED no majority in group 7; start the missing voters, or run group restore",
                layout(HostLayout.State.DRAINING, nodes(1, 2, 4), nodes(1, 2, 3), 2, 4)
                        .ofLeaving(N4)
                        .text());
    }

    @Test
    void aMoveWaitsForItsLeader() {
        LayoutProgress layout = layout(HostLayout.State.SERVING, nodes(1, 2, 4), nodes(4, 1, 2));
        assertTrue(layout.ofPinned(7, nodes(4, 1, 2)).text().startsWith("PENDING n4 takes the lead of group 7"));
    }

    @Test
    void aGoalThatAnotherCommandHasReplacedIsNeverDone() {
        LayoutProgress serving = layout(HostLayout.State.SERVING, nodes(1, 2, 3), nodes(1, 2, 3));
        LayoutProgress draining = layout(HostLayout.State.DRAINING, nodes(1, 2, 3), nodes(1, 2, 3));
        for (MemberReply reply : List.of(
                serving.ofLeaving(N4),
                serving.ofPinned(7, nodes(1, 2, 4)),
                serving.ofUnpinned(7),
                draining.ofServing(N4))) {
            assertEquals(
                    MemberReply.failed("this is not the cluster's goal; another command may have replaced it"), reply);
        }
    }

    @Test
    void aFinishedCommandNamesTheHoldsThatItHasAbandoned() {
        NodeId left = new NodeId(5);
        var holds = new GroupHolds(Map.of(), Map.of(), Map.of(N4, List.of("audit"), left, List.of("cdc")));
        LayoutProgress layout = layout(HostLayout.State.SERVING, nodes(1, 2, 3), nodes(1, 2, 3), holds);
        String ofN4 = "group 7 has abandoned the holds [audit] of n4";
        String ofN5 = "group 7 has abandoned the holds [cdc] of n5";
        assertEquals(
                MemberReply.done("the cluster runs without n5; stop it, and delete its directory. Warning: " + ofN5
                        + "; check their readers"),
                layout.ofLeaving(left));
        assertEquals(
                MemberReply.done("n3 votes in 1 of 1 groups. Warning: " + ofN4 + "; check their readers"),
                layout.ofServing(new NodeId(3)));
        assertEquals(
                MemberReply.done("group 7 is pinned to [n1, n2, n3], and n1 leads it. Warning: " + ofN4 + ", " + ofN5
                        + "; check their readers"),
                layout.ofPinned(7, nodes(1, 2, 3)));
    }

    @Test
    void theListOfGroupsNamesTheHolds() {
        var holds = new GroupHolds(
                Map.of(N4, List.of("2 more #01", "audit"), new NodeId(1), List.of("audit")),
                AUDIT_ON_N4,
                Map.of(N4, List.of("cdc")));
        LayoutReport report = layout(HostLayout.State.DRAINING, nodes(1, 2, 4), nodes(1, 2, 3), holds)
                .report();
        assertEquals(
                "group=7 state=moving slots=- leader=n1 voters=n1,n2,n4 missing=- target=n1,n2,n3 pinned=yes"
                        + " holds=2_more_#01,audit waits_for=audit abandoned=cdc",
                new LayoutListings(report, true).groups().lines().get(1));
    }

    @Test
    void aDrainIsBlockedByALackOfCapacity() {
        LayoutProgress moving = layout(HostLayout.State.DRAINING, nodes(1, 2, 4), nodes(1, 2, 3));
        assertEquals(
                "BLOCKED no capacity for group 7: n3 is full; repeat the command to plan again, add a"
                        + " host, delete data, or raise the limit",
                new LayoutProgress(moving.report(), moving.members(), Map.of(7, "n3 is full"), List.of())
                        .ofLeaving(N4)
                        .text());
    }

    @Test
    void aReachedGoalWarnsOfAZone() {
        LayoutProgress done = layout(HostLayout.State.SERVING, nodes(1, 2, 4), nodes(1, 2, 4));
        assertEquals(
                MemberReply.done("n4 votes in 1 of 1 groups. Warning: zone a is crowded"),
                new LayoutProgress(done.report(), done.members(), Map.of(), List.of("zone a is crowded"))
                        .towards(new LayoutGoal.AddHost(N4, "", "a", false)));
    }

    @Test
    void aForcedDrainNeverAdvisesToStartTheHost() {
        assertEquals(
                "BLOCKED no majority in group 7; n4 must stay stopped, so start the other missing voters, or run group"
                        + " restore",
                layout(HostLayout.State.DRAINING, nodes(1, 2, 4), nodes(1, 2, 3), 2, 4)
                        .ofAbandoned(N4)
                        .text());
    }
}

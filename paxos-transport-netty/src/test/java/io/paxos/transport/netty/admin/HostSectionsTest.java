// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.GroupHolds;
import io.paxos.GroupLayout;
import io.paxos.HostLayout;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.report.InfoFields;
import io.paxos.transport.netty.internal.report.LayoutReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HostSectionsTest {
    private static final String MARKUP = "<script>\"&";

    private static List<NodeId> nodes(int... numbers) {
        return Arrays.stream(numbers).mapToObj(NodeId::new).toList();
    }

    static GroupLayout group(int number, List<NodeId> voters, List<NodeId> target, List<NodeId> lost) {
        List<NodeId> replicas = Stream.concat(voters.stream(), target.stream())
                .distinct()
                .sorted()
                .toList();
        GroupLayout.State state = voters.equals(target) ? GroupLayout.State.RUNNING : GroupLayout.State.MOVING;
        return new GroupLayout(
                number,
                0,
                0,
                state,
                FoundingId.NONE,
                voters.stream().sorted().toList(),
                replicas,
                lost,
                target,
                Optional.of(voters.get(0)),
                number == 2,
                new GroupHolds(Map.of(), Map.of(), Map.of()));
    }

    /** Group 1 has failed on n1, group 2 moves to n1, and n2 has lost its vote in group 3. The last host is down. */
    static LayoutReport report(int hostCount, int groupCount) {
        List<HostLayout> hosts = IntStream.rangeClosed(1, hostCount)
                .mapToObj(number -> new HostLayout(
                        new NodeId(number),
                        number == 1 ? MARKUP : "zone-" + number % 3,
                        number == 4 ? HostLayout.State.DRAINING : HostLayout.State.SERVING,
                        number <= 5,
                        Map.of("redis", number == 1 ? MARKUP : "10.0.0." + number + ":7001")))
                .toList();
        List<GroupLayout> groups = new ArrayList<>(List.of(
                group(1, nodes(2, 1, 3), nodes(2, 1, 3), nodes()),
                group(2, nodes(3, 2, 4), nodes(3, 2, 1), nodes()),
                group(3, nodes(1, 2, hostCount), nodes(1, 2, hostCount), nodes(2))));
        for (int number = 4; number <= groupCount; number++) {
            int first = number;
            List<NodeId> voters = nodes(
                    IntStream.range(0, 3).map(i -> (first + i) % hostCount + 1).toArray());
            groups.add(group(number, voters, voters, nodes()));
        }
        return new LayoutReport(
                new NodeId(1),
                9,
                hosts,
                groups,
                Set.of(new NodeId(hostCount)),
                Set.of(),
                Map.of(1, "planted"),
                Map.of(),
                Set.of());
    }

    static HostSections sections(LayoutReport report, String path) {
        return new HostSections(
                report,
                InfoFields.parse("live:yes\nready:yes\npeer_n1:address=" + MARKUP),
                List.of(MARKUP, MARKUP),
                SampleCluster.figuresOf(report),
                path);
    }

    /** Returns the text of the grid's rows, with a bar between the cells. */
    private static List<String> rows(LayoutReport report, String path) {
        return new GroupGrid(report, path)
                .html()
                .lines()
                .skip(1)
                .map(row -> row.replaceAll("</table>.*", "")
                        .replaceAll("<t[dh]", "|<")
                        .replaceAll("<[^>]*>", ""))
                .toList();
    }

    @Test
    void theGridShowsEachStateWithoutColours() {
        assertEquals(
                List.of(
                        "|Without a leader|||▲",
                        "|n1 &lt;script&gt;&quot;&amp;|0|3|✕|↘|○",
                        "|n2 zone-2|1|3|★|○|!",
                        "|n3 zone-0|1|2|○|★|",
                        "|n4 zone-1 draining|0|1||↗|",
                        "|n5 zone-2 unreachable|0|1|||○"),
                rows(report(5, 3), "/"));
    }

    private static void assertShows(String html, String... texts) {
        String plain = SampleCluster.textOf(html);
        Stream.of(texts).forEach(text -> assertTrue(plain.contains(text), () -> text + " is missing in " + plain));
    }

    @Test
    void healthyClusterStatesWhatItSurvives() {
        String html = new SampleCluster("a b c", 12).sections("/").html();
        assertShows(
                html,
                "Ready This host serves",
                "12 of 12 have a leader Host failures tolerated 1 any one zone may fail");
        assertFalse(html.contains("One more failure"));
        assertShows(html, "|Host|Leads|Replicas|", "underlined groups are pinned");
        assertShows(new SampleCluster("a b c", 12).sections("/").addresses(), "|Votes on the placement|");
        assertShows(new SampleCluster("a a a", 12).sections("/").html(), "tolerated 1 zone a must not fail");
    }

    /** Each group has last had its leader on the unreachable host. Group 3 has also lost a vote. */
    @Test
    void aDormantGroupWithAMajorityNeedsNoLeader() {
        List<NodeId> voters = nodes(3, 1, 2);
        List<GroupLayout> groups = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> group(number, voters, voters, number == 3 ? nodes(2) : nodes()))
                .toList();
        var report = new LayoutReport(
                new NodeId(1),
                9,
                report(3, 3).hosts(),
                groups,
                Set.of(new NodeId(3)),
                Set.of(),
                Map.of(),
                Map.of(),
                Set.of(2, 3));

        assertEquals(List.of("no leader", "n3 is unreachable"), report.problemsOf(groups.get(0)));
        assertEquals(List.of("n3 is unreachable"), report.problemsOf(groups.get(1)));
        assertEquals("|Without a leader|▲||▲", rows(report, "/").get(0));
        assertShows(
                new HostSections(report, InfoFields.parse("live:yes\nready:yes"), List.of(), Map.of(), "/").html(),
                "1 of 3 are dormant or have a leader",
                "|1|no leader|",
                "|not running on n1|",
                "|dormant on n1|");
    }

    @Test
    void lastSpareVoterIsNotCalm() {
        assertShows(
                new SampleCluster("a b c", 6, 3).sections("/").html(),
                "Ready, but one more host failure can stop all 6 groups",
                "6 of 6 have a leader, but 6 have no spare voter",
                "tolerated 0 2 of the zones must not fail",
                "|n1, n2, zone a or zone b|all 6 groups, and the placement",
                "|1|running, no spare voter|");
    }

    @Test
    void zoneWithAMajorityIsNamedWithItsGroups() {
        assertShows(
                new SampleCluster("a a b c d", 5).sections("/").html(),
                "tolerated 1 zone a must not fail",
                "|zone a|2 groups: 1, 5 Placement");
    }

    @Test
    void stoppedGroupIsNoRiskAndALostVoteIsOne() {
        LayoutReport report = report(5, 3);
        FailureRisks risks = new FailureRisks(report, InfoFields.parse("member_n2:role=voter,vote=lost"));
        assertEquals(List.of(FailureRisks.PLACEMENT, 1), risks.fragile);
        assertEquals("{n1=[0], n2=[1], n3=[0, 1], n4=[0]}", risks.byHost.toString());
    }

    @Test
    void hostThatIsCutOffClaimsNothingAboutTheOthers() {
        String html = new SampleCluster("a b c", 6, 2, 3).sections("/").html();
        assertShows(html, "n1 may be cut off", "0 of 6 have a leader that n1 can confirm", "tolerated unknown");
        assertFalse(html.contains("One more failure"));
    }

    @Test
    void tableShowsFiguresOnlyOfOwnReplicas() {
        assertShows(
                new SampleCluster("a b c d", 4).sections("/").html(),
                "|1|running|n1 a n2 b n3 c |0|7 on n2|37.0 MiB|919",
                "|2|running|n2 b n3 c n4 d |no replica on n1",
                "|3|running|n1 a n3 c n4 d |0|-|111.0 MiB|757");
    }

    @Test
    void manyGroupsAreRankedByEachFigure() {
        SampleCluster cluster = new SampleCluster("a b c", 1_000);
        assertShows(cluster.sections("/").html(), "most writes", "Writes/s|Hash slots |321|", "12 of 1,000 groups");
        assertShows(cluster.sections("/groups-by-size").html(), "largest size", "Writes/s|Hash slots |1000|");
        assertShows(cluster.sections("/groups-by-lag").html(), "largest lag", "Writes/s|Hash slots |970|");
        assertShows(cluster.sections("/groups-64-126").html(), "Writes/s|Hash slots |64|", "|126|running|");
    }

    @Test
    void theTextOfUsersIsEscaped() {
        HostSections sections = sections(report(5, 3), "/");
        assertFalse((sections.html() + sections.addresses()).contains("<script"));
        assertTrue(sections.addresses().contains("redis &lt;script&gt;&quot;&amp;"));
    }

    @Test
    void theLargestClusterFitsSixteenColumnsAndTwoLinksLeadToAnyGroup() {
        LayoutReport report = report(100, 4_096);
        String all = sections(report, "/").html();
        assertTrue(all.length() < 60_000, () -> all.length() + " characters");
        assertTrue(all.contains("<td>no majority; n2 has lost its vote; n100 is unreachable<td><a href=groups-3-3>"));
        assertTrue(all.contains("<td>no leader; n100 is unreachable<td><a href=groups-99-99>"));
        assertTrue(all.contains("<a href=groups-3841-4096>"));
        assertTrue(
                rows(report, "/").get(1).contains("|2/9✕|"), rows(report, "/").get(1));
        assertTrue(sections(report, "/groups-3841-4096").html().contains("<a href=groups-4081-4096>"));
        assertTrue(sections(report, "/groups-4081-4096").html().contains("<span>4096</span>"));
        assertTrue(sections(report, "/groups-9-1").html().contains("No groups."));
    }
}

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
import io.paxos.transport.netty.admin.report.InfoFields;
import io.paxos.transport.netty.admin.report.LayoutReport;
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

    private static GroupLayout group(int number, List<NodeId> voters, List<NodeId> target, List<NodeId> lost) {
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
                voters,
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
                new NodeId(1), 9, hosts, groups, Set.of(new NodeId(hostCount)), Map.of(1, "planted"), List.of());
    }

    static HostSections sections(LayoutReport report, String path) {
        return new HostSections(
                report,
                InfoFields.parse("live:yes\nready:yes\nreasons:" + MARKUP + "\npeer_n1:address=" + MARKUP),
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

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.host.placement.Placements.accepted;
import static io.paxos.internal.host.placement.Placements.formatted;
import static io.paxos.internal.host.placement.Placements.founded;
import static io.paxos.internal.host.placement.Placements.n;
import static io.paxos.internal.host.placement.Placements.nodes;
import static io.paxos.internal.host.placement.Placements.plan;
import static io.paxos.internal.host.placement.Placements.planned;
import static io.paxos.internal.host.placement.Placements.reports;
import static io.paxos.internal.host.placement.Placements.withUsage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Each host starts with one replica of the group with its own number. Every limit is 1,000 bytes. */
class CapacitiesTest {
    private static final long PLENTY = 1_000_000;
    private static final String N1_IS_FULL =
            "n1 would hold 1,800 bytes of state, but its limit is 1,000 (stateBytesMax, --store-bytes-max)";

    private static Placement hostsWith(long... sizes) {
        Placement placement = founded(planned(sizes.length, 0, sizes.length, 1));
        for (int host = 1; host <= sizes.length; host++) {
            placement = withUsage(placement, host, usage(host, sizes[host - 1], PLENTY));
        }
        return placement;
    }

    private static HostUsage usage(int group, long bytes, long diskFreeBytes) {
        return HostUsage.of(1_000, diskFreeBytes, new TreeMap<>(Map.of(group, bytes)));
    }

    private static Placement drain(Placement placement, int host) {
        return plan(placement, planner -> planner.drainHost(n(host), false));
    }

    private static Map<Integer, String> waits(Placement placement) {
        return new Capacities(placement).waitingGroups();
    }

    @Test
    void drainWaitsWhileItWouldOverfillTheTarget() {
        Placement draining = drain(hostsWith(900, 900), 2);
        assertEquals(Map.of(2, N1_IS_FULL), waits(draining));
        assertEquals(Map.of(), waits(withUsage(draining, 2, usage(2, 100, PLENTY))));
    }

    @Test
    void pinnedMoveWaitsToo() {
        assertEquals(Map.of(2, N1_IS_FULL), waits(plan(hostsWith(900, 900), planner -> planner.pinGroup(2, nodes(1)))));
    }

    @Test
    void abandonedHostsGroupsDoNotWait() {
        assertEquals(Map.of(), waits(plan(hostsWith(900, 900), planner -> planner.drainHost(n(2), true))));
    }

    @Test
    void limitHasAToleranceOfFivePercent() {
        assertEquals(Set.of(), waits(drain(hostsWith(0, 1_050), 2)).keySet());
        assertEquals(Set.of(2), waits(drain(hostsWith(0, 1_051), 2)).keySet());
    }

    @Test
    void arrivalsShareTheCapacity() {
        Placement draining = drain(drain(hostsWith(0, 600, 600), 2), 3);
        assertEquals(Set.of(3), waits(draining).keySet());
        assertEquals(
                Set.of(2),
                waits(accepted(draining, reports(formatted(draining, 3, 1, 1)))).keySet());
    }

    @Test
    void moveNeedsDiskSpaceForTwoCopies() {
        Placement draining = drain(hostsWith(0, 400), 2);
        assertEquals(Map.of(), waits(withUsage(draining, 1, usage(1, 0, 800))));
        assertEquals(
                Map.of(2, "n1 needs 800 bytes of disk space for new replicas, but has 799"),
                waits(withUsage(draining, 1, usage(1, 0, 799))));
    }

    @Test
    void successorWaitsByItsOwnLimit() {
        Placement replacing = plan(hostsWith(900), planner -> planner.replaceHost(n(1), n(2), "", ""));
        HostUsage small = HostUsage.of(500, PLENTY, new TreeMap<>());
        assertEquals(
                Set.of(1),
                new Capacities(replacing, n(2), small).waitingOn(n(2)).keySet());
    }

    @Test
    void drainPrefersAHostWithCapacity() {
        Placement draining = drain(hostsWith(900, 100, 500), 3);
        assertEquals(nodes(2), draining.groups().get(3).target());
        assertEquals(Map.of(), waits(draining));
    }

    @Test
    void newHostTakesTheMoveThatWaits() {
        Placement grown = plan(drain(hostsWith(900, 900), 2), planner -> planner.addHost(n(3), "", ""));
        assertEquals(nodes(1), grown.groups().get(1).target());
        assertEquals(nodes(3), grown.groups().get(2).target());
    }

    @Test
    void restoreReplacesTheGroupsOwnReplica() {
        Capacities capacities = new Capacities(hostsWith(900, 900));
        assertEquals("", capacities.shortageFor(n(1), 1, 900, 1_000));
        assertEquals("", capacities.shortageFor(n(1), 2, 900, 1_000), "group 2 only passes through");
        assertEquals(N1_IS_FULL, capacities.shortageFor(n(1), 2, 1_800, 1_000));
        Placement pinned = plan(hostsWith(900, 900), planner -> planner.pinGroup(2, nodes(1)));
        assertEquals(N1_IS_FULL, new Capacities(pinned).shortageFor(n(1), 2, 900, 1_000));
    }

    @Test
    void usageKeepsItsText() {
        HostUsage usage = new HostUsage(1_000, 2_000, new TreeMap<>(Map.of(7, 300L, 12, 400L)), 5);
        assertEquals("1000,2000,5,7=300,12=400", usage.toText());
        assertEquals(usage, HostUsage.parse("1000,2000,5,7=300,12=400"));
        assertEquals(HostUsage.UNKNOWN, HostUsage.parse("1000,2000,5,7"));
    }

    @Test
    void usageOfManyGroupsFitsIntoOneService() {
        SortedMap<Integer, Long> sizes = new TreeMap<>();
        for (int group = 1; group <= PlacementSettings.GROUPS_MAX; group++) {
            sizes.put(PlacementSettings.GROUP_NUMBER_MAX - group, group == 9 ? Long.MAX_VALUE : 5_000_000_000L);
        }
        HostUsage usage = HostUsage.of(Long.MAX_VALUE, Long.MAX_VALUE, sizes);
        assertTrue(usage.toText().length() <= PlannedHost.ADDRESS_LENGTH_MAX, usage::toText);
        assertEquals(HostUsage.BYTES_MAX, usage.bytesOf(PlacementSettings.GROUP_NUMBER_MAX - 9));
        assertEquals(5_000_000_000L, usage.bytesOf(PlacementSettings.GROUP_NUMBER_MAX - 1));
    }

    @Test
    void hostIsFullAtItsLimit() {
        assertEquals(nodes(2), new Capacities(hostsWith(999, 1_000)).fullHosts());
    }
}

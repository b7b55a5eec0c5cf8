// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementPlanner;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.driver.read.LogStatus;
import io.paxos.internal.simulation.client.RelayedLogReader;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks {@code HeldEntriesSurviveMoves} after the faults. A stopped reader has a hold on a bare majority of a group's
 * voters, and an operator moves the group away from them. A majority of the voters must keep the held entries. The
 * group's relayed reader sets a hold too, which must reach the new replicas.
 */
final class HeldMove {
    private static final HoldName NAME = new HoldName("stopped-reader");
    private static final int REPORT_ELECTION_TIMEOUTS = 10;
    private static final int MOVE_ELECTION_TIMEOUTS = 15;

    private final HostCluster cluster;
    private final SimulatedGroup<?, ?, ?> group;
    private final Map<NodeId, SimulatedProcess> holders = new TreeMap<>();

    HeldMove(HostCluster cluster, SimulatedGroup<?, ?, ?> group) {
        this.cluster = cluster;
        this.group = group;
    }

    /** Releases the hold at the end, so the move can finish afterwards. */
    void run() {
        List<NodeId> voters = voters();
        long slot = group.cluster().appliedSlot() + 1;
        List<MemberId> fullVoters = group.cluster().history().current().fullVoters();
        for (MemberId member : fullVoters.subList(0, voters.size() / 2 + 1)) {
            NodeId voter = member.node();
            SimulatedProcess process = group.cluster().node(voter).process();
            if (process == null) {
                return;
            }
            holders.put(voter, process);
        }
        holders.values().forEach(holder -> holder.enqueue(driver -> driver.log().hold(NAME, slot, answer -> {})));
        RelayedLogReader reader = group.logReaders.relayed();
        if (reader != null) {
            reader.hold(new Position(slot, 0));
        }
        if (cluster.await(REPORT_ELECTION_TIMEOUTS, this::doAllHostsKnowTheHold) && moveAway(voters.size())) {
            boolean isBroken = cluster.await(MOVE_ELECTION_TIMEOUTS, () -> !hasMajority());
            if (isBroken && holders.values().stream().allMatch(HeldMove::hasEntries)) {
                cluster.reportViolation(
                        "HeldEntriesSurviveMoves",
                        "group " + group.group() + " has moved to " + voters() + ", but only " + holders.keySet()
                                + " hold the entries from slot " + slot);
            }
            group.requireHoldOnAllReplicas();
        }
        holders.values().forEach(holder -> holder.enqueue(driver -> driver.log().release(NAME, answer -> {})));
    }

    private List<NodeId> voters() {
        return group.cluster().history().current().voters().stream()
                .map(MemberId::node)
                .toList();
    }

    private boolean hasMajority() {
        return 2 * voters().stream().filter(holders::containsKey).count() > voters().size();
    }

    /** The bound of the retention, or a received snapshot, can take the entries without any move. */
    private static boolean hasEntries(SimulatedProcess holder) {
        LogStatus log = holder.status().log();
        return log.holds().getOrDefault(NAME, 0L) >= log.firstSlot();
    }

    /** A hold protects its entries only once it has reached the placement. */
    private boolean doAllHostsKnowTheHold() {
        return cluster.checks().latest().hosts().keySet().stream()
                .map(host -> cluster.host(host).process())
                .allMatch(this::knowsTheHold);
    }

    private boolean knowsTheHold(@Nullable SimulatedHostProcess host) {
        GroupRecord known = host == null ? null : host.placement().groups().get(group.group());
        return known != null
                && holders.keySet().stream()
                        .allMatch(holder -> known.holds()
                                .reported()
                                .getOrDefault(holder, List.of())
                                .contains(NAME.text()));
    }

    /** Pins the group to as few holders as possible. Returns false if the planner refuses that. */
    private boolean moveAway(int replicas) {
        Placement placement = cluster.checks().latest();
        List<NodeId> target = placement.hosts().keySet().stream()
                .filter(placement::isServing)
                .sorted(Comparator.comparing(holders::containsKey))
                .limit(replicas)
                .toList();
        try {
            var _ = cluster.submit(
                    cluster.host(target.get(0)), new PlacementPlanner(placement).pinGroup(group.group(), target));
            return true;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.host.agent.ReplicaDirectories;
import io.paxos.internal.host.agent.RestoredDirectory;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.backup.RestoredSlots;
import io.paxos.internal.node.work.NodeSeeds;
import io.paxos.internal.node.work.NodeStart;
import io.paxos.internal.simulation.bank.KeyHistories;
import io.paxos.internal.simulation.fault.FaultScheduler;
import io.paxos.internal.simulation.fault.SimulatedRestore;
import io.paxos.internal.simulation.fault.Survivor;
import io.paxos.internal.simulation.node.SimulatedStore;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.io.IOException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes the restored directories that the placement waits for, and offers them to their hosts. */
final class GroupRestores {
    private static final int SEGMENT_BYTES = 8 << 10;

    private final HostCluster cluster;
    private final FaultScheduler draws;

    /** The process that has received a directory, by assignment. A restart deletes that directory. */
    private final Map<Long, SimulatedHostProcess> offered = new TreeMap<>();

    private final IdentityHashMap<SimulatedGroup<?, ?, ?>, Survivor> earlyCopies = new IdentityHashMap<>();

    GroupRestores(HostCluster cluster, FaultScheduler draws) {
        this.cluster = cluster;
        this.draws = draws;
    }

    /** Some restores have no data, because only an empty group can be checked against the workload's model. */
    void offer(int group, SimulatedHost host, long assignment) {
        SimulatedHostProcess process = host.process();
        if (process == null || process.equals(offered.put(assignment, process))) {
            return;
        }
        var staged =
                new SimulatedDisk("restore of group " + group, draws.random().split());
        ClusterId name =
                new GroupName(SimulatedCluster.NAME, group, cluster.settings().groups()).toClusterId();
        var start = new NodeStart(staged, name, host.id());
        try {
            boolean hasRange = recordOf(group).range() != null;
            SimulatedGroup.RestoredData data = draws.oneIn(3) && !hasRange ? null : restoreData(group, start, staged);
            if (data == null) {
                rewindKeys(group, name, 0);
                if (hasRange) {
                    data = restoreEmptyLog(group, start, staged);
                } else {
                    foundEmpty(start);
                }
            }
            cluster.checks()
                    .allowRestored(
                            Objects.requireNonNull(SurvivingLog.ownerOf(staged).founding()), data);
        } catch (IOException failed) {
            cluster.reportViolation("RestoreKeepsState", "the restore of group " + group + " fails: " + failed);
            return;
        }
        var restored = new RestoredDirectory(group, assignment, ReplicaDirectories.restoreName(group, assignment));
        host.storage().directory(restored.name()).rollBack(staged.copy());
        process.core().agent().offer(restored);
    }

    /** Restores a kept replica, or its backup. Only a run with splits uses a later founding. Returns null for none. */
    private SimulatedGroup.@Nullable RestoredData restoreData(int group, NodeStart start, SimulatedDisk staged)
            throws IOException {
        SimulatedGroup<?, ?, ?> old = cluster.checks().groups().stream()
                .filter(each -> each.group() == group)
                .reduce((first, later) -> cluster.keyHistories == null ? first : later)
                .orElse(null);
        List<Survivor> survivors = old == null ? List.of() : old.survivors();
        if (old != null && earlyCopies.containsKey(old) && draws.oneIn(2)) {
            survivors = List.of(earlyCopies.get(old));
        }
        if (old == null || survivors.isEmpty()) {
            return null;
        }
        Survivor source = draws.oneOf(survivors);
        var restore = new SimulatedRestore(
                source, source.canBeBackedUp() && draws.oneIn(3), draws.random().split());
        RestoredSlots slots = restore.asGroup(
                        start.cluster(), start.node(), recordOf(group).range())
                .writeTo(staged)
                .withStoreAt(SimulatedStore.slotOfArchive(staged));
        if (slots.certain() < restore.certainSlotMin()) {
            throw new IOException(restore + " keeps only " + slots);
        }
        rewindKeys(group, start.cluster(), slots.certain());
        return old.expectedAfter(slots);
    }

    /** Restores a log with one no-op. Unlike a new directory, it gets the range that every real restore writes. */
    private SimulatedGroup.RestoredData restoreEmptyLog(int group, NodeStart start, SimulatedDisk staged)
            throws IOException {
        var disk =
                new SimulatedDisk("empty log of group " + group, draws.random().split());
        var empty = new NodeStart(disk, start.cluster(), start.node());
        var ballot = new Ballot(1, foundEmpty(empty));
        Value noOp = Batch.noOp(0).encode();
        try (Journal journal = empty.open(new JournalOptions(SEGMENT_BYTES), false)) {
            journal.append(List.of(new DurableRecord.Chosen(new Proposal(1, ballot, noOp))));
        }
        var source = new Survivor(start.node(), 0, disk.copy(), false, 0, 0, false, Ballot.NONE, null);
        RestoredSlots slots = new SimulatedRestore(source, false, draws.random().split())
                .asGroup(start.cluster(), start.node(), recordOf(group).range())
                .writeTo(staged);
        return new SimulatedGroup.RestoredData(null, slots.firstNew());
    }

    private GroupRecord recordOf(int group) {
        return Objects.requireNonNull(cluster.checks().latest().groups().get(group));
    }

    private void rewindKeys(int group, ClusterId name, long keptSlot) {
        KeyHistories histories = cluster.keyHistories;
        if (histories != null) {
            histories.rewind(name, recordOf(group).hashSlots(), keptSlot);
        }
    }

    /** Copies a replica of each running group that has no copy yet. It may then predate a split. */
    void takeEarlyCopies() {
        for (SimulatedGroup<?, ?, ?> group : cluster.checks().groups()) {
            List<Survivor> survivors = earlyCopies.containsKey(group) ? List.of() : group.survivors();
            if (!survivors.isEmpty()) {
                earlyCopies.put(
                        group,
                        draws.oneOf(survivors).withCopyOfHostLog(draws.random().split()));
            }
        }
    }

    /** Returns the only voter. */
    private MemberId foundEmpty(NodeStart start) throws IOException {
        MemberId voter =
                new MemberId(start.node(), new Incarnation(draws.random().nextLong(1, Long.MAX_VALUE)));
        int alpha = cluster.settings().alpha();
        var membership = new Membership(1, List.of(voter), List.of(), new QuorumSystem.Majority(), alpha);
        start.prepare(NodeStart.Intent.FOUND, voter.incarnation());
        start.adopt(new Founding(NodeSeeds.draw(draws.random()).foundingId(), membership));
        return voter;
    }
}

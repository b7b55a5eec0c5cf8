// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.ReplicaRecord;
import io.paxos.internal.message.Claim;
import io.paxos.internal.model.Ballot;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * Founds the groups of a new cluster without starting their replicas. Used only by the agent's thread.
 *
 * <pre>
 *   no directory ── one force for all ──▶ reserved ── the founding names it ──▶ dormant
 *   dormant ── demand ──▶ formatted directory
 * </pre>
 *
 * <p>{@link DormancySteps} wakes a reserved replica like any other. {@link LocalReplica} then redeems its
 * {@link Reservation}, and continues as with a formatted directory.
 *
 * @param replicas the agent's map of all replicas
 */
record BulkFounding(
        NodeId self, DormantReplicas dormant, ReplicaWork work, NavigableMap<Integer, LocalReplica> replicas) {

    /** Reserves the new replicas. The first one starts as usual, so that the readiness tests the application. */
    void reserveNew(Collection<LocalReplica> active, Placement placement, RandomGenerator random) {
        if (!dormant.settings.includesNewGroups()) {
            return;
        }
        List<Reservation> reservations = new ArrayList<>();
        for (LocalReplica replica : active) {
            ReplicaRecord assigned = placement.replicaOf(replica.group, self);
            if (assigned != null
                    && replica.isAbsent()
                    && replica.group != replicas.firstKey()
                    && groupOf(replica, placement).awaitsClusterFounding()) {
                int groups = Objects.requireNonNull(placement.settings()).groups();
                Incarnation incarnation =
                        work.directories().drawIncarnation(replica.group, groups, random, placement.isWitness(self));
                reservations.add(new Reservation(replica.group, assigned.assignment(), groups, incarnation));
            }
        }
        if (!reservations.isEmpty()) {
            var results = work.ports().runInBackground(() -> work.reserve(reservations));
            reservations.forEach(each -> Objects.requireNonNull(replicas.get(each.group()))
                    .await(results.thenApply(byGroup -> Objects.requireNonNull(byGroup.get(each.group())))));
        }
    }

    /** Makes a reserved replica dormant once the founding names it. */
    void follow(LocalReplica replica, Placement placement) {
        ReplicaDirectory directory = replica.directory();
        Reservation reservation = directory == null ? null : directory.reservation();
        if (reservation == null
                || !dormant.settings.includesNewGroups()
                || replica.hasPendingStep()
                || dormant.entryOf(replica.group) != null
                || ReplicaStep.next(placement, self, replica.group, directory) != ReplicaStep.ADOPT) {
            return;
        }
        var claim = new Claim(Claim.State.IDLE, reservation.incarnation(), Ballot.NONE, 0);
        List<NodeId> peers = groupOf(replica, placement).voters().stream()
                .filter(voter -> !voter.equals(self))
                .toList();
        long nowMillis = dormant.clockMillis();
        dormant.addUnstarted(new DormantTable.Row(
                replica.group, reservation.assignment(), reservation.hashSlotGroups(), 0, 0, nowMillis, claim, peers));
        replica.staysReserved = true;
    }

    /** If a replica fails before any has started, the build may fail in all groups. The readiness must show that. */
    void onFailedReplica() {
        if (dormant.settings.includesNewGroups() && !dormant.hasStartedReplica()) {
            dormant.groups().forEach(group -> dormant.advance(group, DormantReplicas.State.AWAITED));
        }
    }

    private static GroupRecord groupOf(LocalReplica replica, Placement placement) {
        return Objects.requireNonNull(placement.groups().get(replica.group));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.MemberId;
import java.util.List;
import java.util.function.Consumer;

/**
 * Cuts a voter off for several election timeouts. Shortly before it returns, an operator requests a change that needs
 * its vote. The voter is then reachable, but far behind.
 */
final class LaggingVoters {

    private static final long FIRST_PARTITION_ID = 2L << 40;
    private static final long BEGIN_MILLIS_MAX = 1_200;
    private static final long REQUEST_LEAD_MILLIS_MAX = 200;

    private final SimulatedCluster cluster;
    private final FaultScheduler faultScheduler;
    private final RandomChanges changes;
    private final Consumer<IntendedChange> operator;
    private final NodeIsolation isolation;

    LaggingVoters(RandomChanges changes, Consumer<IntendedChange> operator) {
        this.cluster = changes.cluster;
        this.faultScheduler = changes.faultScheduler;
        this.changes = changes;
        this.operator = operator;
        this.isolation = new NodeIsolation(cluster, FIRST_PARTITION_ID);
    }

    void begin() {
        faultScheduler.runWithin(BEGIN_MILLIS_MAX, this::cutOffVoter);
    }

    void end() {
        isolation.heal();
    }

    private void cutOffVoter() {
        MemberId voter = faultScheduler.oneOf(cluster.history().current().voters());
        if (!cluster.node(voter.node()).hasVoted()) {
            faultScheduler.runWithin(REQUEST_LEAD_MILLIS_MAX, this::cutOffVoter); // the bootstrap needs all voters
            return;
        }
        isolation.isolate(List.of(cluster.node(voter.node())), List.of());
        long timeoutMillis = cluster.config().electionTimeoutMaxMillis();
        long absenceMillis = faultScheduler.logUniform(2 * timeoutMillis, 5 * timeoutMillis);
        cluster.scheduler().after(1_000 * absenceMillis, () -> requestChangeAndHeal(voter));
    }

    private void requestChangeAndHeal(MemberId voter) {
        IntendedChange change = faultScheduler.hasEnded() ? null : changes.relyingOn(voter);
        if (change != null) {
            operator.accept(change);
        }
        faultScheduler.runWithin(REQUEST_LEAD_MILLIS_MAX, () -> {
            isolation.heal();
            begin();
        });
    }
}

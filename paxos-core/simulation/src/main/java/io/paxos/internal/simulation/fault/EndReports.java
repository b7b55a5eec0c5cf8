// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.transport.Introduction;

/**
 * Implements {@link FaultClass#END_REPORTS}. A process that ends on a running machine is reported to its peers. While
 * the faults last, reports are also late or missing, and running processes are reported too.
 */
final class EndReports implements FaultScheduler.Fault {
    private static final int PROMPT_MILLIS_MAX = 3;
    private static final int LATE_TIMEOUTS_MAX = 4;
    private static final int FALSE_REPORT_TIMEOUTS = 3;

    private final SimulatedCluster cluster;
    private final FaultScheduler faults;
    private final long timeoutMillis;

    EndReports(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.faults = new FaultScheduler(cluster, "reports of ends");
        this.timeoutMillis = cluster.config().electionTimeoutMaxMillis();
    }

    @Override
    public void begin() {
        for (SimulatedNode node : cluster.nodes()) {
            node.addEndListener(powerLost -> {
                if (!powerLost) {
                    report(node);
                }
            });
        }
        faults.repeat(FALSE_REPORT_TIMEOUTS * timeoutMillis, () -> {
            SimulatedNode leader = cluster.leaderExcept(null);
            report(leader != null && !faults.oneIn(4) ? leader : faults.oneOf(cluster.nodes()));
        });
    }

    @Override
    public void end() {
        faults.end();
    }

    private void report(SimulatedNode ended) {
        Introduction process = ended.lastIntroduction();
        for (SimulatedNode peer : cluster.nodes()) {
            boolean isFaulty = !faults.hasEnded() && faults.oneIn(4);
            if (process == null || peer.id().equals(ended.id()) || (isFaulty && faults.oneIn(2))) {
                continue;
            }
            long millisMax = isFaulty ? LATE_TIMEOUTS_MAX * timeoutMillis : PROMPT_MILLIS_MAX;
            cluster.scheduler().after(faults.microsUpTo(millisMax), () -> peer.onPeerEnded(process));
        }
    }
}

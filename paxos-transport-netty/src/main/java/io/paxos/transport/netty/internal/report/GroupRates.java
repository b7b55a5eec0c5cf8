// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import io.paxos.HostedGroup;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.node.DetailedStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;

/** Measures the commands per second of a host's replicas, and wakes none of them. Thread-safe. */
public final class GroupRates {

    /** A rate is the mean since the last sample but one, which is 5 to 10 seconds old. */
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private Map<PaxosNode, NodeCounts> older = Map.of();
    private Map<PaxosNode, NodeCounts> newer = Map.of();
    private long dueNanos = System.nanoTime();

    /** Takes a sample if one is due. Call it at least once a second. */
    public synchronized void poll(PaxosHost<?> host) {
        long nowNanos = System.nanoTime();
        if (nowNanos - dueNanos < 0) {
            return;
        }
        dueNanos = nowNanos + SAMPLE_NANOS;
        older = newer;
        newer = new HashMap<>();
        for (HostedGroup<?> group : host.runningGroups()) {
            if (!DetailedStatus.of(group.node().status()).isLoading()) { // replayed commands are no load
                newer.put(group.node(), RunningServers.of(group.node()).counts());
            }
        }
    }

    /** Returns empty until a sample has included the replica. */
    public synchronized OptionalDouble commandsPerSecond(PaxosNode replica) {
        NodeCounts before = older.getOrDefault(replica, newer.get(replica));
        if (before == null) {
            return OptionalDouble.empty();
        }
        NodeCounts now = RunningServers.of(replica).counts();
        return OptionalDouble.of(1e9
                * (now.commandsApplied() - before.commandsApplied())
                / Math.max(1, now.uptimeNanos() - before.uptimeNanos()));
    }
}

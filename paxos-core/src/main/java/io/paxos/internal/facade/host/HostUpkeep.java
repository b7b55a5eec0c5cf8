// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.StateMachine;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.host.agent.HostedNode;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.runtime.AgentThread;
import io.paxos.internal.host.runtime.HostLogWriter;
import io.paxos.internal.host.runtime.SharedThreads;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.internal.storage.IoFailures;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** The work of the agent's thread besides the agent: checks after each step, and the shutdown of the host. */
final class HostUpkeep<M extends StateMachine> implements AgentThread.Host {
    private static final Logger LOG = Loggers.of("io.paxos.PaxosHost");

    private final HostRuntime<M> host;
    private final SharedThreads threads;
    private final HostLogWriter logWriter;
    private final HostedNode placementHandle;

    // Only the agent's thread uses these fields.
    private boolean hasCheckedSettings;
    private long lockRenewalMillis;

    HostUpkeep(HostRuntime<M> host, SharedThreads threads, HostLogWriter logWriter, HostedNode placementHandle) {
        this.host = host;
        this.threads = threads;
        this.logWriter = logWriter;
        this.placementHandle = placementHandle;
    }

    @Override
    public void afterStep(long nowMillis) throws IOException {
        if (nowMillis >= lockRenewalMillis) {
            lockRenewalMillis = nowMillis + Journal.OWNERSHIP_CHECK_MILLIS;
            host.directory.replicas().renewLock();
        }
        if (!host.readiness.hasLoaded()) {
            host.readiness.observe(host.core.agent().isWorking(), nowMillis);
        }
        PlacementSettings founded = host.placement().settings();
        if (founded != null && !hasCheckedSettings) {
            hasCheckedSettings = true;
            warnIfIgnored("groups", host.configuration.settings().groups(), founded.groups());
            warnIfIgnored("replicas", host.configuration.settings().replicas(), founded.replicas());
        }
    }

    private void warnIfIgnored(String setting, int configured, int founded) {
        if (configured != founded) {
            LOG.warn(
                    "{}: {}: {} is ignored, because the cluster was founded with {}",
                    host.configuration.node(),
                    setting,
                    configured,
                    founded);
        }
    }

    @Override
    public void shutDown() {
        try {
            host.leaderTasks.stopAndAwait(
                    host::groups); // before the transfers, so that two leaders' tasks do not overlap
            host.leaderships.transferFirst();
            long leaveDeadline = NodeRuntime.newLeaveDeadline();
            host.thread.runAll(leadersFirst(host.core.takeReplicas())
                    .<Runnable>map(replica -> () -> replica.runtime().close(leaveDeadline))
                    .toList());
        } finally {
            host.core.dormant().close();
            host.relay.requestClose();
            placementHandle.close();
            logWriter.close();
            threads.close();
            unlock();
        }
    }

    private Stream<NodeHandle<M>> leadersFirst(List<NodeHandle<M>> replicas) {
        Map<Boolean, List<NodeHandle<M>>> leads = replicas.stream()
                .collect(Collectors.partitioningBy(replica -> replica.status().fencingToken() != 0));
        return Stream.of(true, false).flatMap(key -> leads.getOrDefault(key, List.of()).stream());
    }

    private void unlock() {
        Closeable lock = host.directory.lock();
        try (lock) {
            host.directory.replicas().deleteUnusedLocks();
        } catch (IOException failed) {
            LOG.warn(
                    "{}: cannot unlock {}: {}",
                    host.configuration.node(),
                    host.directory.root(),
                    IoFailures.describe(failed));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.HostedGroup;
import io.paxos.PaxosHost;
import io.paxos.examples.kv.ClientSecurity;
import io.paxos.examples.kv.KvServer;
import io.paxos.examples.kv.node.NodeLog;
import io.paxos.examples.kv.node.OncePool;
import io.paxos.examples.kv.node.ReadCounts;
import io.paxos.examples.kv.node.StoreGate;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.session.SessionCensus;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link KvReplica} for each running replica of a host. All of them share one timer, one {@link OncePool} and
 * the server's limits. Thread-safe.
 */
final class KvReplicas implements AutoCloseable {

    /** Time between two searches for replicas that have started or ended. A request finds its replica at once. */
    private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A refresh visits all replicas, so it becomes rarer as they increase. */
    private static final long REFRESH_NANOS_PER_REPLICA = 500_000;

    final PaxosHost<KvStateMachine> host;
    /** The maximum time until a command is answered. */
    final Duration timeout;

    private final StoreBound bound;
    private final ReadCounts reads;
    private final OncePool sessions;
    private final Map<Integer, KvReplica> byGroup = new ConcurrentHashMap<>();
    private final AtomicLong storeBytes = new AtomicLong();

    /** The replicas that have worked since their last poll, or have keys that expire. */
    private final Set<KvReplica> polled = ConcurrentHashMap.newKeySet();

    private final ScheduledExecutorService timer;
    private final List<Runnable> refreshTasks = new CopyOnWriteArrayList<>();
    private long refreshDueNanos = System.nanoTime();

    KvReplicas(PaxosHost<KvStateMachine> host, KvServer.Settings settings, ClientSecurity security, ReadCounts reads) {
        this.host = host;
        this.timeout = settings.timeout();
        this.bound = settings.storeBound();
        this.reads = reads;
        this.sessions = new OncePool(
                this::sessionCount, security.newQuota(this::census), settings.onceTimeout(), settings.timeout());
        this.timer = NodeLog.startTimer(this::poll);
    }

    /** Runs a task on the timer, after each search for replicas. */
    void runAtRefresh(Runnable task) {
        refreshTasks.add(task);
    }

    /** Returns the group's running replica, or null. */
    @Nullable
    KvReplica find(int group) {
        KvReplica known = byGroup.get(group);
        return isCurrent(known, host.group(group).orElse(null)) ? known : byGroup.compute(group, this::renew);
    }

    @SuppressWarnings("ReferenceEquality") // each start of a replica has its own node
    private static boolean isCurrent(@Nullable KvReplica known, @Nullable HostedGroup<?> running) {
        return (known == null ? null : known.node) == (running == null ? null : running.node());
    }

    private @Nullable KvReplica renew(int group, @Nullable KvReplica known) {
        HostedGroup<KvStateMachine> running = host.group(group).orElse(null);
        if (isCurrent(known, running)) {
            return known;
        }
        if (known != null) {
            known.close();
        }
        return running == null ? null : observed(new KvReplica(running, bound, storeBytes, sessions, reads));
    }

    private KvReplica observed(KvReplica replica) {
        var _ = RunningServers.of(replica.node).observe(new NodeTimings() {
            @Override
            public void applied(long nanos, int commands) {
                replica.onApplied();
                replica.countBytes();
                polled.add(replica);
            }

            @Override
            public void sampled(NodeCounts counts) {
                polled.add(replica); // It may have installed a snapshot.
            }
        });
        replica.countBytes();
        polled.add(replica);
        return replica;
    }

    private void poll(long nowNanos) {
        if (nowNanos - refreshDueNanos >= 0) {
            refreshDueNanos = nowNanos + Math.max(REFRESH_NANOS, byGroup.size() * REFRESH_NANOS_PER_REPLICA);
            byGroup.keySet().forEach(this::find);
            host.groups().forEach(group -> find(group.number()));
            // A failed poll may have skipped some.
            byGroup.values().stream().filter(KvReplica::hasDeadline).forEach(polled::add);
            findFullVoters();
            refreshTasks.forEach(Runnable::run);
        }
        for (KvReplica replica : List.copyOf(polled)) {
            polled.remove(replica);
            replica.countBytes();
            if (replica.hasDeadline()) {
                polled.add(replica);
            }
            replica.log.poll(nowNanos);
        }
    }

    /** Returns the error reply if a voter of the key's group has no space for an encoded command, or else null. */
    byte @Nullable [] storeRefusal(byte[] key, byte[] command) {
        return storeRefusal(
                host.layout().groupOfHashSlot(HashSlots.of(key)).orElseThrow().number(), command);
    }

    /** Like {@link #storeRefusal(byte[], byte[])}, for the number of a group. */
    byte @Nullable [] storeRefusal(int group, byte[] command) {
        KvReplica own = byGroup.get(group);
        StoreGate gate = own == null ? new StoreGate(bound, () -> 0) : own.storeGate;
        if (own == null) {
            ClusterLayout layout = host.layout();
            List<NodeId> voters = layout.group(group).map(GroupLayout::voters).orElse(List.of());
            otherFullHosts(layout).filter(voters::contains).findFirst().ifPresent(gate::setFullVoter);
        }
        return gate.refusal(command, gate.usedBytes());
    }

    /** A host that is down cannot report that it has space again, so it does not count. */
    private Stream<NodeId> otherFullHosts(ClusterLayout layout) {
        return layout.fullHosts().stream().filter(other -> !other.equals(host.node()) && host.isReachable(other));
    }

    private void findFullVoters() {
        ClusterLayout layout = host.layout();
        List<NodeId> full = otherFullHosts(layout).toList();
        byGroup.forEach((group, replica) -> replica.storeGate.setFullVoter(
                full.isEmpty()
                        ? null
                        : layout.group(group).stream()
                                .flatMap(known -> known.voters().stream())
                                .filter(full::contains)
                                .findFirst()
                                .orElse(null)));
    }

    long storeBytes() {
        byGroup.values().forEach(KvReplica::countBytes);
        return storeBytes.get();
    }

    /** Counts the sessions of clients. Each group also has sessions of its own nodes. */
    int sessionCount() {
        return census().size();
    }

    private SessionCensus census() {
        return SessionCensus.sumOf(byGroup.values().stream()
                .map(replica -> SessionGateway.of(replica.node.clients()).sessionCensus())
                .toList());
    }

    /** Closes the host, and answers all waiting commands. */
    @Override
    public void close() {
        timer.shutdown();
        host.close();
        byGroup.values().forEach(KvReplica::close);
        sessions.close();
    }
}

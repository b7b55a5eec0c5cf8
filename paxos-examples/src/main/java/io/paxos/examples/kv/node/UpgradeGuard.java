// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.MemberStatus;
import io.paxos.MembershipStatus;
import io.paxos.PaxosNode;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.cli.ProtocolOptions;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects a cluster in which some members still run the first release of paxos-kv. An <em>extended</em> operation is
 * one that this old release does not know. Old members would skip it and continue, so their state would diverge
 * unnoticed. Three rules prevent this:
 *
 * <p>First, the node refuses the first extended write while any member is known to be old. Otherwise it logs a
 * {@code TICK} before that write. {@code TICK} is an extended operation that an old member can skip without harm.
 * Applying it marks the store as extended.
 *
 * <p>Second, once the store is marked, {@link FencedTransport} isolates any member that returns with the old release.
 *
 * <p>Third, once the store is marked, each node takes a snapshot. The old release refuses to start from that snapshot.
 *
 * <p>Any thread may call {@link #enableExtendedOperations}. One timer thread calls {@link #poll}.
 */
final class UpgradeGuard {

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeGuard.class);

    /** Time for running members to connect to a node that has just started. */
    private static final long CONNECT_GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Time between repeated warnings, and between attempts to take the snapshot. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Time between the timer's reads of the membership. Building the status on every poll would be wasteful. */
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PaxosNode node;
    private final NodeId self;
    private final KvStateMachine machine;
    private final Transport transport;
    private final ClusterOption cluster;
    private final long startedNanos = System.nanoTime();

    /** Whether each member could apply extended operations when it was last reachable. */
    private final Map<NodeId, Boolean> upgradedByMember = new ConcurrentHashMap<>();

    private List<NodeId> polledMembers = List.of();
    private long refreshDueNanos = startedNanos;
    private long warningDueNanos = startedNanos;
    private long snapshotDueNanos = startedNanos;

    /** Creates the guard. It needs the underlying transport, without the {@link FencedTransport} wrapper. */
    UpgradeGuard(PaxosNode node, KvStateMachine machine, Transport transport, ClusterOption cluster) {
        this.node = node;
        this.self = node.status().node();
        this.machine = machine;
        this.transport = transport;
        this.cluster = cluster;
        upgradedByMember.put(self, true);
    }

    /** Marks the store as extended if that is safe. The future completes with an error reply, or empty on success. */
    CompletableFuture<Optional<byte[]>> enableExtendedOperations() {
        MembershipStatus membership = node.status().membership();
        List<NodeId> members = nodesOf(membership);
        List<NodeId> outdated = findOutdated(members);
        if (!outdated.isEmpty()) {
            return CompletableFuture.completedFuture(refusal("ERR not applied: " + outdated
                    + " run an older release without this command. Upgrade them first. If they are lost, restart "
                    + self));
        }
        List<NodeId> unseen = members.stream()
                .filter(member -> !upgradedByMember.containsKey(member))
                .toList();
        if (!unseen.isEmpty() && System.nanoTime() - startedNanos < CONNECT_GRACE_NANOS) {
            return CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS))
                    .thenCompose(ignored -> enableExtendedOperations());
        }
        // A quorum must remain even if all unseen members turn out to be old and are isolated.
        List<NodeId> voters = membership.version() == 0 ? cluster.voters() : membership.voters();
        long seenVoters = voters.stream().filter(upgradedByMember::containsKey).count();
        if (!ProtocolOptions.hasBothQuorums(membership.quorums(), seenVoters, voters.size())) {
            return CompletableFuture.completedFuture(refusal("TRYAGAIN not applied: " + unseen + " are unreachable"));
        }
        return node.submit(KvCommand.of(Operation.TICK).encode())
                .handle((result, failure) -> failure == null
                        ? Optional.empty()
                        : refusal("TRYAGAIN not applied: the log is unavailable: " + node.health()));
    }

    private static Optional<byte[]> refusal(String error) {
        return Optional.of(RespReply.error(error));
    }

    /** Returns the current members, or the configured ones until the node knows its cluster. */
    private List<NodeId> nodesOf(MembershipStatus membership) {
        return membership.version() == 0
                ? List.copyOf(cluster.addresses().keySet())
                : membership.members().stream().map(MemberStatus::node).toList();
    }

    private List<NodeId> findOutdated(List<NodeId> members) {
        List<NodeId> outdated = new ArrayList<>();
        for (NodeId member : members) {
            if (!member.equals(self) && transport.isReachable(member)) {
                int version = transport.frameVersion(member);
                if (transport.isReachable(member)) { // the connection may have closed meanwhile
                    upgradedByMember.put(member, version >= FencedTransport.EXTENDED_FRAME_VERSION);
                }
            }
            if (!upgradedByMember.getOrDefault(member, true)) {
                outdated.add(member);
            }
        }
        return outdated;
    }

    /** Records the releases of the members, reports isolated ones, and takes the snapshot when it is due. */
    void poll(long nowNanos) {
        if (nowNanos - refreshDueNanos >= 0) {
            refreshDueNanos = nowNanos + REFRESH_NANOS;
            polledMembers = nodesOf(node.status().membership());
            upgradedByMember.keySet().removeIf(member -> !member.equals(self) && !polledMembers.contains(member));
        }
        List<NodeId> outdated = findOutdated(polledMembers);
        if (!machine.keyspace().isExtended()) {
            return;
        }
        if (!outdated.isEmpty() && nowNanos - warningDueNanos >= 0) {
            warningDueNanos = nowNanos + REPEAT_NANOS;
            LOG.warn(
                    "{}: {} run an older release that cannot apply this log. They are isolated; upgrade them",
                    self,
                    outdated);
        }
        if (nowNanos - snapshotDueNanos >= 0) {
            snapshotDueNanos = nowNanos + REPEAT_NANOS;
            if (DetailedStatus.of(node.status()).snapshotSlot() < machine.firstExtendedSlot()) {
                LOG.info("{}: the log contains extended commands; taking a snapshot that prevents a downgrade", self);
                var unused = node.snapshot(); // a later poll repeats it if it fails
            }
        }
    }
}

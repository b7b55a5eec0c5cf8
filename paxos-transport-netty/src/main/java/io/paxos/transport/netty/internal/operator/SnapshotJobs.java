// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.internal.facade.RunningServers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Takes snapshots that include every acknowledged command of their group, for backups. Thread-safe. */
final class SnapshotJobs {
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(5);

    private final PaxosHost<?> host;

    /** The newest job of each group. It serves earlier requests too, because it started after them. */
    private final Map<Integer, CompletableFuture<MemberReply>> jobs = new ConcurrentHashMap<>();

    SnapshotJobs(PaxosHost<?> host) {
        this.host = host;
    }

    /** @param isCheck false to start a job, and true to follow the last one */
    Supplier<MemberReply> progressOf(LayoutGoal.SnapshotGroup goal, boolean isCheck) {
        int group = goal.group();
        if (host.layout()
                .group(group)
                .filter(known ->
                        known.voters().contains(host.node()) && !host.layout().isWitness(host.node()))
                .isEmpty()) {
            jobs.remove(group);
            return () ->
                    MemberReply.of(MemberReply.Kind.REFUSED, "NOTVOTER " + host.node() + " is no voter of this group");
        }
        if (!isCheck) {
            jobs.put(group, start(goal));
        }
        CompletableFuture<MemberReply> job = jobs.get(group);
        return job == null
                ? () -> MemberReply.failed("no snapshot is in progress; the host may have restarted")
                : () -> job.getNow(MemberReply.pending("group " + group + " takes a snapshot"));
    }

    private CompletableFuture<MemberReply> start(LayoutGoal.SnapshotGroup goal) {
        return RunningServers.of(host)
                .wakeGroup(goal.group())
                .thenCompose(replica -> replica.map(running -> start(running.node(), goal))
                        .orElseGet(() -> CompletableFuture.completedFuture(stale("its replica does not run"))));
    }

    private static CompletableFuture<MemberReply> start(PaxosNode node, LayoutGoal.SnapshotGroup goal) {
        if (goal.allowsStale()) {
            return snapshot(node);
        }
        return node.catchUp(CONFIRMATION_TIMEOUT)
                .handle((read, failure) -> failure == null)
                .thenCompose(confirmed ->
                        confirmed ? snapshot(node) : CompletableFuture.completedFuture(stale("no quorum answers")));
    }

    private static CompletableFuture<MemberReply> snapshot(PaxosNode node) {
        return node.snapshot()
                .handle((slot, failure) -> failure == null
                        ? MemberReply.done("the snapshot contains slot " + slot)
                        : MemberReply.failed("the snapshot failed: " + failure.getMessage()));
    }

    private static MemberReply stale(String reason) {
        return MemberReply.of(MemberReply.Kind.UNAVAILABLE, "STALE " + reason);
    }
}

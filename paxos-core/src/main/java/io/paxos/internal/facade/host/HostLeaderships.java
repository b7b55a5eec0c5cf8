// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.StateMachine;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Transfers the leaderships of a host that closes. Few transfers run at once, so that none times out behind thousands
 * of others. Thread-safe.
 */
final class HostLeaderships<M extends StateMachine> {
    private static final int TRANSFERS_MAX = 32;

    private final HostRuntime<M> host;
    private volatile boolean avoidsLeading;

    HostLeaderships(HostRuntime<M> host) {
        this.host = host;
    }

    /** Implements {@link RunningHost#prepareToClose}. */
    void giveUp() {
        host.leaderTasks.stopAndAwait(host::groups); // before the transfers, so that two leaders' tasks do not overlap
        avoidsLeading = true;
        List<CompletableFuture<?>> batches = new ArrayList<>();
        CompletableFuture<?> previous = CompletableFuture.completedFuture(null);
        for (List<NodeRuntime> batch :
                leaders().gather(Gatherers.windowFixed(TRANSFERS_MAX)).toList()) {
            previous = previous.handle((_, _) -> batch).thenCompose(this::leave);
            batches.add(previous);
        }
        // After a slow batch, the others follow in the background. An overloaded host would otherwise keep them long.
        var _ = batches.stream().allMatch(this::endsInTime);
        host.replicas().forEach(replica -> replica.runtime().avoidLeading());
        host.placementNode().prepareToClose();
    }

    void onStarted(NodeHandle<M> replica) {
        if (avoidsLeading) {
            replica.runtime().avoidLeading();
        }
    }

    /** Transfers the first groups at the shutdown. The others transfer when they close. */
    void transferFirst() {
        var _ = endsInTime(transfer(leaders().limit(TRANSFERS_MAX).toList()));
    }

    private Stream<NodeRuntime> leaders() {
        return host.core.replicas().stream()
                .map(NodeHandle::runtime)
                .filter(node -> node.status().fencingToken() != 0 && reachesOtherVoter(node));
    }

    private CompletableFuture<Void> leave(List<NodeRuntime> batch) {
        batch.forEach(NodeRuntime::avoidLeading);
        return transfer(
                batch.stream().filter(node -> node.status().fencingToken() != 0).toList());
    }

    private static CompletableFuture<Void> transfer(List<NodeRuntime> leaders) {
        return CompletableFuture.allOf(
                leaders.stream().map(NodeRuntime::transferBeforeClose).toArray(CompletableFuture<?>[]::new));
    }

    /** Returns whether the transfers have ended within an election timeout. */
    private boolean endsInTime(CompletableFuture<?> transfers) {
        try {
            return host.thread.await(
                    transfers::isDone, host.configuration.agentSettings().electionTimeoutMillis());
        } catch (InterruptedException ignored) {
            return false; // The shutdown must continue, and an interrupt would close its files.
        }
    }

    private boolean reachesOtherVoter(NodeRuntime node) {
        Membership members = node.status().cluster().membership();
        return members != null
                && members.voters().stream()
                        .anyMatch(voter ->
                                !voter.node().equals(host.configuration.node()) && host.isReachable(voter.node()));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.NoLeaderException;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.host.relay.RelayedExchange;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Implements {@code PaxosHost.resolveTransactions}. */
public record LockResolution(HostRelay relay, int group, int coordinator, Duration timeout) {

    public CompletableFuture<Integer> run() {
        AllowedRange.require("coordinator", coordinator, 1, PlacementSettings.GROUP_NUMBER_MAX);
        if (coordinator == group) {
            throw new IllegalArgumentException("group " + group + " ends the locks of its own transactions once the"
                    + " groups that they wait for answer; start or restore those");
        }
        CompletableFuture<Integer> count = new CompletableFuture<>(); // A derived future would wrap failures.
        var _ = relay.log(group)
                .call(FoundingId.NONE, NodeId.NONE, ExchangeReport.callTo(group), timeout)
                .whenComplete((report, thrown) -> {
                    if (thrown != null) {
                        count.completeExceptionally(thrown);
                    } else if (report.outbox().isHeld() || hasLocks(report)) {
                        relay.executeInExchange(() -> unlock(!hasLocks(report), outcome -> complete(count, outcome)));
                    } else {
                        count.complete(0); // The command would raise the format of a cluster that needs none.
                    }
                });
        return count;
    }

    private boolean hasLocks(ExchangeReport report) {
        return report.locks().stream().anyMatch(lock -> lock.owner().coordinator() == coordinator);
    }

    /** Loading the routes enables the exchange, which a cluster with restored locks may still lack. */
    private void unlock(boolean releasesOutbox, Consumer<CommandOutcome> completion) {
        RelayedExchange exchange = relay.host.core.relay().exchange();
        byte[] command = ExchangeCodec.encode(new ExchangeCommand.Unlock(coordinator, releasesOutbox));
        exchange.transactions()
                .loadRoutes(
                        false,
                        exchange.transactions().nowMillis() + timeout.toMillis(),
                        routes -> exchange.submit(group, command, timeout.toMillis(), completion),
                        completion::accept);
    }

    private void complete(CompletableFuture<Integer> count, CommandOutcome outcome) {
        relay.runCallback(() -> {
            if (outcome instanceof CommandOutcome.Applied applied) {
                count.complete(FieldBuffer.wrap(applied.result()).getInt());
            } else if (outcome instanceof CommandOutcome.Refused refused) {
                count.completeExceptionally(new NoLeaderException("no lock was removed: " + refused.detail()));
            } else {
                count.completeExceptionally(relay.outcomes.exceptionOf(outcome, true));
            }
        });
    }
}

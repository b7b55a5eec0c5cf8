// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.redis.InvalidArgumentException;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.store.KeySlots;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.internal.facade.RunningServers;
import io.paxos.transaction.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Executes commands with any keys for {@code --cross-slot}, wherever their groups run. A write of several hash slots
 * needs a transaction. Use it only once the host knows its groups. Thread-safe.
 */
sealed class RelayedKvLog implements KvLog permits RelayedListings {

    final ClusterRoutes routes;

    RelayedKvLog(ClusterRoutes routes) {
        this.routes = routes;
    }

    @Override
    public CompletableFuture<byte[]> submit(KvCommand command) {
        List<byte[]> keys = command.keys();
        if (KeySlots.of(keys) == KeySlots.SEVERAL) {
            return CrossSlotCommand.onlyReads(command)
                    ? new CrossSlotRead(routes, command).run()
                    : submitDivided(command);
        }
        byte[] encoded = command.encode();
        byte[] refusal = routes.replicas().storeRefusal(keys.get(0), encoded);
        return refusal == null
                ? routes.replicas().host.forKey(keys.get(0)).submit(encoded)
                : CompletableFuture.completedFuture(refusal);
    }

    /** The gate sees the reply only after its arrival. If it defers the read, the connection repeats that. */
    @Override
    public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
        List<byte[]> keys = command.keys();
        CompletableFuture<byte[]> reply = KeySlots.of(keys) == KeySlots.SEVERAL
                ? new CrossSlotRead(routes, command).run()
                : routes.replicas()
                        .host
                        .forKey(keys.get(0))
                        .query(level, command.encode())
                        .handle((read, failure) -> failure == null ? read.value() : LogErrors.replyToRead(failure));
        return reply.thenApply(bytes -> gate.read(() -> bytes));
    }

    private CompletableFuture<byte[]> submitDivided(KvCommand command) {
        CrossSlotCommand divided;
        try {
            divided = new CrossSlotCommand(command);
        } catch (InvalidArgumentException e) {
            return CompletableFuture.completedFuture(e.reply());
        }
        if (CrossSlotCommand.onlyWatches(command)) { // Each key has its own ticket, so they need no common moment.
            return CrossSlotRead.submitEach(routes, divided.commands)
                    .thenApply(divided::replyTo)
                    .exceptionally(LogErrors::replyToRead);
        }
        List<KvCommand> commands = new ArrayList<>(divided.conditions);
        commands.addAll(divided.commands);
        KvReplicas replicas = routes.replicas();
        Transaction transaction = replicas.host.transaction();
        for (KvCommand each : commands) {
            byte[] key = each.keys().get(0);
            byte[] encoded = each.encode();
            byte[] refusal = replicas.storeRefusal(key, encoded);
            if (refusal != null) {
                return CompletableFuture.completedFuture(refusal);
            }
            transaction.add(key, encoded);
        }
        return transaction.commit().thenApply(divided::replyTo);
    }

    @Override
    public Optional<Instant> timeOfDay() {
        return RunningServers.of(RunningServers.of(routes.replicas().host).placementNode())
                .timeOfDay();
    }
}

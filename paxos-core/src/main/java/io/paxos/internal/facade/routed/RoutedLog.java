// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.ReplicatedLog;
import io.paxos.internal.facade.PublicOutcomes;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.node.callback.CallbackDispatcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A log that a host reaches through its relay. Derives the blocking calls, and those without a timeout. */
abstract class RoutedLog implements ReplicatedLog {

    final HostRelay relay;
    final Duration defaultTimeout;

    RoutedLog(HostRelay relay) {
        this.relay = relay;
        this.defaultTimeout = relay.host.configuration.submitTimeout();
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return submit(command, defaultTimeout);
    }

    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> all) {
        return submitAll(all, defaultTimeout);
    }

    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> all, Duration timeout) {
        // The copy rejects a null before any command is submitted.
        return List.copyOf(all).stream().map(each -> submit(each, timeout)).toList();
    }

    @Override
    public byte[] submitAndWait(byte[] command, Duration timeout) {
        return PublicOutcomes.awaitResult(this, command, timeout);
    }

    @Override
    public CompletableFuture<Outcome> execute(byte[] command) {
        return execute(command, defaultTimeout);
    }

    @Override
    public Outcome executeAndWait(byte[] command, Duration timeout) throws InterruptedException {
        CallbackDispatcher.beforeBlocking();
        return LocalNode.await(execute(command, timeout));
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query) {
        return query(level, query, defaultTimeout);
    }

    @Override
    public ReadResult<byte[]> queryAndWait(ReadLevel level, byte[] query, Duration timeout)
            throws InterruptedException {
        CallbackDispatcher.beforeBlocking();
        return LocalNode.await(query(level, query, timeout));
    }
}

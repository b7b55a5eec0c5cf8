// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.ReplicatedLog;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.facade.PublicOutcomes;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.client.CommandOutcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A log that a host reaches through its relay. Derives the blocking calls, and those without a timeout. */
public abstract class RoutedLog implements ReplicatedLog {

    final HostRelay relay;
    public final Duration defaultTimeout;

    RoutedLog(HostRelay relay) {
        this.relay = relay;
        this.defaultTimeout = relay.host.configuration.submitTimeout();
    }

    /** Returns the group that gets the next call. */
    abstract int currentGroup();

    /** Throws if the calling thread runs the state machine of that group on this host. */
    final void prepareToBlock() {
        relay.host.group(currentGroup()).ifPresent(replica -> replica.requireOutsideStateMachine());
        CallbackDispatcher.beforeBlocking();
    }

    @Override
    public boolean awaitRelease(int release, Duration timeout) throws InterruptedException {
        prepareToBlock();
        return ReplicatedLog.super.awaitRelease(release, timeout);
    }

    /** @param waits whether the caller waits for capacity, for up to three quarters of the timeout */
    abstract void send(byte[] command, Duration timeout, boolean waits, Consumer<CommandOutcome> completion);

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return submit(command, defaultTimeout);
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command, Duration timeout) {
        return submit(command, timeout, outcome -> {});
    }

    /** Submits the command, and passes its outcome to the observer before the future completes. */
    public CompletableFuture<byte[]> submit(byte[] command, Duration timeout, Consumer<CommandOutcome> observer) {
        CompletableFuture<byte[]> result = new CommandFuture<>();
        send(command, timeout, false, observer.andThen(outcome -> {
            if (outcome instanceof CommandOutcome.Refused refused && refused.move() != null) {
                result.completeExceptionally(relay.outcomes.exceptionOf(refused, true));
                return;
            }
            try {
                result.complete(outcomeOf(outcome).resultOrThrow());
            } catch (PaxosException failure) {
                result.completeExceptionally(failure);
            }
        }));
        return result;
    }

    Outcome outcomeOf(CommandOutcome outcome) {
        return outcome instanceof CommandOutcome.Refused
                ? PublicOutcomes.of(outcome, null)
                : relay.outcomes.outcomeOf(outcome, true);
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
    public CompletableFuture<Outcome> execute(byte[] command, Duration timeout) {
        return execute(command, timeout, false);
    }

    private CompletableFuture<Outcome> execute(byte[] command, Duration timeout, boolean waits) {
        CompletableFuture<Outcome> result = new CommandFuture<>();
        send(command, timeout, waits, outcome -> result.complete(outcomeOf(outcome)));
        return result;
    }

    @Override
    public Outcome executeAndWait(byte[] command, Duration timeout) throws InterruptedException {
        prepareToBlock();
        return RunningNode.awaitOutcome(execute(command, timeout, true));
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query) {
        return query(level, query, defaultTimeout);
    }

    @Override
    public ReadResult<byte[]> queryAndWait(ReadLevel level, byte[] query, Duration timeout)
            throws InterruptedException {
        prepareToBlock();
        return RunningNode.await(query(level, query, timeout));
    }
}

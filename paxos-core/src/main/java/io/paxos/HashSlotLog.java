// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.callback.CallbackDispatcher;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import io.paxos.runtime.RelayThread;
import io.paxos.runtime.RetryTimer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The log that owns one hash slot, whichever group that is. See {@link PaxosHost#forKey}.
 *
 * @param firstOwner the owner when this object was created
 */
record HashSlotLog(HostRelay relay, int hashSlot, int firstOwner, Supplier<ClusterLayout> layout)
        implements ReplicatedLog {

    private static final long RETRY_MILLIS = 20;

    private RelayedLog owner() {
        return relay.log(
                layout.get().groupOfHashSlot(hashSlot).map(GroupLayout::number).orElse(firstOwner));
    }

    private Duration defaultTimeout() {
        return relay.host.configuration.submitTimeout();
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return submit(command, defaultTimeout());
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command, Duration timeout) {
        return owner().submit(hashSlot, command, timeout);
    }

    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands) {
        return submitAll(commands, defaultTimeout());
    }

    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands, Duration timeout) {
        return List.copyOf(commands).stream().map(each -> submit(each, timeout)).toList();
    }

    @Override
    public byte[] submitAndWait(byte[] command, Duration timeout) {
        return RelayedLog.submitAndWait(this, command, timeout);
    }

    @Override
    public CompletableFuture<Outcome> execute(byte[] command) {
        return execute(command, defaultTimeout());
    }

    @Override
    public CompletableFuture<Outcome> execute(byte[] command, Duration timeout) {
        return owner().execute(hashSlot, command, timeout);
    }

    @Override
    public Outcome executeAndWait(byte[] command, Duration timeout) throws InterruptedException {
        CallbackDispatcher.beforeBlocking();
        return PaxosNode.await(execute(command, timeout));
    }

    @Override
    public CompletableFuture<Outcome> ask(CommandToken token, Duration timeout) {
        return owner().ask(token, timeout);
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query) {
        return query(level, query, defaultTimeout());
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout) {
        CompletableFuture<ReadResult<byte[]>> answer = new CompletableFuture<>();
        long timeoutMillis =
                NodeConfiguration.requireTimeout("timeout", timeout).toMillis();
        attempt(level, query.clone(), RelayThread.nowMillis() + timeoutMillis, answer);
        return answer;
    }

    private void attempt(
            ReadLevel level, byte[] query, long deadlineMillis, CompletableFuture<ReadResult<byte[]>> answer) {
        Duration left = Duration.ofMillis(Math.max(1, deadlineMillis - RelayThread.nowMillis()));
        CompletableFuture<ReadResult<byte[]>> call = owner().query(level, query, left);
        var unused = answer.whenComplete((result, thrown) -> call.cancel(false));
        var unusedToo = call.whenComplete((result, thrown) -> {
            if (thrown == null) {
                answer.complete(result);
            } else if (hasMoved(query, thrown) && RelayThread.nowMillis() + RETRY_MILLIS < deadlineMillis) {
                RetryTimer.schedule(RETRY_MILLIS, RetryTimer.POOL, () -> attempt(level, query, deadlineMillis, answer));
            } else {
                answer.completeExceptionally(thrown);
            }
        });
    }

    /** A query for the keys of another hash slot would be refused indefinitely. */
    private boolean hasMoved(byte[] query, Throwable thrown) {
        return thrown instanceof KeyMovedException moved
                && (moved.isTransient()
                        || MachineKeys.ofQuery(
                                        relay.host.relayMachineOf(firstOwner).latest(), query)
                                .stream()
                                .allMatch(key -> HashSlots.of(key) == hashSlot));
    }

    @Override
    public ReadResult<byte[]> queryAndWait(ReadLevel level, byte[] query, Duration timeout)
            throws InterruptedException {
        CallbackDispatcher.beforeBlocking();
        return PaxosNode.await(query(level, query, timeout));
    }

    @Override
    public Watch watch(byte[] query, Consumer<ReadResult<byte[]>> listener) {
        byte[] copy = query.clone();
        return owner().watch(new RelayedWatch.Target(this::owner, thrown -> hasMoved(copy, thrown)), copy, listener);
    }

    @Override
    public LogReader reader() {
        return owner().reader();
    }

    @Override
    public void awaitReady(Duration timeout) {
        owner().awaitReady(timeout);
    }

    @Override
    public Optional<NodeId> leader() {
        return owner().leader();
    }

    @Override
    public String toString() {
        return owner().toString();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.ClusterLayout;
import io.paxos.CommandToken;
import io.paxos.GroupLayout;
import io.paxos.KeyMovedException;
import io.paxos.LogReader;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.internal.facade.Timeouts;
import io.paxos.internal.host.runtime.RelayThread;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.runtime.request.RetryTimer;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The log that owns one hash slot, whichever group that is. See {@code PaxosHost.forKey}. */
public final class HashSlotLog extends RoutedLog {

    private static final long RETRY_MILLIS = 20;

    final int hashSlot;

    private final int firstOwner;
    private final Supplier<ClusterLayout> layout;

    /** @param firstOwner the current owner */
    public HashSlotLog(HostRelay relay, int hashSlot, int firstOwner, Supplier<ClusterLayout> layout) {
        super(relay);
        this.hashSlot = hashSlot;
        this.firstOwner = firstOwner;
        this.layout = layout;
    }

    @Override
    int currentGroup() {
        return owner().group;
    }

    RelayedLog owner() {
        return relay.log(
                layout.get().groupOfHashSlot(hashSlot).map(GroupLayout::number).orElse(firstOwner));
    }

    @Override
    void send(byte[] command, Duration timeout, boolean waits, Consumer<CommandOutcome> completion) {
        owner().send(this, command, timeout, waits, completion);
    }

    @Override
    public CompletableFuture<Outcome> ask(CommandToken token, Duration timeout) {
        return owner().ask(token, timeout);
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout) {
        CompletableFuture<ReadResult<byte[]>> answer = new CompletableFuture<>();
        long timeoutMillis = Timeouts.millisOf(timeout);
        attempt(level, query.clone(), RelayThread.nowMillis() + timeoutMillis, answer);
        return answer;
    }

    private void attempt(
            ReadLevel level, byte[] query, long deadlineMillis, CompletableFuture<ReadResult<byte[]>> answer) {
        Duration left = Duration.ofMillis(Math.max(1, deadlineMillis - RelayThread.nowMillis()));
        CompletableFuture<ReadResult<byte[]>> call = owner().query(level, query, left);
        var _ = answer.whenComplete((result, thrown) -> call.cancel(false));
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
                        || relay.host.relayMachineOf(firstOwner).keysOfQuery(query).stream()
                                .allMatch(key -> HashSlots.of(key) == hashSlot));
    }

    @Override
    public Watch watch(byte[] query, Consumer<ReadResult<byte[]>> listener) {
        byte[] copy = query.clone();
        return new RelayedWatch(this::owner, thrown -> hasMoved(copy, thrown), copy, listener).start();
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

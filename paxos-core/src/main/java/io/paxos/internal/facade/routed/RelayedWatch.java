// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.LogReader;
import io.paxos.NodeClosedException;
import io.paxos.OverloadedException;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.Watch;
import io.paxos.internal.facade.node.NodeWatch;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.node.callback.WatchDelivery;
import io.paxos.internal.node.runtime.request.RetryTimer;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Watches a query through the relay. After each answer, it asks a replica to wait for a different one. */
final class RelayedWatch extends WatchDelivery<ReadResult<byte[]>> implements Watch {

    /** Each wait begins with a linearizable read, which wakes a sleeping group. */
    private static final long WAIT_MILLIS = 20_000;

    private static final long RETRY_MILLIS = 100;

    private final Supplier<RelayedLog> owner;
    private final Predicate<Throwable> follows;
    private final Semaphore capacity;
    private final byte[] query;
    private final AtomicBoolean hasCapacity = new AtomicBoolean();
    private volatile @Nullable CompletableFuture<?> openCall;
    private volatile boolean isConnected;

    /**
     * Creates a watch that begins with {@link #start}.
     *
     * @param owner returns the log that has the query's keys now
     * @param follows whether the watch continues after this refusal, because the keys have moved
     */
    RelayedWatch(
            Supplier<RelayedLog> owner,
            Predicate<Throwable> follows,
            byte[] query,
            Consumer<ReadResult<byte[]>> listener) {
        super(query.length, ReadResult::value, Objects.requireNonNull(listener, "listener"));
        this.owner = owner;
        this.follows = follows;
        this.capacity = owner.get().relay.watchCapacity;
        this.query = query;
    }

    Watch start() {
        if (!admit()) {
            return this;
        }
        if (capacity.tryAcquire()) {
            hasCapacity.set(true);
            call(null);
        } else {
            end(new OverloadedException("this host has its maximum of " + NodeWatch.WATCHES_MAX + " watches"));
        }
        return this;
    }

    /** @param known the latest answer, or null to ask for the current one */
    private void call(byte @Nullable [] known) {
        if (isClosed()) {
            return;
        }
        ReplicaCall<ReplicaCall.QueryAnswer> call = known == null
                ? ReplicaCall.query(CallValues.toCall(ReadLevel.LINEARIZABLE), query)
                : ReplicaCall.awaitChange(query, known, WAIT_MILLIS);
        RelayedLog log = owner.get();
        CompletableFuture<ReadResult<byte[]>> answer =
                log.call(FoundingId.NONE, NodeId.NONE, call.map(found -> observed(found, log)), log.defaultTimeout);
        openCall = answer;
        var _ = answer.whenComplete(this::onAnswer);
        if (isClosed()) { // A concurrent close may have missed this call.
            answer.cancel(false);
        }
    }

    private static ReadResult<byte[]> observed(ReplicaCall.QueryAnswer answer, RelayedLog log) {
        log.seen.observe(answer.slot());
        return CallValues.resultOf(answer);
    }

    private void onAnswer(@Nullable ReadResult<byte[]> result, @Nullable Throwable thrown) {
        isConnected = result != null;
        if (result != null) {
            byte[] known = result.value().clone(); // The listener owns the original.
            if (offer(result)) {
                owner.get().relay.runCallback(this::deliver);
            }
            call(known);
        } else if (thrown != null && (LogReader.canRetry(thrown) || follows.test(thrown))) {
            RetryTimer.schedule(RETRY_MILLIS, RetryTimer.POOL, () -> call(null));
        } else {
            end(thrown instanceof NodeClosedException ? null : thrown);
        }
    }

    @Override
    protected RuntimeException overloadOf(String reason) {
        return new OverloadedException(reason);
    }

    @Override
    protected void onClose() {
        if (hasCapacity.getAndSet(false)) {
            capacity.release();
        }
        CompletableFuture<?> call = openCall;
        if (call != null) {
            call.cancel(false);
        }
    }

    @Override
    public boolean isConnected() {
        return isConnected && !isClosed() && owner.get().seemsConnected();
    }
}

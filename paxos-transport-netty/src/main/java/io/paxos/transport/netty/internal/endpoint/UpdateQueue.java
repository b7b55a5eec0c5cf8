// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.internal.session.SessionResult;
import io.paxos.transport.netty.internal.endpoint.EndpointSession.Update.Results;
import io.paxos.transport.netty.internal.endpoint.NodeChannel.GroupUpdate;
import io.paxos.transport.netty.internal.guard.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Carries the updates for one client from the node's threads to the event loop.
 *
 * <p>The size of a command's result is known only after the command has run, and the apply thread must not wait for a
 * client. So the queue replaces a result by {@link SessionResult.Status#RESULT_GONE} if it has no space for it. All
 * queues of an endpoint share one capacity, and each may hold as much as is still free. One client thus gets at most
 * half, and leaves space for the others. A refusal always stays, because its replacement would report an effect.
 */
final class UpdateQueue {

    /** The capacity for results, as a multiple of the memory budget. It never exceeds a quarter of the heap. */
    private static final int CAPACITY_BUDGETS = 4;

    private final Queue<Object> updates = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final AtomicLong resultBytes = new AtomicLong();
    private final AtomicLong allResultBytes;
    private final long capacityBytes;

    /** The size of the results that {@link #drain} has passed on since the last {@link #releaseDrained}. */
    private long drainedBytes;

    UpdateQueue(EndpointContext endpoint) {
        this.allResultBytes = endpoint.queuedResultBytes;
        this.capacityBytes = Math.min(CAPACITY_BUDGETS * endpoint.memory.bytesMax(), HeapBudget.BYTES_MAX);
    }

    /** Queues an update, on any thread. Returns whether the caller must schedule {@link #drain}. */
    boolean add(Object update) {
        if (update instanceof GroupUpdate ofGroup && ofGroup.update() instanceof Results results) {
            updates.add(new GroupUpdate(ofGroup.channel(), admit(results)));
        } else {
            updates.add(update instanceof Results results ? admit(results) : update);
        }
        return drainScheduled.compareAndSet(false, true);
    }

    private Results admit(Results update) {
        if (bytesOf(update) == 0) {
            return update;
        }
        List<SessionResult> admitted = new ArrayList<>(update.results().size());
        for (SessionResult result : update.results()) {
            int bytes = bytesOf(result);
            if (bytes == 0
                    || result.status().isRefusal()
                    || resultBytes.get() <= capacityBytes - allResultBytes.get()) {
                count(bytes);
                admitted.add(result);
            } else {
                admitted.add(ResponsePacker.withoutBytes(result));
            }
        }
        return new Results(update.session(), admitted);
    }

    /**
     * Passes all updates to the consumer, on the event loop. Their results count until {@link #releaseDrained}.
     *
     * @return whether there was an update of a session
     */
    boolean drain(Consumer<Object> consumer) {
        drainScheduled.set(false);
        boolean hasSessionUpdate = false;
        for (Object update = updates.poll(); update != null; update = updates.poll()) {
            Object content = update instanceof GroupUpdate ofGroup ? ofGroup.update() : update;
            hasSessionUpdate |= content instanceof EndpointSession.Update;
            drainedBytes += content instanceof Results results ? bytesOf(results) : 0;
            consumer.accept(update);
        }
        return hasSessionUpdate;
    }

    /** Frees the space of the drained results. Call it on the event loop, once they are written or dropped. */
    void releaseDrained() {
        count(-drainedBytes);
        drainedBytes = 0;
    }

    private void count(long bytes) {
        if (bytes != 0) {
            resultBytes.addAndGet(bytes);
            allResultBytes.addAndGet(bytes);
        }
    }

    private static long bytesOf(Results update) {
        long bytes = 0;
        for (SessionResult result : update.results()) {
            bytes += bytesOf(result);
        }
        return bytes;
    }

    /** Small results do not count. The limit of commands in flight bounds them. */
    private static int bytesOf(SessionResult result) {
        return result.result().length > MemoryAccount.REQUEST_BYTES ? result.result().length : 0;
    }
}

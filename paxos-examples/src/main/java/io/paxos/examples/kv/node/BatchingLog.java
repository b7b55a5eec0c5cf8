// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.store.KvCommand;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Collects the reads and writes that arrive while one event loop serves its ready sockets, and then passes them to the
 * node together. No request waits for a later one, so batches grow only with the load.
 *
 * <p>The reads of a batch have one level, and cost the node one read. That read begins after all of them have arrived,
 * so its level holds for each. Writes keep their order. {@code RequestLanes} orders the reads and writes of a client.
 *
 * <p>Each write stays a command of its own, with its own keys. A batch of reads waits if one of its keys is locked. So
 * while the log has locks, each read is a batch of its own.
 *
 * <p>With local reads, a batch can overtake one that waits for a command in flight. A pipeline could then read a new
 * flag, followed by the old data. So a client has reads in only one batch at a time, also while the log has locks.
 *
 * <p>Only the event loop may use this object. The futures of reads complete on it.
 */
final class BatchingLog implements KvLog {

    /** Maximum number of reads or writes in a batch. It bounds how long the first one waits for the others. */
    static final int REQUESTS_MAX = 512;

    /** The arguments of one read, or of a run of reads. */
    record Read(KvCommand command, ReadGate gate) {}

    /** A log that takes batches. The results have the order of the requests. */
    interface Target extends KvLog {
        CompletableFuture<List<byte[]>> readAll(List<Read> reads, ReadLevel level);

        List<CompletableFuture<byte[]>> submitAll(List<KvCommand> commands);

        /** Returns whether a transaction has locked keys of this log. */
        boolean hasLocks();

        /** Returns whether linearizable reads use leases, and may therefore run out of order. */
        boolean hasLocalReads();
    }

    /** The number of the batch with a client's unanswered reads, and the actions that add its later reads. */
    private record Pipeline(long batchNumber, List<Runnable> waiting) {}

    /** Requests that wait for the end of the loop's pass, with the futures of their callers. */
    private record Batch<T>(List<T> requests, List<CompletableFuture<byte[]>> replies) {
        Batch() {
            this(new ArrayList<>(), new ArrayList<>());
        }

        CompletableFuture<byte[]> add(T request, CompletableFuture<byte[]> reply) {
            requests.add(request);
            replies.add(reply);
            return reply;
        }

        void fail(Throwable failure) {
            replies.forEach(reply -> reply.completeExceptionally(failure));
        }
    }

    private final Target target;
    private final Executor eventLoop;
    private final Map<Object, Pipeline> pipelines = new HashMap<>();
    private Batch<Read> reads = new Batch<>();
    private int readCount;
    private long readBatchNumber;
    private Batch<KvCommand> writes = new Batch<>();
    private ReadLevel readLevel = ReadLevel.LINEARIZABLE;
    private boolean sendScheduled;

    BatchingLog(Target target, Executor eventLoop) {
        this.target = target;
        this.eventLoop = eventLoop;
    }

    @Override
    public CompletableFuture<byte[]> read(KvCommand command, ReadLevel level, ReadGate gate) {
        return addRead(new Read(command, gate), level, new CompletableFuture<>());
    }

    private CompletableFuture<byte[]> addRead(Read read, ReadLevel level, CompletableFuture<byte[]> reply) {
        scheduleSend();
        Object client = target.hasLocalReads() ? read.gate.client() : null;
        Pipeline earlier = client == null ? null : pipelines.get(client);
        if (readCount + read.gate.count() > REQUESTS_MAX
                || !level.equals(readLevel)
                || (earlier == null && target.hasLocks())) {
            sendReads();
        }
        if (earlier != null && earlier.batchNumber != readBatchNumber) {
            earlier.waiting.add(() -> {
                var _ = addRead(read, level, reply);
            });
            return reply;
        }
        if (client != null && earlier == null) {
            Pipeline pipeline = new Pipeline(readBatchNumber, new ArrayList<>());
            pipelines.put(client, pipeline);
            var _ = reply.whenCompleteAsync(
                    (bytes, failure) -> {
                        pipelines.remove(client);
                        pipeline.waiting.forEach(Runnable::run);
                    },
                    eventLoop);
        }
        readLevel = level;
        readCount += read.gate.count();
        return reads.add(read, reply);
    }

    @Override
    public CompletableFuture<byte[]> submit(KvCommand command) {
        scheduleSend();
        if (writes.requests.size() == REQUESTS_MAX) {
            sendWrites();
        }
        return writes.add(command, new CompletableFuture<>());
    }

    private void scheduleSend() {
        if (!sendScheduled) {
            eventLoop.execute(() -> {
                sendScheduled = false;
                sendWrites();
                sendReads();
            });
            sendScheduled = true;
        }
    }

    private void sendReads() {
        Batch<Read> batch = reads;
        if (batch.requests.isEmpty()) {
            return;
        }
        reads = new Batch<>();
        readCount = 0;
        readBatchNumber++;
        try {
            var _ = target.readAll(batch.requests, readLevel)
                    .whenCompleteAsync((results, failure) -> onRead(batch, results, failure), eventLoop);
        } catch (Throwable thrown) { // includes errors, because a missing reply would block all later ones
            batch.fail(thrown);
        }
    }

    private static void onRead(Batch<Read> batch, List<byte[]> results, @Nullable Throwable failure) {
        if (failure != null) {
            batch.fail(failure);
            return;
        }
        for (int i = 0; i < results.size(); i++) {
            batch.replies.get(i).complete(results.get(i));
        }
    }

    private void sendWrites() {
        Batch<KvCommand> batch = writes;
        if (batch.requests.isEmpty()) {
            return;
        }
        writes = new Batch<>();
        try {
            List<CompletableFuture<byte[]>> results = target.submitAll(batch.requests);
            for (int i = 0; i < results.size(); i++) {
                CompletableFuture<byte[]> reply = batch.replies.get(i);
                var _ = results.get(i)
                        .handle((bytes, failure) ->
                                failure == null ? reply.complete(bytes) : reply.completeExceptionally(failure));
            }
        } catch (Throwable thrown) {
            batch.fail(thrown);
        }
    }

    @Override
    public Optional<Instant> timeOfDay() {
        return target.timeOfDay();
    }

    @Override
    public CompletableFuture<byte[]> submitOnce(OnceCommand command) {
        return target.submitOnce(command);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Passes the bytes of one writing thread to a remote reader, one chunk for each request. The writer waits for the
 * reader, so the pipe holds one chunk. An empty chunk marks the end.
 */
public final class ChunkPipe extends OutputStream {

    private static final int CHUNK_BYTES = 1 << 20;

    /** After this time without a request, the writer gives up and frees its files. */
    private static final long IDLE_MILLIS_MAX = 60_000;

    private final BlockingQueue<CompletableFuture<byte[]>> requests = new ArrayBlockingQueue<>(1);
    private final AtomicLong sentBytes = new AtomicLong();
    private volatile @Nullable Exception failure;

    // Only the writer uses these fields.
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private int length;

    /** Returns the chunk at this offset, which must follow the previous one. Any thread may call this method. */
    public CompletableFuture<byte[]> read(long offset) {
        CompletableFuture<byte[]> request = new CompletableFuture<>();
        boolean isQueued = offset == sentBytes.get() && requests.offer(request);
        Exception known = failure;
        if (known != null || !isQueued) {
            request.completeExceptionally(known == null ? new IOException("a chunk was requested twice") : known);
        }
        return request;
    }

    /** Fails the present and all later requests, and stops the writer. Any thread may call this method. */
    public void fail(Exception cause) {
        failure = cause;
        CompletableFuture<byte[]> waiting = requests.poll();
        if (waiting != null) {
            waiting.completeExceptionally(cause);
        }
        requests.offer(CompletableFuture.failedFuture(cause)); // wakes the writer
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        for (int done = 0; done < count; ) {
            int piece = Math.min(count - done, CHUNK_BYTES - length);
            System.arraycopy(bytes, offset + done, chunk, length, piece);
            length += piece;
            done += piece;
            if (length == CHUNK_BYTES) {
                send();
            }
        }
    }

    /** Sends the remaining bytes, and then the end. */
    public void finish() throws IOException {
        if (length > 0) {
            send();
        }
        send();
    }

    private void send() throws IOException {
        CompletableFuture<byte[]> request;
        try {
            request = requests.poll(IDLE_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the backup was interrupted");
        }
        if (request != null && failure == null) {
            byte[] bytes = Arrays.copyOf(chunk, length);
            sentBytes.addAndGet(length);
            length = 0;
            request.complete(bytes);
            return;
        }
        IOException ended = new IOException("the reader of the backup has stopped");
        if (request != null) {
            request.completeExceptionally(ended);
        }
        throw ended;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Value;
import io.paxos.message.MalformedFrameException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One end of a stream of messages between two hosts. Frames may be lost, doubled or reordered, but the messages arrive
 * once and in order. Each message follows its length, and the bytes travel in chunks, so it may exceed a frame.
 * <pre>
 *   0 ── acknowledged ── sent ── queued ── end
 * </pre>
 *
 * <p>After a timeout, the stream repeats only its first chunk, so that it does not flood a slow link. If that chunk
 * brings progress, it repeats all that is still missing.
 */
final class RelayStream {

    /** Maximum number of bytes that are sent but not acknowledged. It must fit into the transport's send queue. */
    private static final int WINDOW_BYTES = 1 << 20;

    /** Maximum length of a message. It exceeds the largest page, which has a command of 64 MiB and its events. */
    static final int MESSAGE_BYTES_MAX = 128 << 20;

    /** Sends a chunk with the latest acknowledgement. */
    interface Sender {
        void send(long offset, long acknowledged, Value chunk);
    }

    private static final Value NO_BYTES = Value.of(new byte[0]);

    private final RelaySettings settings;

    // The outgoing direction.
    private final ArrayDeque<ByteBuffer> queued = new ArrayDeque<>();
    private final TreeMap<Long, Value> unacknowledged = new TreeMap<>();
    private long queuedBytes;
    private long sentOffset;
    private long acknowledgedOffset;
    private long progressMillis;
    private long repeatedMillis = Long.MIN_VALUE;
    private boolean hasRepeatedFirst;
    private boolean mustRepeatAll;

    // The incoming direction.
    private final TreeMap<Long, Value> earlyChunks = new TreeMap<>();
    private final ByteBuffer lengthField = ByteBuffer.allocate(Integer.BYTES);
    private @Nullable ByteBuffer partialMessage;
    private long receivedOffset;
    private long reportedOffset;
    private long acknowledgementDueMillis = Long.MAX_VALUE;

    RelayStream(RelaySettings settings) {
        this.settings = settings;
    }

    // ---- sending ----

    /** Queues a message. Returns false, and queues nothing, if it is too large. */
    boolean add(RelayMessage message) {
        byte[] bytes = RelayCodec.encode(message);
        if (bytes.length > MESSAGE_BYTES_MAX) {
            return false;
        }
        queued.add(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.length));
        queued.add(ByteBuffer.wrap(bytes));
        queuedBytes += Integer.BYTES + bytes.length;
        return true;
    }

    /** Returns the size of all that the other end has not acknowledged. */
    long backlogBytes() {
        return queuedBytes + sentOffset - acknowledgedOffset;
    }

    /** Sends what is due, and returns when to call this method again. */
    long flush(long nowMillis, Sender sender) {
        if (unacknowledged.isEmpty()) {
            progressMillis = nowMillis;
        } else if (mustRepeatAll) {
            unacknowledged.forEach((offset, chunk) -> send(offset, chunk, sender));
        } else if (nowMillis >= retransmitMillis()) {
            repeatedMillis = nowMillis;
            hasRepeatedFirst = true;
            send(unacknowledged.firstKey(), unacknowledged.firstEntry().getValue(), sender);
        }
        mustRepeatAll = false;
        while (queuedBytes > 0 && sentOffset - acknowledgedOffset < WINDOW_BYTES) {
            Value chunk = takeChunk();
            unacknowledged.put(sentOffset, chunk);
            send(sentOffset, chunk, sender);
            sentOffset += chunk.length();
        }
        if (nowMillis >= acknowledgementDueMillis || receivedOffset - reportedOffset >= WINDOW_BYTES / 4) {
            send(sentOffset, NO_BYTES, sender);
        }
        return Math.min(acknowledgementDueMillis, unacknowledged.isEmpty() ? Long.MAX_VALUE : retransmitMillis());
    }

    private long retransmitMillis() {
        return Math.max(progressMillis, repeatedMillis) + settings.retransmitMillis();
    }

    private Value takeChunk() {
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(queuedBytes, settings.chunkBytesMax()));
        while (chunk.hasRemaining()) {
            transfer(queued.getFirst(), chunk);
            if (!queued.getFirst().hasRemaining()) {
                queued.removeFirst();
            }
        }
        queuedBytes -= chunk.capacity();
        return Value.of(chunk.array());
    }

    private static void transfer(ByteBuffer from, ByteBuffer to) {
        int count = Math.min(from.remaining(), to.remaining());
        to.put(from.slice(from.position(), count));
        from.position(from.position() + count);
    }

    private void send(long offset, Value chunk, Sender sender) {
        reportedOffset = receivedOffset;
        acknowledgementDueMillis = Long.MAX_VALUE;
        sender.send(offset, receivedOffset, chunk);
    }

    /** Returns whether the other end has acknowledged nothing for too long. */
    boolean isStalled(long nowMillis) {
        return !unacknowledged.isEmpty() && nowMillis - progressMillis >= settings.stallMillis();
    }

    // ---- receiving ----

    /**
     * Takes a frame of this stream, and returns the messages that it completes.
     *
     * @throws MalformedFrameException if the other end breaks the format. The stream must end
     */
    List<RelayMessage> receive(Message.Relayed frame, long nowMillis) {
        acknowledge(frame.acknowledged(), nowMillis);
        if (frame.chunk().length() == 0) {
            return List.of();
        }
        acknowledgementDueMillis = Math.min(acknowledgementDueMillis, nowMillis + settings.tickMillis());
        if (frame.offset() >= receivedOffset && frame.offset() - receivedOffset < WINDOW_BYTES) {
            earlyChunks.put(frame.offset(), frame.chunk());
        }
        List<RelayMessage> messages = new ArrayList<>();
        for (Value next = earlyChunks.remove(receivedOffset); next != null; next = earlyChunks.remove(receivedOffset)) {
            receivedOffset += next.length();
            assemble(ByteBuffer.wrap(next.bytes()), messages);
        }
        return Collections.unmodifiableList(messages);
    }

    private void acknowledge(long offset, long nowMillis) {
        if (offset > sentOffset) {
            throw new MalformedFrameException("stream: offset " + offset + " is acknowledged, but was not sent");
        }
        if (offset > acknowledgedOffset) {
            acknowledgedOffset = offset;
            unacknowledged.headMap(offset).clear();
            progressMillis = nowMillis;
            mustRepeatAll |= hasRepeatedFirst;
            hasRepeatedFirst = false;
        }
    }

    private void assemble(ByteBuffer chunk, List<RelayMessage> messages) {
        while (chunk.hasRemaining()) {
            ByteBuffer message = partialMessage;
            transfer(chunk, message == null ? lengthField : message);
            if (message == null && !lengthField.hasRemaining()) {
                int length = lengthField.getInt(0);
                if (length < 1 || length > MESSAGE_BYTES_MAX) {
                    throw new MalformedFrameException("stream: a message of " + length + " bytes is impossible");
                }
                lengthField.clear();
                partialMessage = ByteBuffer.allocate(length);
            } else if (message != null && !message.hasRemaining()) {
                partialMessage = null;
                messages.add(RelayCodec.decode(message.flip()));
            }
        }
    }
}

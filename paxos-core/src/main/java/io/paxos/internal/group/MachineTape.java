// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.SentMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine's answers that have changed the {@code ExchangeTables} in one slot. A store commits them with the
 * slot's results. Its replay then rebuilds the tables without the state machine, whose state is already past the slot.
 *
 * <pre>
 *   count u32 | {@link SentMessage} × count | the answers, in the order of the questions
 * </pre>
 */
final class MachineTape {
    private static final byte[] EMPTY = new byte[0];

    private final ArrayDeque<SentMessage> sent = new ArrayDeque<>();
    private @Nullable FieldBuffer answers;
    private boolean isRecording;
    private boolean isReplaying;

    /** Begins a slot that the state machine gets. */
    void beginLive(boolean hasStore) {
        isRecording = hasStore;
        isReplaying = false;
        sent.clear(); // A failed slot can leave some.
        answers = null;
    }

    /** Begins a slot that the store includes. */
    void beginReplay(byte[] stored) {
        isRecording = false;
        isReplaying = true;
        sent.clear();
        answers = stored.length == 0 ? null : FieldBuffer.wrap(stored);
        FieldBuffer in = answers;
        if (in != null) {
            sent.addAll(in.getList(() -> SentMessage.readFrom(in)));
        }
    }

    /** Asks the state machine, or returns its recorded answer. */
    <T> T answer(Supplier<T> question, BiConsumer<FieldBuffer, T> writer, Function<FieldBuffer, T> reader) {
        if (isReplaying) {
            return reader.apply(Objects.requireNonNull(answers, "the store lacks an answer of the state machine"));
        }
        T answer = question.get();
        if (isRecording) {
            answers = answers == null ? FieldBuffer.empty() : answers;
            writer.accept(answers, answer);
        }
        return answer;
    }

    void record(SentMessage message) {
        if (isRecording) {
            sent.add(message);
        }
    }

    /** During a replay, returns the next message that the command at this index has sent, or null. */
    @Nullable
    SentMessage takeSent(int index) {
        return isReplaying && !sent.isEmpty() && sent.getFirst().index() == index ? sent.removeFirst() : null;
    }

    /** Ends a recorded slot, and returns its bytes. */
    byte[] take() {
        if (answers == null && sent.isEmpty()) {
            return EMPTY;
        }
        FieldBuffer out = FieldBuffer.empty();
        byte[] messages =
                out.putList(List.copyOf(sent), each -> each.writeTo(out)).toArray();
        byte[] recorded = answers == null ? EMPTY : answers.toArray();
        sent.clear();
        return ByteBuffer.allocate(messages.length + recorded.length)
                .put(messages)
                .put(recorded)
                .array();
    }
}

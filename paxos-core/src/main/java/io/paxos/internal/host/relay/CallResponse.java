// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.host.relay.ReplicaCall.Status;
import io.paxos.model.Position;
import java.util.function.BiConsumer;

/**
 * Encodes the one outcome of a {@link ReplicaCall} at the replica. Any thread may use it.
 *
 * @param isQuery whether the call runs the state machine, whose exceptions say nothing about positions
 */
public record CallResponse<T>(RelayTarget.Reply reply, BiConsumer<T, FieldBuffer> writer, boolean isQuery) {

    /** Returns the response of a call whose success has no value. */
    public static <T> CallResponse<T> withoutValue(RelayTarget.Reply reply) {
        return new CallResponse<>(reply, (none, out) -> {}, false);
    }

    public void answer(T value) {
        FieldBuffer out = ReplicaCall.begin(Status.DONE);
        writer.accept(value, out);
        reply.answer(out.toArray());
    }

    public void refuseAsTrimmed(Position first) {
        reply.answer(ReplicaCall.begin(Status.TRIMMED).putPosition(first).toArray());
    }

    public void refuseAsMoved(String text, boolean isPaused) {
        refuse(ReplicaCall.begin(isPaused ? Status.PAUSED : Status.MOVED), text);
    }

    /** Refuses a read at a commit time. The reason is a {@code ReadRefusal}. */
    public void refuseAtTime(Enum<?> reason, String text) {
        refuse(ReplicaCall.begin(Status.AT_TIME).putConstant(reason), text);
    }

    /** Reports a failure that every other replica would repeat. */
    public void refuse(Throwable thrown) {
        if (thrown instanceof IllegalArgumentException && !isQuery) {
            refuse(ReplicaCall.begin(Status.BAD_POSITION), String.valueOf(thrown.getMessage()));
        } else {
            String text = (isQuery ? "the state machine refuses the query: " : "the read has failed: ") + thrown;
            refuse(ReplicaCall.begin(Status.REFUSED), text);
        }
    }

    private void refuse(FieldBuffer out, String text) {
        reply.answer(out.putText(text).toArray());
    }
}

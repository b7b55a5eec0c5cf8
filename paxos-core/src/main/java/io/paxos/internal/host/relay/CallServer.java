// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.host.relay.RelayTarget.Reply;
import io.paxos.internal.host.relay.ReplicaCall.Kind;
import io.paxos.internal.host.relay.ReplicaCall.QueryAnswer;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.work.ReplicaReader.Page;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.Position;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Supplier;

/** Decodes a {@link ReplicaCall}, and begins it at a replica. A malformed request has no effect. */
public final class CallServer {

    private static final long WAIT_MILLIS_MAX = 60_000;
    private static final long TIMEOUT_MILLIS_MAX = Duration.ofDays(1).toMillis();
    private static final long HANGING_MILLIS = 1_000;

    /** The replica. Each method that begins a call returns the action that cancels it. */
    public interface Port {

        /** Returns for how long the state machine has made no progress with its work. */
        long applyStalledMillis();

        /**
         * Returns the action that begins the query.
         *
         * @throws IllegalArgumentException if the parts of the level contradict each other
         */
        Supplier<Runnable> prepareQuery(
                CallLevel level, byte[] query, Duration timeout, CallResponse<QueryAnswer> response);

        Runnable read(Position from, Duration wait, CallResponse<Page> response);

        Runnable first(CallResponse<Position> response);

        Runnable end(CallResponse<Position> response);

        Runnable hold(HoldName name, Position from, CallResponse<Object> response);

        Runnable release(HoldName name, CallResponse<Object> response);

        /**
         * Reads the request of a watch, a listing or a backup, and returns the action that begins it.
         *
         * @throws IllegalArgumentException if the replica does not serve the request
         */
        Supplier<Runnable> prepareOther(Kind kind, FieldBuffer in, Duration timeout, Reply reply);
    }

    private CallServer() {}

    /** Implements {@link RelayTarget#call}. */
    public static Runnable serve(Port replica, byte[] request, long timeoutMillis, Reply reply) {
        try {
            Duration timeout = Duration.ofMillis(Math.max(1, Math.min(timeoutMillis, TIMEOUT_MILLIS_MAX)));
            return FieldBuffer.read(ByteBuffer.wrap(request), in -> decode(replica, in, timeout, reply))
                    .get();
        } catch (MalformedFrameException malformed) {
            reply.unavailable("it cannot read the request: " + malformed.getMessage());
            return () -> {};
        }
    }

    /** Reads the whole request, and returns the action that begins it. */
    private static Supplier<Runnable> decode(Port replica, FieldBuffer in, Duration timeout, Reply reply) {
        Kind kind = in.getConstant(Kind.values());
        return switch (kind) {
            case QUERY ->
                replica.prepareQuery(
                        CallLevel.read(in),
                        in.getBytes(),
                        timeout,
                        new CallResponse<>(reply, QueryAnswer::write, true));
            case READ -> {
                Position from = in.getPosition();
                Duration wait = Duration.ofMillis(getWaitMillis(in));
                yield () -> read(replica, from, wait, reply);
            }
            case FIRST -> () -> replica.first(withPosition(reply));
            case END -> () -> replica.end(withPosition(reply));
            case HOLD -> {
                HoldName name = new HoldName(in.getText());
                Position from = in.getPosition();
                yield () -> replica.hold(name, from, CallResponse.withoutValue(reply));
            }
            case RELEASE -> {
                HoldName name = new HoldName(in.getText());
                yield () -> replica.release(name, CallResponse.withoutValue(reply));
            }
            case AWAIT_CHANGE, EXCHANGE, PREPARE_BACKUP, SLOT_AT, BACKUP_CHUNK, KEEP_FOR_BACKUP, CONFIRM_RELEASE ->
                replica.prepareOther(kind, in, timeout, reply);
        };
    }

    private static CallResponse<Position> withPosition(Reply reply) {
        return new CallResponse<>(reply, (position, out) -> out.putPosition(position), false);
    }

    /** A hanging replica would answer with empty pages, and its reader would never try another one. */
    private static Runnable read(Port replica, Position from, Duration wait, Reply reply) {
        if (replica.applyStalledMillis() >= HANGING_MILLIS) {
            reply.unavailable("its state machine hangs");
            return () -> {};
        }
        return replica.read(from, wait, new CallResponse<>(reply, ReplicaCall::putPage, false));
    }

    public static long getWaitMillis(FieldBuffer in) {
        return AllowedRange.require("wait", in.getLong(), 0, WAIT_MILLIS_MAX);
    }
}

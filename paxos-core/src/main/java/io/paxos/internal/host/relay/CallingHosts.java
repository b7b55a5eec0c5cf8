// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Value;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** The serving ends of the streams from other hosts. Each host has at most one, so a new stream ends its old one. */
final class CallingHosts {

    /** Beyond this backlog of a stream, large answers to calls are dropped. Their callers try again. */
    private static final long CALL_BACKLOG_BYTES_MAX = 16 << 20;

    private static final int SMALL_ANSWER_BYTES_MAX = 2 << 10;

    /** Beyond this backlog of all streams together, the one with the largest backlog ends. */
    private static final long BACKLOG_BYTES_MAX = 256 << 20;

    private static final Value NO_BYTES = Value.of(new byte[0]);

    private final class CallingHost {
        private final NodeId host;
        private final long callerEnd;
        private final long serverEnd = parts.random().nextLong(1, Long.MAX_VALUE);
        private final RelayStream stream = new RelayStream(parts.settings());
        private final RelayServer server = new RelayServer(parts, this::answer);

        CallingHost(NodeId host, long callerEnd) {
            this.host = host;
            this.callerEnd = callerEnd;
        }

        private void answer(RelayMessage answer) {
            if (answer instanceof RelayMessage.Answer ofCall
                    && ofCall.answer().length > SMALL_ANSWER_BYTES_MAX
                    && stream.backlogBytes() > CALL_BACKLOG_BYTES_MAX) {
                stream.add(new RelayMessage.Ended(answer.id(), "too many of its answers are in flight"));
            } else if (!stream.add(answer)) {
                stream.add(new RelayMessage.Ended(
                        answer.id(), "its answer exceeds " + RelayStream.MESSAGE_BYTES_MAX + " bytes"));
                server.receive(new RelayMessage.Leave(answer.id()));
            }
        }

        void send(long offset, long acknowledged, Value chunk) {
            parts.ports().send(host, new Message.Relayed(true, callerEnd, serverEnd, offset, acknowledged, chunk));
        }
    }

    private final RelayParts parts;
    private final TreeMap<NodeId, CallingHost> hosts = new TreeMap<>();

    CallingHosts(RelayParts parts) {
        this.parts = parts;
    }

    void onFrame(NodeId from, Message.Relayed frame, long nowMillis) {
        CallingHost calling = hosts.get(from);
        if (frame.serverEnd() == 0) {
            open(from, frame.callerEnd()).send(0, 0, NO_BYTES);
        } else if (calling == null
                || calling.callerEnd != frame.callerEnd()
                || calling.serverEnd != frame.serverEnd()) {
            reset(from, frame.callerEnd());
        } else {
            try {
                calling.stream.receive(frame, nowMillis).forEach(calling.server::receive);
            } catch (MalformedFrameException malformed) {
                end(calling);
            }
        }
    }

    private CallingHost open(NodeId host, long callerEnd) {
        CallingHost earlier = hosts.get(host);
        if (earlier != null && earlier.callerEnd == callerEnd) {
            return earlier;
        }
        if (earlier != null) {
            end(earlier);
        }
        CallingHost opened = new CallingHost(host, callerEnd);
        hosts.put(host, opened);
        return opened;
    }

    private void end(CallingHost calling) {
        hosts.remove(calling.host);
        calling.server.close();
        reset(calling.host, calling.callerEnd);
    }

    private void reset(NodeId host, long callerEnd) {
        parts.ports().send(host, new Message.Relayed(true, callerEnd, 0, 0, 0, NO_BYTES));
    }

    /** Sends what is due, and returns when to call this method again. */
    long flush(long nowMillis) {
        long dueMillis = Long.MAX_VALUE;
        for (CallingHost calling : hosts.values()) {
            dueMillis = Math.min(dueMillis, calling.stream.flush(nowMillis, calling::send));
        }
        if (backlogBytes() > BACKLOG_BYTES_MAX) {
            endSlowest();
        }
        return dueMillis;
    }

    /** Returns the size of the answers that other hosts have not acknowledged. */
    long backlogBytes() {
        long bytes = 0;
        for (CallingHost calling : hosts.values()) {
            bytes += calling.stream.backlogBytes();
        }
        return bytes;
    }

    /** Ends the stream with the largest backlog. Its caller opens a new one, and asks for the missing results. */
    void endSlowest() {
        hosts.values().stream()
                .max(Comparator.comparingLong(calling -> calling.stream.backlogBytes()))
                .ifPresent(this::end);
    }

    /** Ends the streams whose callers no longer acknowledge. */
    void check(long nowMillis) {
        List.copyOf(hosts.values()).stream()
                .filter(calling -> calling.stream.isStalled(nowMillis))
                .forEach(this::end);
    }

    void close() {
        List.copyOf(hosts.values()).forEach(this::end);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Value;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The calling ends of this host's streams, one for each host that it uses. Messages to this host itself need no stream.
 * <pre>
 *   none ── a message ──▶ OPENING ── the server names its end ──▶ OPEN
 *   any ── reset, stalled, malformed or unreachable ──▶ none, and all its links and attempts end
 * </pre>
 *
 * <p>The server draws a new number for its end at each opening. So delayed frames can never replay an earlier stream.
 */
final class CalledHosts {

    /** A link or an attempt. */
    interface Listener {
        /** Receives an answer. After {@link RelayMessage.Ended}, no other one follows. */
        void onAnswer(RelayMessage answer, long nowMillis);
    }

    private final class CalledHost {
        private final NodeId host;
        private final long callerEnd = random.nextLong(1, Long.MAX_VALUE);
        private final RelayStream stream = new RelayStream(settings);
        private final TreeMap<Long, Listener> listeners = new TreeMap<>();
        private final long createdMillis;
        private long serverEnd;
        private long openDueMillis = Long.MIN_VALUE;

        CalledHost(NodeId host, long nowMillis) {
            this.host = host;
            this.createdMillis = nowMillis;
        }

        void send(long offset, long acknowledged, Value chunk) {
            ports.send(host, new Message.Relayed(false, callerEnd, serverEnd, offset, acknowledged, chunk));
        }
    }

    private final NodeId self;
    private final RelaySettings settings;
    private final RelayPorts ports;
    private final RandomGenerator random;
    private final Consumer<RelayMessage> toSelf;
    private final TreeMap<NodeId, CalledHost> hosts = new TreeMap<>();
    private long lastId;

    /** @param toSelf queues a message for this host's own server */
    CalledHosts(
            NodeId self,
            RelaySettings settings,
            RelayPorts ports,
            RandomGenerator random,
            Consumer<RelayMessage> toSelf) {
        this.self = self;
        this.settings = settings;
        this.ports = ports;
        this.random = random;
        this.toSelf = toSelf;
    }

    /** Returns the number of a new link or attempt. It lasts until {@link #leave}, or until its last answer. */
    long register(NodeId host, Listener listener, long nowMillis) {
        hosts.computeIfAbsent(host, absent -> new CalledHost(host, nowMillis))
                .listeners
                .put(++lastId, listener);
        return lastId;
    }

    /** Sends a message of a registered link or attempt. Returns false if it is too large. */
    boolean send(NodeId host, RelayMessage message) {
        if (host.equals(self)) {
            toSelf.accept(message);
            return true;
        }
        return Objects.requireNonNull(hosts.get(host)).stream.add(message);
    }

    /** Ends a link or an attempt, unless it has ended already. */
    void leave(NodeId host, long id) {
        CalledHost called = hosts.get(host);
        if (called != null && called.listeners.remove(id) != null) {
            send(host, new RelayMessage.Leave(id));
        }
    }

    void onFrame(NodeId from, Message.Relayed frame, long nowMillis) {
        CalledHost called = hosts.get(from);
        if (called == null || frame.callerEnd() != called.callerEnd) {
            return;
        }
        if (frame.serverEnd() == 0) {
            end(called, "it has lost its connection to this host", nowMillis);
            return;
        }
        called.serverEnd = called.serverEnd == 0 ? frame.serverEnd() : called.serverEnd;
        if (frame.serverEnd() == called.serverEnd) {
            try {
                called.stream.receive(frame, nowMillis).forEach(answer -> onAnswer(from, answer, nowMillis));
            } catch (MalformedFrameException malformed) {
                end(called, "its answer is malformed: " + malformed.getMessage(), nowMillis);
            }
        }
    }

    void onAnswer(NodeId from, RelayMessage answer, long nowMillis) {
        CalledHost called = hosts.get(from);
        if (called == null) {
            return;
        }
        boolean isLast = answer instanceof RelayMessage.Ended || answer instanceof RelayMessage.Answer;
        Listener listener = isLast ? called.listeners.remove(answer.id()) : called.listeners.get(answer.id());
        if (listener != null) {
            listener.onAnswer(answer, nowMillis);
        }
    }

    /** Ends the streams that no longer work. */
    void check(long nowMillis) {
        for (CalledHost called : List.copyOf(hosts.values())) {
            boolean isUnopened = called.serverEnd == 0 && nowMillis - called.createdMillis >= settings.stallMillis();
            if (called.host.equals(self)) {
                continue;
            }
            if (!ports.isReachable(called.host)) {
                end(called, "it is unreachable", nowMillis);
            } else if (isUnopened || called.stream.isStalled(nowMillis)) {
                end(called, "it does not answer", nowMillis);
            }
        }
    }

    private void end(CalledHost called, String reason, long nowMillis) {
        hosts.remove(called.host);
        called.listeners.forEach((id, listener) -> listener.onAnswer(new RelayMessage.Ended(id, reason), nowMillis));
    }

    /** Sends what is due, and returns when to call this method again. */
    long flush(long nowMillis) {
        long dueMillis = Long.MAX_VALUE;
        for (CalledHost called : hosts.values()) {
            if (called.serverEnd != 0) {
                dueMillis = Math.min(dueMillis, called.stream.flush(nowMillis, called::send));
            } else if (!called.host.equals(self)) {
                if (nowMillis >= called.openDueMillis) {
                    called.openDueMillis = nowMillis + settings.retransmitMillis();
                    called.send(0, 0, Value.of(new byte[0]));
                }
                dueMillis = Math.min(dueMillis, called.openDueMillis);
            }
        }
        return dueMillis;
    }
}

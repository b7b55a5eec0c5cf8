// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Message;
import io.paxos.internal.protocol.Backlog;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Finds the links that have a {@link Backlog}. Only the receiving end sees that data is still moving, so it notifies
 * the sender with {@link Message.Receiving}. Both ends then report the backlog to their timers. Each end
 * measures congestion for itself.
 *
 * <p>Used only by the driver's thread.
 */
final class BacklogMonitor {
    /** The first and the latest report of an uninterrupted backlog. */
    private record Period(long firstMillis, long lastMillis) {}

    private final PauseAwareClock clock;
    private final FrameSender outbox;
    private final DriverPorts ports;
    private final Timing timing;
    private final Consumer<NodeId> listener;
    private final Consumer<Event.LinkCongested> congestionListener;
    private final Map<NodeId, Period> periods = new TreeMap<>();
    private long pollAtMillis;

    /** @param listener receives the peer of each report of a backlog */
    BacklogMonitor(
            PauseAwareClock clock,
            FrameSender outbox,
            DriverPorts ports,
            Timing timing,
            Consumer<NodeId> listener,
            Consumer<Event.LinkCongested> congestionListener) {
        this.clock = clock;
        this.outbox = outbox;
        this.ports = ports;
        this.timing = timing;
        this.listener = listener;
        this.congestionListener = congestionListener;
    }

    /** Asks the transport twice per heartbeat interval, or twice per election timeout on a crowded host. */
    void pollIfDue(TickPort ticks) {
        if (ticks.expectsNoMessage()) {
            periods.clear();
            if (ticks.isCanvassing()) { // a host may skip all ticks until the canvass ends
                reportCongestion();
            }
            return;
        }
        long nowMillis = clock.iterationMillis();
        if (nowMillis < pollAtMillis) {
            return;
        }
        pollAtMillis = nowMillis
                + Math.max(1, (ticks.isCrowded() ? timing.electionTimeoutMinMillis() : timing.heartbeatMillis()) / 2);
        if (!periods.isEmpty()) {
            periods.values().removeIf(period -> nowMillis - period.lastMillis >= timing.electionTimeoutMinMillis());
        }
        Set<NodeId> senders = ports.backloggedPeers();
        if (!senders.isEmpty()) {
            for (NodeId sender : new TreeSet<>(senders)) {
                outbox.send(sender, new Message.Receiving());
                report(sender);
            }
        }
        reportCongestion();
    }

    private void reportCongestion() {
        Map<NodeId, Duration> delays = ports.congestedPeers();
        if (!delays.isEmpty()) {
            new TreeMap<>(delays)
                    .forEach((peer, delay) ->
                            congestionListener.accept(new Event.LinkCongested(peer, Backlog.boundedMillis(delay))));
        }
    }

    /** Records a backlog on the link to or from the peer. */
    void report(NodeId peer) {
        long nowMillis = clock.iterationMillis();
        Period known = periods.get(peer);
        periods.put(peer, new Period(known == null ? nowMillis : known.firstMillis, nowMillis));
        listener.accept(peer);
    }

    /** Returns the peers whose link has had a backlog for an election timeout. */
    List<NodeId> slowPeers() {
        if (periods.isEmpty()) {
            return List.of();
        }
        return periods.entrySet().stream()
                .filter(each ->
                        each.getValue().lastMillis - each.getValue().firstMillis >= timing.electionTimeoutMinMillis())
                .map(Map.Entry::getKey)
                .toList();
    }
}

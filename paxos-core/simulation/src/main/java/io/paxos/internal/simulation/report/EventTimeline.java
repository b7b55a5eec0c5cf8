// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Pairs start and end events into intervals, such as the sending and the delivery of a message. It covers one
 * {@link Recording.Window}, the part of a run that a report draws. An interval without an end event lasts until the end
 * of the window.
 */
final class EventTimeline {

    /** Frequent bookkeeping events that the diagram omits. */
    private static final Set<TraceEvent.Kind> NOT_DRAWN =
            EnumSet.of(TraceEvent.Kind.MEASURED, TraceEvent.Kind.SESSION_COMMANDED, TraceEvent.Kind.SESSION_ANSWERED);

    /** The interval in which a process ran. */
    record ProcessSpan(NodeId node, long fromMicros, long untilMicros) {}

    /** The interval in which a node led or followed at one ballot. */
    record LeadershipSpan(NodeId node, Ballot ballot, boolean leadsHere, long fromMicros, long untilMicros) {}

    /** The interval of a partition. */
    record PartitionSpan(TraceEvent.PartitionBegan began, long untilMicros) {}

    /**
     * One copy of a message.
     *
     * @param sent null if the recording no longer has the event
     * @param end its delivery or loss; null if it is still in flight
     * @param isCopy whether another copy was delivered or lost earlier
     */
    record Flight(
            TraceEvent.@Nullable MessageSent sent, @Nullable TraceEvent end, boolean isCopy) {}

    /**
     * A client's operation.
     *
     * @param answered null if the operation has no answer yet
     * @param execution the first time that a node applied the operation; null if the window has no such event
     */
    record Request(
            TraceEvent.ClientInvoked invoked,
            TraceEvent.@Nullable ClientAnswered answered,
            TraceEvent.@Nullable Executed execution) {}

    private final TreeSet<NodeId> nodes = new TreeSet<>();

    /** The times of the window's events. */
    final TreeSet<Long> times = new TreeSet<>();

    final List<ProcessSpan> processes = new ArrayList<>();
    final List<LeadershipSpan> leaderships = new ArrayList<>();
    final List<PartitionSpan> partitions = new ArrayList<>();
    final List<Flight> flights = new ArrayList<>();
    final List<Request> requests = new ArrayList<>();

    /** The events that {@link EventMarks} draws as single symbols. */
    final List<TraceEvent> points = new ArrayList<>();

    /** The ballots of all leaders, ascending. */
    final TreeSet<Ballot> ballots = new TreeSet<>();

    private final Map<NodeId, Long> upSince = new TreeMap<>();
    private final Map<NodeId, TraceEvent.LeaderChanged> leaders = new TreeMap<>();
    private final Map<Long, TraceEvent.PartitionBegan> openPartitions = new TreeMap<>();
    private final Map<Long, TraceEvent.MessageSent> sentMessages = new LinkedHashMap<>();
    private final Set<Long> endedMessages = new TreeSet<>();
    private final Map<Long, TraceEvent.ClientInvoked> openOperations = new TreeMap<>();
    private final Map<Long, TraceEvent.Executed> firstExecutions = new TreeMap<>();
    final long firstMicros;
    final long lastMicros;

    EventTimeline(Recording.Window window) {
        List<TraceEvent> events = window.events();
        firstMicros = events.isEmpty() ? 0 : events.get(0).atMicros();
        lastMicros = events.isEmpty() ? 0 : events.get(events.size() - 1).atMicros();
        for (TraceEvent event : window.before()) {
            addEvent(event, false);
        }
        for (TraceEvent event : events) {
            addEvent(event, true);
            times.add(event.atMicros());
        }
        closeOpenIntervals();
    }

    static boolean isDrawn(TraceEvent.Kind kind) {
        return !NOT_DRAWN.contains(kind);
    }

    private void addEvent(TraceEvent event, boolean isInWindow) {
        switch (event) {
            case TraceEvent.MessageSent _, TraceEvent.MessageDelivered _, TraceEvent.MessageDropped _ ->
                addMessageEvent(event);
            case TraceEvent.ClientInvoked _, TraceEvent.ClientAnswered _, TraceEvent.Executed _ ->
                addOperationEvent(event);
            case TraceEvent.PartitionBegan began -> {
                openPartitions.put(began.id(), began);
                began.cut().forEach(link -> addNodes(link.from(), link.to()));
            }
            case TraceEvent.PartitionEnded ended -> {
                TraceEvent.PartitionBegan began = openPartitions.remove(ended.id());
                if (began != null) {
                    partitions.add(new PartitionSpan(began, ended.atMicros()));
                }
            }
            case TraceEvent.LeaderChanged changed -> {
                addNodes(changed.node());
                endLeadership(changed.node(), changed.atMicros());
                leaders.put(changed.node(), changed);
            }
            default -> {
                addProcessEvent(event);
                if (isInWindow || (event instanceof TraceEvent.Paused paused && paused.untilMicros() > firstMicros)) {
                    points.add(event);
                }
            }
        }
    }

    private void addMessageEvent(TraceEvent event) {
        if (event instanceof TraceEvent.MessageSent departure) {
            addNodes(departure.from(), departure.to());
            sentMessages.put(departure.id(), departure);
        } else if (event instanceof TraceEvent.MessageDelivered arrival) {
            addNodes(arrival.from(), arrival.to());
            flights.add(new Flight(sentMessages.get(arrival.id()), arrival, !endedMessages.add(arrival.id())));
        } else if (event instanceof TraceEvent.MessageDropped loss) {
            addNodes(loss.from(), loss.to());
            flights.add(new Flight(sentMessages.get(loss.id()), loss, !endedMessages.add(loss.id())));
        }
    }

    private void addOperationEvent(TraceEvent event) {
        if (event instanceof TraceEvent.ClientInvoked invoked) {
            addNodes(invoked.node());
            openOperations.put(invoked.operation(), invoked);
        } else if (event instanceof TraceEvent.Executed executed) {
            addNodes(executed.node());
            firstExecutions.putIfAbsent(executed.operation(), executed);
        } else if (event instanceof TraceEvent.ClientAnswered answered) {
            TraceEvent.ClientInvoked invoked = openOperations.remove(answered.operation());
            if (invoked != null) {
                requests.add(new Request(invoked, answered, firstExecutions.get(answered.operation())));
            }
        }
    }

    private void addProcessEvent(TraceEvent event) {
        if (event instanceof TraceEvent.RunBegan began) {
            began.membership().voters().forEach(voter -> addNodes(voter.node()));
            began.membership().learners().forEach(this::addNodes);
        } else if (event instanceof TraceEvent.Started started) {
            addNodes(started.member().node());
            upSince.putIfAbsent(started.member().node(), started.atMicros());
        } else if (event instanceof TraceEvent.Crashed crashed) {
            endProcess(crashed.node(), crashed);
        } else if (event instanceof TraceEvent.Stopped stopped) {
            endProcess(stopped.node(), stopped);
        } else if (event instanceof TraceEvent.LostForGood lost) {
            endProcess(lost.node(), lost);
        }
    }

    private void addNodes(NodeId... ids) {
        nodes.addAll(List.of(ids));
    }

    private void endProcess(NodeId node, TraceEvent end) {
        addNodes(node);
        Long since = upSince.remove(node);
        if (since != null) {
            processes.add(new ProcessSpan(node, since, end.atMicros()));
        }
        endLeadership(node, end.atMicros());
    }

    private void endLeadership(NodeId node, long atMicros) {
        TraceEvent.LeaderChanged leadership = leaders.remove(node);
        if (leadership != null && !leadership.leader().isNone()) {
            ballots.add(leadership.leader());
            leaderships.add(new LeadershipSpan(
                    node, leadership.leader(), leadership.leadsHere(), leadership.atMicros(), atMicros));
        }
    }

    private void closeOpenIntervals() {
        for (NodeId node : nodes) {
            endLeadership(node, lastMicros);
        }
        upSince.forEach((node, since) -> processes.add(new ProcessSpan(node, since, lastMicros)));
        openPartitions.values().forEach(began -> partitions.add(new PartitionSpan(began, lastMicros)));
        sentMessages.forEach((id, departure) -> {
            if (!endedMessages.contains(id)) {
                flights.add(new Flight(departure, null, false));
            }
        });
        openOperations.forEach(
                (operation, invoked) -> requests.add(new Request(invoked, null, firstExecutions.get(operation))));
        requests.sort(
                (a, b) -> Long.compare(a.invoked().operation(), b.invoked().operation()));
    }

    /** Returns the nodes that appear in any event, ascending. */
    List<NodeId> nodes() {
        return new ArrayList<>(nodes);
    }
}

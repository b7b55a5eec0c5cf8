// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Records a run for a {@link RunReport}. It keeps the first and the last events of the run. Of the other events, it
 * keeps those that still affect the last ones, such as the start of a partition. The class implements {@link Property}
 * only to receive all events, and never reports a violation. Not thread-safe.
 * <pre>{@code
 * Recording recording = new Recording(5_000);
 * SimulationResult result = simulation.alsoJudging(() -> List.of(recording)).run(seed);
 * }</pre>
 */
public final class Recording implements Property {

    /** The default number of events to draw. A browser renders this many without delay. */
    public static final int EVENTS_MAX_DEFAULT = 5_000;

    /** The maximum number of earlier messages that are remembered as in flight. */
    private static final int IN_FLIGHT_MAX = 4_096;

    private final int eventsMax;
    private final List<TraceEvent> firstEvents = new ArrayList<>();
    private final ArrayDeque<TraceEvent> lastEvents = new ArrayDeque<>();
    private final CarriedOverEvents carriedOver = new CarriedOverEvents();
    private final FigureCounters figures = new FigureCounters();
    private long drawableEventCount;

    /**
     * Creates a recording for one run.
     *
     * @param eventsMax the number of events to keep at each end, 1 to 1,000,000
     * @throws IllegalArgumentException if it is out of range
     */
    public Recording(int eventsMax) {
        AllowedRange.require("eventsMax", eventsMax, 1, 1_000_000);
        this.eventsMax = eventsMax;
    }

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.allOf(TraceEvent.Kind.class);
    }

    @SuppressWarnings("NullAway") // null means no violation
    @Override
    public String observe(TraceEvent event) {
        figures.observe(event);
        if (!EventTimeline.isDrawn(event.kind())) {
            return null;
        }
        drawableEventCount++;
        if (firstEvents.size() < eventsMax) {
            firstEvents.add(event);
        }
        lastEvents.add(event);
        if (lastEvents.size() > eventsMax) {
            carriedOver.absorb(lastEvents.remove());
        }
        return null;
    }

    /** Returns the performance figures of the whole run. */
    public Figures figures() {
        return figures.overall();
    }

    FigureCounters counters() {
        return figures;
    }

    Window beginning() {
        return new Window(List.of(), List.copyOf(firstEvents), 0, drawableEventCount - firstEvents.size());
    }

    Window ending() {
        return new Window(carriedOver.events(), List.copyOf(lastEvents), drawableEventCount - lastEvents.size(), 0);
    }

    /**
     * The events to draw.
     *
     * @param before earlier events that are still in effect, such as the start of a partition
     * @param events the events within the window, in order
     * @param leftOutBefore the number of omitted earlier events
     * @param leftOutAfter the number of omitted later events
     */
    record Window(List<TraceEvent> before, List<TraceEvent> events, long leftOutBefore, long leftOutAfter) {}

    /** Keeps the discarded events that are still in effect. */
    private static final class CarriedOverEvents {

        private final Map<String, TraceEvent> phaseEvents = new LinkedHashMap<>();
        private final Map<NodeId, TraceEvent> processes = new TreeMap<>();
        private final Map<NodeId, TraceEvent> leaders = new TreeMap<>();
        private final Map<NodeId, TraceEvent> pauses = new TreeMap<>();
        private final Map<Long, TraceEvent> partitions = new TreeMap<>();
        private final Map<Long, TraceEvent> operations = new TreeMap<>();
        private final Map<Long, TraceEvent> inFlight = new LinkedHashMap<>();

        void absorb(TraceEvent event) {
            switch (event) {
                case TraceEvent.RunBegan _, TraceEvent.FaultsEnded _ ->
                    phaseEvents.put(event.kind().name(), event);
                case TraceEvent.Started started ->
                    absorbProcessEvent(started.member().node(), started);
                case TraceEvent.Crashed crashed -> absorbProcessEvent(crashed.node(), crashed);
                case TraceEvent.Stopped stopped -> absorbProcessEvent(stopped.node(), stopped);
                case TraceEvent.LostForGood lost -> absorbProcessEvent(lost.node(), lost);
                case TraceEvent.Paused paused -> pauses.put(paused.node(), paused);
                case TraceEvent.LeaderChanged changed -> leaders.put(changed.node(), changed);
                case TraceEvent.PartitionBegan began -> partitions.put(began.id(), began);
                case TraceEvent.PartitionEnded ended -> partitions.remove(ended.id());
                case TraceEvent.ClientInvoked invoked -> operations.put(invoked.operation(), invoked);
                case TraceEvent.ClientAnswered answered -> operations.remove(answered.operation());
                default -> absorbMessage(event);
            }
        }

        private void absorbProcessEvent(NodeId node, TraceEvent event) {
            processes.put(node, event);
            leaders.remove(node);
            pauses.remove(node);
        }

        private void absorbMessage(TraceEvent event) {
            if (event instanceof TraceEvent.MessageSent sent) {
                inFlight.put(sent.id(), sent);
                if (inFlight.size() > IN_FLIGHT_MAX) {
                    inFlight.remove(inFlight.keySet().iterator().next());
                }
            } else if (event instanceof TraceEvent.MessageDelivered delivered) {
                inFlight.remove(delivered.id());
            } else if (event instanceof TraceEvent.MessageDropped dropped) {
                inFlight.remove(dropped.id());
            }
        }

        List<TraceEvent> events() {
            return Stream.of(phaseEvents, processes, leaders, pauses, partitions, operations, inFlight)
                    .flatMap(events -> events.values().stream())
                    .toList();
        }
    }
}

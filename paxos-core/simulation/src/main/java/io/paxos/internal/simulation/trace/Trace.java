// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.trace;

import io.paxos.internal.base.AllowedRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts and hashes all events of a simulated run, and keeps the first ones. Not thread-safe. */
@SuppressWarnings("EnumOrdinal") // indexes a private array
public final class Trace {

    private final int eventsMax;
    private final List<TraceEvent> events = new ArrayList<>();
    private final long[] counts = new long[TraceEvent.Kind.values().length];
    private final Fingerprint fingerprint = new Fingerprint();
    private long total;

    /** Creates a trace that keeps at most {@code eventsMax} events, which may be 0. */
    public Trace(int eventsMax) {
        AllowedRange.require("eventsMax", eventsMax, 0, Integer.MAX_VALUE);
        this.eventsMax = eventsMax;
    }

    /** Records an event. */
    public void record(TraceEvent event) {
        total++;
        counts[event.kind().ordinal()]++;
        fingerprint.add(event);
        if (events.size() < eventsMax) {
            events.add(event);
        }
    }

    /** Adds data that is not an event, such as the checksum of a disk, to the {@link #fingerprint()}. */
    public void seal(long number) {
        fingerprint.add(number);
    }

    /** Returns an unmodifiable view of the kept events, in order. */
    public List<TraceEvent> events() {
        return Collections.unmodifiableList(events);
    }

    /** Returns the number of events that were not kept. */
    public long eventsLeftOut() {
        return total - events.size();
    }

    /** Returns the number of events of each kind. */
    public Map<TraceEvent.Kind, Long> counts() {
        Map<TraceEvent.Kind, Long> byKind = new EnumMap<>(TraceEvent.Kind.class);
        for (TraceEvent.Kind kind : TraceEvent.Kind.values()) {
            byKind.put(kind, counts[kind.ordinal()]);
        }
        return byKind;
    }

    /** Returns the number of events of one kind. */
    public long count(TraceEvent.Kind kind) {
        return counts[kind.ordinal()];
    }

    /** Returns a hash of all events. Two runs of one seed have the same hash in any JVM. */
    public long fingerprint() {
        return fingerprint.value();
    }

    /** Returns the kept events, one per line. */
    public String toText() {
        StringBuilder text = new StringBuilder();
        for (TraceEvent event : events) {
            text.append(event).append('\n');
        }
        if (eventsLeftOut() > 0) {
            text.append("… and ").append(eventsLeftOut()).append(" more events\n");
        }
        return text.toString();
    }
}

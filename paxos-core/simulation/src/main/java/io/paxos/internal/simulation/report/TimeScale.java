// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Maps virtual time to vertical position. The scale is monotonic but not linear: it compresses idle periods and
 * stretches busy ones.
 */
final class TimeScale {

    private static final double STEP_MIN = 2.6;
    private static final double STEP_MAX = 30;
    private static final double STEP_FOR_ONE_MILLISECOND = 8;

    private final NavigableMap<Long, Double> yByMicros = new TreeMap<>();
    final double bottom;

    /**
     * @param times the times of all events to draw, in microseconds
     * @param labeledTimes those times after which a label needs space
     */
    TimeScale(SortedSet<Long> times, Set<Long> labeledTimes, double top) {
        double y = top;
        Long previous = null;
        for (Long time : times) {
            if (previous != null) {
                double millis = (time - previous) / 1_000.0;
                double stepMin = labeledTimes.contains(previous) ? LabelLayout.LINE_HEIGHT : STEP_MIN;
                y += Math.max(stepMin, Math.min(STEP_MAX, STEP_FOR_ONE_MILLISECOND * Math.sqrt(millis)));
            }
            yByMicros.put(time, y);
            previous = time;
        }
        this.bottom = y;
    }

    /** Returns the position of a time, clamped to the drawn range. */
    double y(long micros) {
        var earlier = yByMicros.floorEntry(micros);
        var later = yByMicros.ceilingEntry(micros);
        if (earlier == null) {
            return later == null ? bottom : later.getValue();
        }
        if (later == null || later.getKey().equals(earlier.getKey())) {
            return earlier.getValue();
        }
        double fraction = (double) (micros - earlier.getKey()) / (later.getKey() - earlier.getKey());
        return earlier.getValue() + fraction * (later.getValue() - earlier.getValue());
    }

    /** Returns event times for the axis labels, at least {@code distance} pixels apart. */
    List<Long> ticks(double distance) {
        List<Long> ticks = new ArrayList<>();
        double next = Double.NEGATIVE_INFINITY;
        for (var entry : yByMicros.entrySet()) {
            if (entry.getValue() >= next) {
                ticks.add(entry.getKey());
                next = entry.getValue() + distance;
            }
        }
        return ticks;
    }
}

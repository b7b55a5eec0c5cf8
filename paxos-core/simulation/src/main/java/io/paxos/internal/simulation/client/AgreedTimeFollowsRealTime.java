// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.model.Batch;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that nothing expires early. Between two executed commands, agreed time advances at most by the time since the
 * first one was submitted. That time is read from a clock with the highest drift and all jumps of the run.
 */
public final class AgreedTimeFollowsRealTime implements Property {
    /** Nodes read their clocks in whole milliseconds. */
    private static final long ROUNDING_MILLIS = 2;

    private record Execution(long operation, long submittedMillis, long agreedMillis) {}

    private final long driftPartsPerMillion;

    /** The agreed time of each slot, at the index of its number. */
    private final List<Long> agreedMillis = new ArrayList<>(List.of(0L));

    /** When each operation was submitted, until its first execution. */
    private final Map<Long, Long> submittedMillis = new TreeMap<>();

    private long jumpedMillis;

    /** The executed operation whose agreed time was furthest behind. It sets the lowest limit for later ones. */
    private @Nullable Execution strictest;

    /** @param driftPartsPerMillion by how much the fastest clock is too fast */
    public AgreedTimeFollowsRealTime(long driftPartsPerMillion) {
        this.driftPartsPerMillion = driftPartsPerMillion;
    }

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(
                TraceEvent.Kind.CLIENT_INVOKED,
                TraceEvent.Kind.CLOCK_JUMPED,
                TraceEvent.Kind.APPLIED,
                TraceEvent.Kind.EXECUTED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.ClientInvoked invoked) {
            submittedMillis.put(invoked.operation(), clockMillis(event));
        } else if (event instanceof TraceEvent.ClockJumped jump) {
            jumpedMillis += jump.byMillis();
        } else if (event instanceof TraceEvent.Applied applied
                && applied.proposal().slot() == agreedMillis.size()) {
            long timestamp = Batch.agreedTimeMillisOf(applied.proposal().value());
            agreedMillis.add(Math.max(timestamp, agreedMillis.get(agreedMillis.size() - 1)));
        } else if (event instanceof TraceEvent.Executed executed) {
            Long submitted = submittedMillis.remove(executed.operation());
            long slot = executed.position().slot();
            if (submitted != null && slot < agreedMillis.size()) {
                return check(new Execution(executed.operation(), submitted, agreedMillis.get((int) slot)), event);
            }
        }
        return null;
    }

    private @Nullable String check(Execution latest, TraceEvent event) {
        Execution first = strictest;
        if (first == null || lagOf(latest) > lagOf(first)) {
            strictest = latest;
        }
        if (first == null) {
            return null;
        }
        long advancedMillis = latest.agreedMillis - first.agreedMillis;
        long elapsedMillis = clockMillis(event) - first.submittedMillis;
        return advancedMillis <= elapsedMillis + ROUNDING_MILLIS
                ? null
                : "agreed time advances by " + advancedMillis + " ms from operation " + first.operation + " to "
                        + latest.operation + ", but the first was submitted only " + elapsedMillis + " ms ago";
    }

    private static long lagOf(Execution execution) {
        return execution.submittedMillis - execution.agreedMillis;
    }

    private long clockMillis(TraceEvent event) {
        long micros = event.atMicros();
        return (micros + micros * driftPartsPerMillion / 1_000_000) / 1_000 + jumpedMillis;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.Position;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an operation has one log position on all nodes, however often it was sent. Each process applies it at
 * most once (Ongaro, dissertation, section 6.3).
 */
public final class ExactlyOnce implements Property {

    private final DenseLongMap<Position> positions = new DenseLongMap<>();
    private final AppliedOperations appliedOperations = new AppliedOperations();

    /** Creates the property for one run. */
    public ExactlyOnce() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.EXECUTED, TraceEvent.Kind.RESTORED, TraceEvent.Kind.STARTED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        String violation = event instanceof TraceEvent.Executed execution ? check(execution) : null;
        appliedOperations.observe(event);
        return violation;
    }

    private @Nullable String check(TraceEvent.Executed execution) {
        Position before = positions.putIfAbsent(execution.operation(), execution.position());
        if (before != null && !before.equals(execution.position())) {
            return execution.node() + " executes operation " + execution.operation() + " at " + execution.position()
                    + ", which took effect at " + before;
        }
        if (appliedOperations.of(execution.node()).get(Math.toIntExact(execution.operation()))) {
            return execution.node() + " executes operation " + execution.operation() + " twice, at "
                    + execution.position();
        }
        return null;
    }
}

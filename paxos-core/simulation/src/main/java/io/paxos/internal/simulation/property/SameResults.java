// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a command has the same result on every node and in every replay (Schneider 1990, section 2). If only this
 * property fails, the application's state machine is not deterministic.
 */
public final class SameResults implements Property {

    private final DenseLongMap<Integer> resultChecksums = new DenseLongMap<>();

    /** Creates the property for one run. */
    public SameResults() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.EXECUTED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.Executed executed) {
            Integer before = resultChecksums.putIfAbsent(executed.operation(), executed.resultChecksum());
            if (before != null && before != executed.resultChecksum()) {
                return executed.node() + " answers operation " + executed.operation() + " at " + executed.position()
                        + " differently from another node or an earlier replay";
            }
        }
        return null;
    }
}

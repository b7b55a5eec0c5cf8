// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An invariant of simulated runs. One instance checks one run, event by event, on one thread. */
public interface Property {

    /** Returns the name that appears in a violation; the simple class name by default. */
    default String name() {
        return getClass().getSimpleName();
    }

    /** Returns the kinds of events to receive. The simulator reads them before the run. */
    Set<TraceEvent.Kind> watches();

    /**
     * Checks the next event of a watched kind.
     *
     * @return a description of the violation with its values, or null if the property holds
     */
    @Nullable
    String observe(TraceEvent event);
}

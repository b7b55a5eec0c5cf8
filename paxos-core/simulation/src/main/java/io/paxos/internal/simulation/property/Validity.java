// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks that only operations that a client submitted take effect (Paxos Made Simple, section 2.1). */
public final class Validity implements Property {

    private final BitSet submitted = new BitSet();

    /** Creates the property for one run. */
    public Validity() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.CLIENT_INVOKED, TraceEvent.Kind.EXECUTED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.ClientInvoked invoked) {
            submitted.set(Math.toIntExact(invoked.operation()));
        } else if (event instanceof TraceEvent.Executed executed
                && !submitted.get(Math.toIntExact(executed.operation()))) {
            return executed.node() + " executes operation " + executed.operation() + " at " + executed.position()
                    + ", which no client submitted";
        }
        return null;
    }
}

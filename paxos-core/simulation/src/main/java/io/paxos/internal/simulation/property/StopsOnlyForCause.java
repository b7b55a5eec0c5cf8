// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node stops or refuses to start only because of an injected fault. A node with a damaged disk may also
 * start, if it records which log slots may have lost their contents. {@link NothingGoesBack} and
 * {@link ChosenNeverChanges} check that case.
 */
public final class StopsOnlyForCause implements Property {

    private final TreeSet<NodeId> nodesWithDiskFaults = new TreeSet<>();

    /** Creates the property for one run. */
    public StopsOnlyForCause() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.DISK_FAULT, TraceEvent.Kind.STOPPED, TraceEvent.Kind.START_REFUSED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.DiskFault fault) {
            nodesWithDiskFaults.add(fault.node());
        } else if (event instanceof TraceEvent.Stopped stopped) {
            return stopped.hasCause()
                    ? null
                    : stopped.node() + " stopped without an injected fault: " + stopped.reason();
        } else if (event instanceof TraceEvent.StartRefused refused) {
            return nodesWithDiskFaults.contains(refused.node())
                    ? null
                    : refused.node() + " refused to start without an injected fault: " + refused.reason();
        }
        return null;
    }
}

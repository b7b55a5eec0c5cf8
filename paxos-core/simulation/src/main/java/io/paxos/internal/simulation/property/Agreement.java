// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks that all nodes apply the same value in each slot, across restarts (Paxos Made Simple, section 2.1). */
public final class Agreement implements Property {

    private final DenseLongMap<Value> values = new DenseLongMap<>();

    /** Creates the property for one run. */
    public Agreement() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.APPLIED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.Applied applied) {
            Proposal proposal = applied.proposal();
            Value before = values.putIfAbsent(proposal.slot(), proposal.value());
            if (before != null && !before.equals(proposal.value())) {
                return applied.node() + " applies " + proposal.value() + " in slot " + proposal.slot() + ", where "
                        + before + " was applied before";
            }
        }
        return null;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks that all votes for one slot and ballot have the same value (Paxos Made Simple, section 2.2). */
public final class OneValuePerBallot implements Property {

    private final DenseLongMap<TreeMap<Ballot, Value>> values = new DenseLongMap<>();

    /** Creates the property for one run. */
    public OneValuePerBallot() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.FORCED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.Forced forced) {
            for (DurableRecord record : forced.records()) {
                if (record instanceof DurableRecord.Accepted accepted) {
                    Proposal vote = accepted.proposal();
                    Value before =
                            values.getOrCreate(vote.slot(), TreeMap::new).putIfAbsent(vote.ballot(), vote.value());
                    if (before != null && !before.equals(vote.value())) {
                        return "slot " + vote.slot() + " has two values at ballot " + vote.ballot() + ": " + before
                                + " and " + vote.value() + ", for which " + forced.member() + " votes";
                    }
                }
            }
        }
        return null;
    }
}

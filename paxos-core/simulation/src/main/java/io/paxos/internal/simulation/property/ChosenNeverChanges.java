// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a chosen (committed) value is never replaced. In its slot, all votes at higher ballots (Raft: terms) must
 * be for that value (Paxos Made Simple, section 2.2, P2).
 */
public final class ChosenNeverChanges implements Property {

    /** For each slot, the chosen proposal with the lowest ballot. */
    private final DenseLongMap<Proposal> chosen = new DenseLongMap<>();

    /** Creates the property for one run. */
    public ChosenNeverChanges() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.CHOSEN, TraceEvent.Kind.FORCED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.Chosen choice) {
            Proposal proposal = choice.proposal();
            Proposal earlier = chosen.putIfAbsent(proposal.slot(), proposal);
            if (earlier != null && !earlier.value().equals(proposal.value())) {
                return "slot " + proposal.slot() + " was chosen as " + earlier.value() + " at " + earlier.ballot()
                        + " and is now chosen as " + proposal.value() + " at " + proposal.ballot();
            }
            if (earlier != null && earlier.ballot().isAbove(proposal.ballot())) {
                chosen.put(proposal.slot(), proposal);
            }
        } else if (event instanceof TraceEvent.Forced forced) {
            for (DurableRecord record : forced.records()) {
                if (record instanceof DurableRecord.Accepted accepted) {
                    Proposal vote = accepted.proposal();
                    Proposal earlier = chosen.get(vote.slot());
                    if (earlier != null
                            && vote.ballot().isAbove(earlier.ballot())
                            && !vote.value().equals(earlier.value())) {
                        return forced.member() + " votes for " + vote.value() + " at " + vote.ballot() + " in slot "
                                + vote.slot() + ", where " + earlier.value() + " was chosen at " + earlier.ballot();
                    }
                }
            }
        }
        return null;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.NodeId;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node applies a value or records it as chosen only after durable votes of a phase-2 quorum (Paxos Made
 * Simple, section 2.2). {@link QuorumObserver} counts the votes.
 */
public final class ChosenOnlyByQuorum implements Property {

    private final DenseLongMap<Value> chosen = new DenseLongMap<>();

    /** Every slot up to here is chosen. */
    private long chosenUpTo;

    /** Creates the property for one run. */
    public ChosenOnlyByQuorum() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(
                TraceEvent.Kind.CHOSEN, TraceEvent.Kind.FORCED, TraceEvent.Kind.APPLIED, TraceEvent.Kind.STARTED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.Chosen choice) {
            chosen.putIfAbsent(choice.proposal().slot(), choice.proposal().value());
            while (chosen.get(chosenUpTo + 1) != null) {
                chosenUpTo++;
            }
        } else if (event instanceof TraceEvent.Started started) {
            chosenUpTo = StoredPrefixes.chosenAfter(started, chosenUpTo);
        } else if (event instanceof TraceEvent.Applied applied) {
            return check(applied.node(), "applies", applied.proposal());
        } else if (event instanceof TraceEvent.Forced forced) {
            return ObservedMemberships.firstViolation(forced, (member, record) -> check(member.node(), record));
        }
        return null;
    }

    private @Nullable String check(NodeId node, DurableRecord record) {
        if (record instanceof DurableRecord.Chosen fetched) {
            return check(node, "records as chosen", fetched.proposal());
        }
        if (record instanceof DurableRecord.KnownChosen mark && mark.slot() > chosenUpTo) {
            return node + " marks all slots up to " + mark.slot() + " as known chosen, but slot " + (chosenUpTo + 1)
                    + " is not chosen";
        }
        return null;
    }

    private @Nullable String check(NodeId node, String action, Proposal proposal) {
        Value value = chosen.get(proposal.slot());
        if (value != null && value.equals(proposal.value())) {
            return null;
        }
        return node + " " + action + " " + proposal.value() + " in slot " + proposal.slot() + ", where "
                + (value == null ? "nothing is chosen" : value + " is chosen");
    }
}

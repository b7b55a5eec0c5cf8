// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a leader announces a slot as chosen (committed) only after a quorum has durably voted for it at the
 * announced ballot (Paxos Made Simple, section 2.3).
 *
 * <p>{@link ChosenOnlyByQuorum} can miss a premature announcement. It checks only when a node applies or records the
 * value, and the missing votes may have been cast by then.
 */
public final class NoticesAreTrue implements Property {

    private final TreeMap<Long, TreeSet<Ballot>> chosenBallots = new TreeMap<>();

    /** Creates the property for one run. */
    public NoticesAreTrue() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.CHOSEN, TraceEvent.Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.Chosen choice) {
            chosenBallots
                    .computeIfAbsent(choice.proposal().slot(), slot -> new TreeSet<>())
                    .add(choice.proposal().ballot());
        } else if (event instanceof TraceEvent.MessageSent sent
                && sent.message() instanceof Message.ChosenNotice notice) {
            for (long slot = notice.slots().first(); slot <= notice.slots().last(); slot++) {
                TreeSet<Ballot> ballots = chosenBallots.get(slot);
                if (ballots == null || !ballots.contains(notice.ballot())) {
                    return sent.from() + " announces slot " + slot + " as chosen at " + notice.ballot()
                            + ", where no quorum has voted for it";
                }
            }
        } else if (event instanceof TraceEvent.MessageSent sent
                && sent.message() instanceof Message.ChosenValues values) {
            for (Proposal value : values.chosen()) {
                TreeSet<Ballot> ballots = chosenBallots.get(value.slot());
                if (ballots == null || !ballots.contains(value.ballot())) {
                    return sent.from() + " sends a value for slot " + value.slot() + " as chosen at " + value.ballot()
                            + ", where no quorum has voted for it";
                }
            }
        }
        return null;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.property;

import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.simulation.trace.TraceEvent;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all nodes answer a command and its retries with the same result and position (Ongaro, dissertation,
 * section 6.3). A node may instead report that the result is no longer stored.
 */
public final class RetriesAnsweredAlike implements Property {

    private record Asked(SessionId session, long sequence) {}

    private static final class Told {
        private @Nullable Position position;
        private @Nullable Integer result;
    }

    private final Map<Asked, Told> answers = new HashMap<>();

    /** Creates the property for one run. */
    public RetriesAnsweredAlike() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.SESSION_ANSWERED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.SessionAnswered answer) {
            Told told = answers.computeIfAbsent(new Asked(answer.session(), answer.sequence()), asked -> new Told());
            String what = answer.node() + " answers command " + answer.sequence() + " of session " + answer.session();
            Position position = answer.position();
            if (position != null && told.position != null && !position.equals(told.position)) {
                return what + " at " + position + ", and " + told.position + " was told before";
            }
            Integer result = answer.resultChecksum();
            if (result != null && told.result != null && !result.equals(told.result)) {
                return what + " with another result than was told before";
            }
            told.position = position == null ? told.position : position;
            told.result = result == null ? told.result : result;
        }
        return null;
    }
}

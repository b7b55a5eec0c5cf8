// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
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

    private record CommandKey(SessionId session, long sequence) {}

    private static final class ReportedAnswer {
        private @Nullable Position position;
        private @Nullable Integer resultChecksum;
    }

    private final Map<CommandKey, ReportedAnswer> answers = new HashMap<>();

    /** Creates the property for one run. */
    public RetriesAnsweredAlike() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.SESSION_ANSWERED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.SessionAnswered answer) {
            ReportedAnswer reported = answers.computeIfAbsent(
                    new CommandKey(answer.session(), answer.sequence()), key -> new ReportedAnswer());
            String description =
                    answer.node() + " answers command " + answer.sequence() + " of session " + answer.session();
            Position position = answer.position();
            if (position != null && reported.position != null && !position.equals(reported.position)) {
                return description + " at " + position + ", and " + reported.position + " was reported before";
            }
            Integer result = answer.resultChecksum();
            if (result != null && reported.resultChecksum != null && !result.equals(reported.resultChecksum)) {
                return description + " with a result that differs from an earlier answer";
            }
            reported.position = position == null ? reported.position : position;
            reported.resultChecksum = result == null ? reported.resultChecksum : result;
        }
        return null;
    }
}

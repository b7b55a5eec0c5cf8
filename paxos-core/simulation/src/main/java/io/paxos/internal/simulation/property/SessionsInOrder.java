// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a session's commands take effect in order and without gaps. After a gap, a retry of the missing command
 * would look like a duplicate and be lost.
 */
public final class SessionsInOrder implements Property {

    private record SessionSequence(SessionId session, long sequence) {}

    private static final long FIRST_SEQUENCE_AFTER_OPENING = 2;

    private final DenseLongMap<SessionSequence> commandsByOperation = new DenseLongMap<>();
    private final Map<SessionId, TreeMap<Long, Position>> positionsBySession = new HashMap<>();

    /** Creates the property for one run. */
    public SessionsInOrder() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.SESSION_COMMANDED, TraceEvent.Kind.EXECUTED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.SessionCommanded submission) {
            commandsByOperation.put(
                    submission.operation(), new SessionSequence(submission.session(), submission.sequence()));
        } else if (event instanceof TraceEvent.Executed executed) {
            SessionSequence command = commandsByOperation.get(executed.operation());
            return command == null ? null : check(command, executed);
        }
        return null;
    }

    private @Nullable String check(SessionSequence command, TraceEvent.Executed executed) {
        TreeMap<Long, Position> positions =
                positionsBySession.computeIfAbsent(command.session(), session -> new TreeMap<>());
        Position before = positions.get(command.sequence() - 1);
        Position after = positions.get(command.sequence() + 1);
        positions.putIfAbsent(command.sequence(), executed.position());
        String description = executed.node() + " executes command " + command.sequence() + " of session "
                + command.session() + " at " + executed.position();
        if (before == null && command.sequence() > FIRST_SEQUENCE_AFTER_OPENING) {
            return description + ", and command " + (command.sequence() - 1) + " took effect nowhere";
        }
        if (before != null && before.compareTo(executed.position()) >= 0) {
            return description + ", and the one before it took effect at " + before;
        }
        return after != null && after.compareTo(executed.position()) <= 0
                ? description + ", and the one after it took effect at " + after
                : null;
    }
}

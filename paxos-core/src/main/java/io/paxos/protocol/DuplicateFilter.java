// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.model.Command;
import io.paxos.model.SessionId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Detects duplicates of commands that this leader has queued or proposed. Stores the latest <em>run</em> of consecutive
 * sequence numbers for each session.
 *
 * <p>A duplicate would use log space and then be skipped when applied. Sessions retry more often when answers are slow,
 * so duplicates would overload a slow cluster.
 *
 * <p>Skipped commands must be accepted again. Suppose 1, 2 and 3 are lost, and 4, 5 and 6 arrive. All members skip 4, 5
 * and 6, and the session resends from 1. That starts a new run, so 4 is accepted again after 3. A command is skipped
 * only if the first of its run was, and then the session resends from before the run.
 *
 * <p>The opening of a client session is always accepted and starts a new run. A client resends it as a keepalive, or to
 * reopen an expired session, whose numbering then restarts.
 */
final class DuplicateFilter {

    /** Maximum number of tracked sessions. The least recently used one is evicted, and its duplicates pass. */
    private static final int SESSIONS_MAX = 8_192;

    private record Session(SessionId id, long boot) {}

    private static final class Run {
        private long first;
        private long last;
    }

    private final Map<Session, Run> runs = new LinkedHashMap<>(16, 0.75f, true);

    private @Nullable Session lastNamed;

    boolean contains(Command command) {
        if (command.session().isNone() || isOpeningOfClient(command)) {
            return false;
        }
        Run run = runs.get(sessionOf(command));
        return run != null && run.first <= command.sequence() && command.sequence() <= run.last;
    }

    /** Reuses the last key, because consecutive calls usually concern the same session. */
    private Session sessionOf(Command command) {
        Session last = lastNamed;
        if (last == null || last.boot != command.boot() || !last.id.equals(command.session())) {
            last = new Session(command.session(), command.boot());
            lastNamed = last;
        }
        return last;
    }

    private static boolean isOpeningOfClient(Command command) {
        return command.kind() == Command.Kind.SESSION_OPEN && command.session().owner() == 0;
    }

    /** Records an accepted command. Calls must be in queue order. */
    void add(Command command) {
        if (command.session().isNone()) {
            return;
        }
        Run run = runs.computeIfAbsent(sessionOf(command), none -> new Run());
        if (command.sequence() != run.last + 1) {
            run.first = command.sequence();
        }
        run.last = command.sequence();
        if (runs.size() > SESSIONS_MAX) {
            Iterator<Run> eldest = runs.values().iterator();
            eldest.next();
            eldest.remove();
        }
    }

    void clear() {
        runs.clear();
    }
}

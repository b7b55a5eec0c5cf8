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
 * sequence numbers for each session (a node or client that submits commands). A command within that run is a duplicate.
 *
 * <p>A duplicate would use log space and then be skipped when applied. Sessions retry more often when answers are slow,
 * so duplicates would overload a slow cluster.
 *
 * <p>A command that reached the log out of order has no effect, so the filter must let its retry pass. Suppose commands
 * 1 to 3 are lost, and 4 to 6 arrive. All members skip 4 to 6 when they apply the log, and the session resends from 1.
 * Command 1 starts a new run, which replaces the run 4 to 6. So command 4 passes again.
 *
 * <p>The command that opens a client session always passes and starts a new run. A client resends it as a keepalive, or
 * to reopen an expired session, whose numbering then restarts.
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

    private @Nullable Session lastKey;

    boolean contains(Command command) {
        if (command.session().isNone() || isOpeningOfClient(command)) {
            return false;
        }
        Run run = runs.get(sessionOf(command));
        return run != null && run.first <= command.sequence() && command.sequence() <= run.last;
    }

    /** Reuses the last key, because consecutive calls usually concern the same session. */
    private Session sessionOf(Command command) {
        Session last = lastKey;
        if (last == null || last.boot != command.boot() || !last.id.equals(command.session())) {
            last = new Session(command.session(), command.boot());
            lastKey = last;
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
        Run run = runs.computeIfAbsent(sessionOf(command), session -> new Run());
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

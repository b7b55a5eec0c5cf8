// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.model.Command;
import io.paxos.model.SessionId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the {@link SessionQueue} of a command, and bounds the memory that idle sessions use. */
final class SessionQueues {

    /** Maximum number of tracked sessions. The least recently used one is evicted, and its duplicates pass. */
    static final int SESSIONS_MAX = 8_192;

    /** Number of queued commands after which all queues free their unused capacity. */
    private static final int TRIM_EVERY_COMMANDS = 1 << 20;

    private record Session(SessionId id, long boot) {}

    private final Map<Session, SessionQueue> queues = new LinkedHashMap<>(16, 0.75f, true);
    private @Nullable Session lastKey;
    private int commandsSinceTrim;

    /** Returns the queue of the command's session, or null if the session is not tracked. */
    @Nullable
    SessionQueue find(Command command) {
        return queues.get(sessionOf(command));
    }

    /** Creates an empty queue for the command's session. A replaced or evicted queue keeps its commands. */
    SessionQueue create(Command command) {
        SessionQueue queue = new SessionQueue(command);
        queues.put(sessionOf(command), queue);
        if (queues.size() > SESSIONS_MAX) {
            Iterator<SessionQueue> eldest = queues.values().iterator();
            eldest.next();
            eldest.remove();
        }
        return queue;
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

    /** Records that a queue has taken a command. */
    void onQueued() {
        if (++commandsSinceTrim == TRIM_EVERY_COMMANDS) {
            commandsSinceTrim = 0;
            queues.values().forEach(SessionQueue::trim);
        }
    }

    void forgetProposed() {
        queues.values().forEach(SessionQueue::forgetProposed);
    }

    void clear() {
        queues.clear();
    }
}

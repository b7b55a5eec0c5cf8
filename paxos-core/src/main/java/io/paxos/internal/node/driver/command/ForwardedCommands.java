// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import io.paxos.internal.model.Command;
import io.paxos.internal.protocol.Backlog;
import io.paxos.model.SessionId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Drops a client's repetition of a large command while the first copy may still be on a slow link to the leader. The
 * client cannot see that link, and its copies would fill it.
 */
final class ForwardedCommands {
    /** Smaller commands are always forwarded. */
    static final int LARGE_BYTES_MIN = 4 << 10;

    private static final int COMMANDS_MAX = 4_096;

    private record CommandId(SessionId session, long sequence) {}

    private final Backlog backlog;

    /** When each large command was last forwarded, oldest first. */
    private final Map<CommandId, Long> forwardedMillis = new LinkedHashMap<>();

    /** @param backlog of the link to the leader */
    ForwardedCommands(Backlog backlog) {
        this.backlog = backlog;
    }

    /** Returns whether the command is to be forwarded, and remembers it in that case. */
    boolean admit(Command command, long nowMillis) {
        if (command.payload().length < LARGE_BYTES_MIN) {
            return true;
        }
        CommandId id = new CommandId(command.session(), command.sequence());
        Long sentMillis = forwardedMillis.get(id);
        if (sentMillis != null && backlog.excuses(sentMillis, nowMillis)) {
            return false;
        }
        forwardedMillis.remove(id);
        forwardedMillis.put(id, nowMillis);
        if (forwardedMillis.size() > COMMANDS_MAX) {
            Iterator<CommandId> oldest = forwardedMillis.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
        return true;
    }

    /** Forgets a session's commands, because the leader has refused some of them. */
    void onRefused(SessionId session) {
        forwardedMillis.keySet().removeIf(id -> id.session.equals(session));
    }

    /** Forgets all commands, because another leader needs them again. */
    void clear() {
        forwardedMillis.clear();
    }
}

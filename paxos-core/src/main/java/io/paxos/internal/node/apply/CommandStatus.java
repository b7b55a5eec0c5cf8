// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.model.SessionId;
import io.paxos.session.SessionResult;
import io.paxos.session.SessionTable;
import org.jspecify.annotations.Nullable;

/**
 * The status of an earlier command.
 *
 * @param fate whether the command took effect
 * @param result its result if it took effect; otherwise null
 */
public record CommandStatus(
        SessionTable.Fate fate, @Nullable SessionResult result) {
    static CommandStatus lookUp(SessionTable sessions, SessionId session, long boot, long sequence) {
        SessionTable.Fate fate = sessions.fateOf(session, boot, sequence);
        if (fate != SessionTable.Fate.TOOK_EFFECT) {
            return new CommandStatus(fate, null);
        }
        for (SessionResult result : sessions.resultsOf(session, boot)) {
            if (result.sequence() == sequence) {
                return new CommandStatus(fate, result);
            }
        }
        return new CommandStatus(
                fate, new SessionResult(sequence, SessionResult.Status.RESULT_GONE, null, new byte[0]));
    }
}

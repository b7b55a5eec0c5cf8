// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.SessionId;

/**
 * Identifies a command, so that {@link PaxosNode#ask} can look up its outcome. Applications may store tokens.
 *
 * @param session the session that submitted the command
 * @param boot how often the submitting node had been started at that time; always 1 for a remote client
 * @param sequence the number of the command in its session. It starts at 2, because command 1 opens the session
 */
public record CommandToken(SessionId session, long boot, long sequence) {

    public CommandToken {
        if (session.isNone() || boot < 1 || sequence < 1) {
            throw new IllegalArgumentException("command token: session " + session + ", boot " + boot + ", sequence "
                    + sequence + " do not identify a command");
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.SessionId;

/**
 * Identifies a command, so that {@link PaxosNode#ask} can look up its outcome. Applications may store tokens.
 *
 * @param session the session that submitted the command
 * @param boot the boot number of the session's owner
 * @param sequence the number of the command in its session, from 2
 */
public record CommandToken(SessionId session, long boot, long sequence) {

    public CommandToken {
        if (session.isNone() || boot < 1 || sequence < 1) {
            throw new IllegalArgumentException("command token: session " + session + ", boot " + boot + ", sequence "
                    + sequence + " do not identify a command");
        }
    }
}

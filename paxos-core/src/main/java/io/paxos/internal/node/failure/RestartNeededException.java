// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

/** Thrown when a skip is stored, but no snapshot can replace the invalid state. A new state machine replays the log. */
public final class RestartNeededException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public RestartNeededException(long failedSlot) {
        super("the command in slot " + failedSlot + " is skipped, and no snapshot precedes it. After a restart, the"
                + " node continues without the command");
    }
}

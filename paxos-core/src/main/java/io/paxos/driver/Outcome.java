// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.session.SessionResult;
import org.jspecify.annotations.Nullable;

/** The outcome of a submitted command. */
public sealed interface Outcome {

    /** Returns the outcome of a command that took effect. */
    static Outcome of(SessionResult result) {
        Position position = result.position();
        return result.status() == SessionResult.Status.APPLIED && position != null
                ? new Applied(result.result(), position)
                : new ResultGone(position);
    }

    /**
     * The command was chosen and applied on this node.
     *
     * @param result the state machine's result; owned by the receiver
     * @param position the command's position in the log
     */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    record Applied(byte[] result, Position position) implements Outcome {}

    /**
     * The command was applied, but its result is no longer cached.
     *
     * @param position the command's position in the log, or null if it is no longer known
     */
    record ResultGone(@Nullable Position position) implements Outcome {}

    /** The command was not applied and never will be, because a later boot has reopened its session. */
    record NeverApplied() implements Outcome {}

    /** The command never left this node, because no leader was available before its deadline. */
    record NoLeader() implements Outcome {}

    /** The command never left this node, because the leader had no capacity before its deadline. */
    record Overloaded() implements Outcome {}

    /** The node closed before it sent the command. */
    record Closed() implements Outcome {}

    /**
     * The command was sent and may or may not take effect.
     *
     * @param session the command's session
     * @param boot the boot number of the session's owner
     * @param sequence the command's sequence number
     * @param closed true if the node closed; false if the deadline passed
     */
    record Unknown(SessionId session, long boot, long sequence, boolean closed) implements Outcome {}

    /**
     * The node failed while the command was in flight. The command may have been applied.
     *
     * @param reason a message for the operator
     * @param cause the exception that stopped the node, or null
     */
    record Failed(String reason, @Nullable Throwable cause) implements Outcome {}
}

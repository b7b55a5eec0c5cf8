// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Command;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A member's statement in the log about a failed call. It is the payload of a {@code NO_OP}, so applying ignores it,
 * and so do members of version 0.4.0.
 *
 * @param boot how often the member has started
 * @param call its reason is empty
 */
public record FailureNotice(Kind kind, MemberId member, long boot, Skip call) {

    /** The order is part of the format. */
    public enum Kind {
        /** The member has restarted, and tries the call again once this notice is chosen. */
        RETRIES,
        /** The member has failed, and has never applied the entry. */
        FAILED,
        /** The member has failed while it replayed its log, so an earlier process may have applied the entry. */
        FAILED_IN_REPLAY
    }

    /** Returns whether this notice replaces another one of its member. Copies can reach the log in any order. */
    public boolean follows(FailureNotice earlier) {
        return boot > earlier.boot || (boot == earlier.boot && earlier.kind == Kind.RETRIES);
    }

    public Command toCommand() {
        FieldBuffer out = FieldBuffer.empty()
                .putConstant(kind)
                .putInt(member.node().number())
                .putLong(member.incarnation().bits())
                .putLong(boot)
                .putPosition(call.position())
                .putInt(call.check());
        return new Command(Command.Kind.NO_OP, SessionId.NONE, 0, 0, 0, out.toArray());
    }

    /** Returns null for any other command. */
    public static @Nullable FailureNotice in(Command command) {
        if (command.kind() != Command.Kind.NO_OP || command.payload().length == 0) {
            return null;
        }
        try {
            return FieldBuffer.read(
                    ByteBuffer.wrap(command.payload()),
                    in -> new FailureNotice(
                            in.getConstant(Kind.values()),
                            new MemberId(new NodeId(in.getInt()), new Incarnation(in.getLong())),
                            in.getLong(),
                            new Skip(in.getPosition(), in.getInt(), "")));
        } catch (MalformedFrameException otherPayload) {
            return null;
        }
    }
}

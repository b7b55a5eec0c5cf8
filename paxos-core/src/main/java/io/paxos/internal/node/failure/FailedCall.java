// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.LossyValueException;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Decline;
import io.paxos.model.Position;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A call in which the state machine has thrown, or which the replica must not make.
 *
 * @param skip names the call
 * @param commands the arguments; only a check can have several
 * @param exceptionType the name of the exception's class. Unlike its text, it holds no data of the application.
 *     Empty if the call was not made
 */
public record FailedCall(Skip skip, Kind kind, List<byte[]> commands, String exceptionType) {

    /** Bounds a search, because causes can form a cycle. */
    private static final int CAUSES_MAX = 16;

    /** What the state machine was asked to do. The order is part of the format. */
    public enum Kind {
        COMMAND,
        MESSAGE,
        /** Apply a command of a transaction that is committed. */
        PART,
        /** Check a message, or a part of a transaction. */
        CHECK,
        /** Apply the refund of a refused message. */
        REFUND
    }

    public FailedCall {
        commands = List.copyOf(commands);
    }

    /** Describes an ordinary command that the replica has not passed to the state machine. */
    public static FailedCall ofUncalled(Position position, byte[] command, String reason) {
        return new FailedCall(new Skip(position, 0, reason), Kind.COMMAND, List.of(command), "");
    }

    /** Returns false if the replica has not called the state machine. */
    public boolean hasThrown() {
        return !exceptionType.isEmpty();
    }

    /** Describes the call that the position and the {@link Skip#check} name. */
    public static FailedCall of(Position position, int check, Kind kind, List<byte[]> commands, Throwable thrown) {
        // The sender needs the name of a refused field, which a wrapping exception may omit.
        String text = thrown instanceof EmittedEvents.LimitException limit && limit.isOfSize()
                ? Decline.SIZE_MARK + limit.getMessage()
                : Objects.requireNonNullElse(lossIn(thrown), thrown).toString();
        // The text can quote the command, and reaches logs and terminals. A cut can also split a surrogate pair.
        String reason = PlainText.oneLine(text.substring(0, Math.min(text.length(), Skip.REASON_CHARS_MAX)));
        return new FailedCall(
                new Skip(position, check, reason),
                kind,
                commands,
                thrown.getClass().getName());
    }

    /** Returns the refusal of a value that is or has caused the exception, or null. */
    static @Nullable LossyValueException lossIn(Throwable thrown) {
        Throwable cause = thrown;
        for (int i = 0; i < CAUSES_MAX && cause instanceof Exception; i++) {
            if (cause instanceof LossyValueException loss) {
                return loss;
            }
            cause = cause.getCause();
        }
        return null;
    }
}

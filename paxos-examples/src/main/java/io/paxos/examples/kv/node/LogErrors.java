// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.CommandTooLargeException;
import io.paxos.InvalidCommandException;
import io.paxos.KeyMovedException;
import io.paxos.NoLeaderException;
import io.paxos.NodeClosedException;
import io.paxos.NodeFailedException;
import io.paxos.OverloadedException;
import io.paxos.PaxosException;
import io.paxos.ReadTimedOutException;
import io.paxos.ResultGoneException;
import io.paxos.UnknownOutcomeException;
import io.paxos.examples.kv.redis.Refusals.Limit;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.Decline;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Translates failures of the node into error replies. Each reply begins with an error code, which states whether the
 * command took effect. {@code APPLIED} means yes, {@code UNKNOWN} means perhaps, and all other codes mean no.
 */
public final class LogErrors {

    public static final byte[] LOADING =
            RespReply.error("LOADING not applied: this node is reading its log, try again");

    public static final byte[] REMOVED =
            RespReply.error("CLOSING this node was removed from the cluster, not applied: use a current member");

    /** Marks a request that a split has refused. {@code SplitRetries} sends it again. See {@link #isKeyMoved}. */
    public static final byte[] KEY_MOVED =
            RespReply.error("TRYAGAIN not applied: a split has paused these keys; see paxos-kv group list");

    private static final Logger LOG = Loggers.of(LogErrors.class);

    private static final String OUTCOME_UNKNOWN = "outcome unknown, may have been applied";

    private LogErrors() {}

    /** Returns the reply to a failed read. A read has no effect, so the client may always repeat it. */
    public static byte[] replyToRead(@Nullable Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof OverloadedException) {
            return Limit.IN_FLIGHT.refusal("too many reads are waiting: " + cause.getMessage());
        }
        if (cause instanceof NodeClosedException closed) {
            return closed.isRemoved()
                    ? REMOVED
                    : RespReply.error("CLOSING this node is closing: " + cause.getMessage());
        }
        if (cause instanceof NodeFailedException) {
            return RespReply.error("FAILED this node failed: " + cause.getMessage());
        }
        if (cause instanceof PaxosException) {
            return RespReply.error("TRYAGAIN the read failed: " + cause.getMessage());
        }
        LOG.error("a read failed with an unexpected exception", cause);
        return RespReply.error("ERR the read failed: " + nameOf(cause));
    }

    /** Returns the reply to a read that has waited without success for the node to load its state. */
    static byte[] replyWhileLoading(Throwable failure) {
        return unwrap(failure) instanceof ReadTimedOutException timeout
                ? RespReply.error("LOADING " + timeout.getMessage())
                : replyToRead(failure);
    }

    private static @Nullable Throwable unwrap(@Nullable Throwable failure) {
        return failure == null ? null : Futures.causeOf(failure);
    }

    /** Returns the reply to a failed write. */
    public static byte[] replyToWrite(@Nullable Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof KeyMovedException) {
            return KEY_MOVED;
        }
        if (cause instanceof NoLeaderException) {
            return RespReply.error("TRYAGAIN no leader, not applied: " + cause.getMessage());
        }
        if (cause instanceof OverloadedException) {
            return switch (RefusalTexts.causeOf(cause.getMessage())) {
                case KEY_LOCKED -> RespReply.error("TRYAGAIN not applied: " + Decline.LOCKED.describe());
                case WITNESS_FULL -> Limit.IN_FLIGHT.refusal("not applied: " + cause.getMessage());
                default -> Limit.IN_FLIGHT.refusal("too many writes are in flight, not applied: " + cause.getMessage());
            };
        }
        if (cause instanceof CommandTooLargeException) {
            return RespReply.error("ERR command is too large: " + cause.getMessage());
        }
        if (cause instanceof InvalidCommandException) {
            return RespReply.error("ERR invalid command, not applied: " + cause.getMessage());
        }
        if (cause instanceof ResultGoneException) {
            return RespReply.error(
                    "APPLIED the command took effect, but its reply is no longer stored; do not repeat it");
        }
        if (cause instanceof UnknownOutcomeException) {
            return RespReply.error("UNKNOWN " + OUTCOME_UNKNOWN + ": " + cause.getMessage());
        }
        if (cause instanceof NodeClosedException closed) {
            return closed.isRemoved()
                    ? REMOVED
                    : RespReply.error("CLOSING this node is closing, not applied: " + cause.getMessage());
        }
        if (cause instanceof NodeFailedException failed) {
            return RespReply.error((failed.mayHaveBeenApplied()
                            ? "UNKNOWN this node failed, " + OUTCOME_UNKNOWN
                            : "FAILED this node failed, not applied")
                    + ": " + cause.getMessage());
        }
        LOG.error("a submission failed with an unexpected exception", cause);
        boolean mayBeApplied = !(cause instanceof PaxosException paxosFailure) || paxosFailure.mayHaveBeenApplied();
        return RespReply.error(
                (mayBeApplied ? "UNKNOWN " + OUTCOME_UNKNOWN : "ERR not applied") + ": " + nameOf(cause));
    }

    /** The text of an unexpected exception can hold the data of another client, so only the log has it. */
    private static String nameOf(@Nullable Throwable cause) {
        return cause == null ? "no reason" : cause.getClass().getName();
    }

    @SuppressWarnings("ReferenceEquality") // A stored value can have the same bytes.
    public static boolean isKeyMoved(byte @Nullable [] reply) {
        return reply == KEY_MOVED;
    }
}

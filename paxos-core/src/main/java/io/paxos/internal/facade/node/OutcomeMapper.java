// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.CommandTooLargeException;
import io.paxos.InvalidCommandException;
import io.paxos.KeyMovedException;
import io.paxos.NoLeaderException;
import io.paxos.NodeClosedException;
import io.paxos.NodeFailedException;
import io.paxos.NodeHealth;
import io.paxos.Outcome;
import io.paxos.Outcome.Reason;
import io.paxos.OverloadedException;
import io.paxos.PaxosException;
import io.paxos.ReadAtTimeException;
import io.paxos.ReadTimedOutException;
import io.paxos.ResultGoneException;
import io.paxos.UnknownOutcomeException;
import io.paxos.internal.facade.PublicOutcomes;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Converts internal outcomes to public outcomes and exceptions. The message of a timeout also lists the problems that
 * {@link NodeHealth} reports, because they are the likely cause.
 */
public record OutcomeMapper(Supplier<NodeHealth> health) {
    /** Completes the future of a command that the node accepted. */
    void complete(CompletableFuture<byte[]> future, CommandOutcome outcome) {
        if (outcome instanceof CommandOutcome.Applied applied) {
            future.complete(applied.result().clone()); // The session table keeps the original.
        } else {
            future.completeExceptionally(exceptionOf(outcome, true));
        }
    }

    /**
     * Returns the exception for an outcome other than {@link CommandOutcome.Applied}.
     *
     * @param accepted whether the node had accepted the command
     */
    public PaxosException exceptionOf(CommandOutcome outcome, boolean accepted) {
        if (outcome instanceof CommandOutcome.Refused refused) {
            CommandOutcome.Move move = refused.move();
            if (move != null) {
                return new KeyMovedException(refused.detail(), move.range().isChanging());
            }
            return switch (refused.reason()) {
                case NO_LEADER -> new NoLeaderException(detailOf(refused));
                case OVERLOADED -> new OverloadedException(detailOf(refused));
                case CLOSED -> new NodeClosedException(detailOf(refused));
                case INVALID -> new InvalidCommandException(detailOf(refused));
                case TOO_LARGE, SESSION_EXPIRED, LOST ->
                    throw new IllegalStateException("a node's session cannot refuse a submission with " + refused);
            };
        }
        if (outcome instanceof CommandOutcome.ResultGone gone) {
            return gone.earlyEnd() == null ? new ResultGoneException() : exceptionOf(gone.earlyEnd());
        }
        if (outcome instanceof CommandOutcome.Unknown unknown) {
            String message = "the command was sent as " + unknown.session() + ", boot " + unknown.boot() + ", sequence "
                    + unknown.sequence() + ", and " + unknown.detail();
            return new UnknownOutcomeException(
                    unknown.isNodeTimeout() ? withHealth(message) : message,
                    unknown.session(),
                    unknown.boot(),
                    unknown.sequence());
        }
        if (outcome instanceof CommandOutcome.Failed failed) {
            return failureOf(failed, accepted);
        }
        throw new IllegalStateException("the outcome " + outcome + " has no exception");
    }

    /**
     * Returns the public form of an outcome.
     *
     * @param accepted whether the node had accepted the command
     */
    public Outcome outcomeOf(CommandOutcome outcome, boolean accepted) {
        if (outcome instanceof CommandOutcome.Applied applied) {
            return new Outcome.Done(applied.result().clone(), applied.position());
        }
        if (outcome instanceof CommandOutcome.ResultGone) {
            return PublicOutcomes.of(outcome, null);
        }
        if (outcome instanceof CommandOutcome.Refused refused) {
            return PublicOutcomes.of(outcome, detailOf(refused));
        }
        PaxosException exception = exceptionOf(outcome, accepted);
        String detail = String.valueOf(exception.getMessage());
        return exception.mayHaveBeenApplied()
                ? PublicOutcomes.of(outcome, detail)
                : new Outcome.Refused(Reason.FAILED, detail);
    }

    private static PaxosException exceptionOf(CommandOutcome.EarlyEnd end) {
        return end.isUndone()
                ? new CommandTooLargeException(end.detail())
                : new UnknownOutcomeException(end.detail(), SessionId.NONE, 0, CommandOutcome.SEQUENCE_UNKNOWN);
    }

    private String detailOf(CommandOutcome.Refused refused) {
        return refused.reason() == CommandOutcome.Reason.NO_LEADER ? withHealth(refused.detail()) : refused.detail();
    }

    /** Returns the message for a failed read. */
    String detailOf(ReadFailure failure) {
        return switch (failure.kind()) {
            case NO_LEADER, TIMED_OUT -> withHealth(failure.detail());
            case OVERLOADED, CLOSED, FAILED, TIME_PASSED, LOCKED_AT_TIME, NO_COMMIT_TIME -> failure.detail();
        };
    }

    /** Appends the node's current problems to a message. */
    String withHealth(String message) {
        List<String> reasons = health.get().reasons();
        return reasons.isEmpty() ? message : message + ": " + String.join("; ", reasons);
    }

    /** Returns the exception that describes a stopped node without reference to a command. */
    public static PaxosException stopExceptionOf(CommandOutcome stopOutcome) {
        return stopOutcome instanceof CommandOutcome.Failed failed
                ? failureOf(failed, false)
                : new NodeClosedException("the node was closed");
    }

    private static NodeFailedException failureOf(CommandOutcome.Failed failed, boolean accepted) {
        return new NodeFailedException("the node stopped permanently: " + failed.reason(), failed.cause(), accepted);
    }

    PaxosException exceptionOf(ReadFailure failure) {
        String detail = detailOf(failure);
        return switch (failure.kind()) {
            case NO_LEADER -> new NoLeaderException(detail);
            case TIMED_OUT -> new ReadTimedOutException(detail);
            case OVERLOADED -> new OverloadedException(detail);
            case CLOSED -> new NodeClosedException(detail);
            case FAILED -> new NodeFailedException(detail, failure.cause(), false);
            case TIME_PASSED, LOCKED_AT_TIME, NO_COMMIT_TIME ->
                new ReadAtTimeException(LocalRead.refusalOf(failure), detail);
        };
    }
}

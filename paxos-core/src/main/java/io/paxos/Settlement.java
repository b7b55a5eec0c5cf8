// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.Outcome.Reason;
import io.paxos.driver.Outcome;
import io.paxos.driver.ReadFailure;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Converts internal outcomes to public outcomes and exceptions. Timeouts get the node's health as their reason. */
final class Settlement {

    private final Supplier<NodeHealth> health;

    Settlement(Supplier<NodeHealth> health) {
        this.health = health;
    }

    /** Completes the future of a command that the node accepted. */
    void settle(CompletableFuture<byte[]> future, Outcome outcome) {
        if (outcome instanceof Outcome.Applied applied) {
            future.complete(applied.result().clone()); // The session table keeps the original.
        } else {
            future.completeExceptionally(exceptionOf(outcome, true));
        }
    }

    /**
     * Returns the exception for an outcome other than {@link Outcome.Applied}.
     *
     * @param accepted whether the node had accepted the command
     */
    PaxosException exceptionOf(Outcome outcome, boolean accepted) {
        if (outcome instanceof Outcome.NoLeader) {
            return new NoLeaderException(
                    withHealth("no leader took the command within its deadline; it never left this node"));
        }
        if (outcome instanceof Outcome.Overloaded) {
            return new OverloadedException("too many commands or callbacks are in progress; the command never left this"
                    + " node. Try again later, or limit the commands in flight as PaxosNode.submit describes");
        }
        if (outcome instanceof Outcome.Closed) {
            return new NodeClosedException("the node was closed; the command never left it");
        }
        if (outcome instanceof Outcome.ResultGone) {
            return new ResultGoneException();
        }
        if (outcome instanceof Outcome.Unknown unknown) {
            String sent = "the command was sent as " + unknown.session() + ", boot " + unknown.boot() + ", sequence "
                    + unknown.sequence();
            return new UnknownOutcomeException(
                    unknown.closed()
                            ? sent + ", and the node was closed before its outcome was known"
                            : withHealth(sent + ", and its deadline passed before its outcome was known"),
                    unknown.session(),
                    unknown.boot(),
                    unknown.sequence());
        }
        if (outcome instanceof Outcome.Failed failed) {
            return failureOf(failed, accepted);
        }
        throw new IllegalStateException("the outcome " + outcome + " has no exception");
    }

    /**
     * Returns the public form of an outcome.
     *
     * @param accepted whether the node had accepted the command
     */
    io.paxos.Outcome outcomeOf(Outcome outcome, boolean accepted) {
        if (outcome instanceof Outcome.Applied applied) {
            return new io.paxos.Outcome.Done(applied.result().clone(), applied.position());
        }
        if (outcome instanceof Outcome.ResultGone gone) {
            return new io.paxos.Outcome.DoneResultGone(Optional.ofNullable(gone.position()));
        }
        if (outcome instanceof Outcome.NeverApplied) {
            return new io.paxos.Outcome.Refused(
                    Reason.LOST, "the command was not applied before its node restarted, and never will be");
        }
        PaxosException exception = exceptionOf(outcome, accepted);
        String detail = String.valueOf(exception.getMessage());
        if (outcome instanceof Outcome.Unknown unknown) {
            CommandToken token = new CommandToken(unknown.session(), unknown.boot(), unknown.sequence());
            return new io.paxos.Outcome.Unknown(Optional.of(token), detail);
        }
        if (exception.mayHaveBeenApplied()) {
            return new io.paxos.Outcome.Unknown(Optional.empty(), detail);
        }
        return new io.paxos.Outcome.Refused(reasonOf(outcome), detail);
    }

    /** Returns the message for a failed read. */
    String detailOf(ReadFailure failure) {
        return switch (failure.kind()) {
            case NO_LEADER, TIMED_OUT -> withHealth(failure.detail());
            case OVERLOADED, CLOSED, FAILED -> failure.detail();
        };
    }

    /** Appends the node's current problems to a message. */
    String withHealth(String message) {
        List<String> reasons = health.get().reasons();
        return reasons.isEmpty() ? message : message + ": " + String.join("; ", reasons);
    }

    /** Returns the exception that describes a stopped node without reference to a command. */
    static PaxosException stoppedBy(Outcome end) {
        return end instanceof Outcome.Failed failed
                ? failureOf(failed, false)
                : new NodeClosedException("the node was closed");
    }

    private static Reason reasonOf(Outcome refused) {
        if (refused instanceof Outcome.NoLeader) {
            return Reason.NO_LEADER;
        }
        if (refused instanceof Outcome.Overloaded) {
            return Reason.OVERLOADED;
        }
        return refused instanceof Outcome.Closed ? Reason.CLOSED : Reason.FAILED;
    }

    private static NodeFailedException failureOf(Outcome.Failed failed, boolean accepted) {
        return new NodeFailedException("the node stopped permanently: " + failed.reason(), failed.cause(), accepted);
    }
}

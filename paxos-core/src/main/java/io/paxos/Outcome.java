// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.admission.RefusalTexts;
import io.paxos.internal.model.BytesPreview;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.Optional;

/**
 * The outcome of a command, as {@link PaxosNode#execute} reports it. In every case, the command takes effect at most
 * once.
 */
public sealed interface Outcome {

    /**
     * Returns the result of a command that is {@link Done}.
     *
     * @throws PaxosException for every other outcome, of the type that {@link PaxosNode#submit} reports
     */
    default byte[] resultOrThrow() {
        if (this instanceof Done done) {
            return done.result();
        }
        if (this instanceof Refused refused) {
            throw exceptionOf(refused.reason(), refused.detail());
        }
        if (this instanceof Unknown unknown) {
            throw unknown.token()
                    .map(token -> new UnknownOutcomeException(
                            unknown.detail(), token.session(), token.boot(), token.sequence()))
                    .orElseGet(() -> new UnknownOutcomeException(
                            unknown.detail(), SessionId.NONE, 0, CommandOutcome.SEQUENCE_UNKNOWN));
        }
        throw new ResultGoneException();
    }

    private static PaxosException exceptionOf(Reason reason, String detail) {
        return switch (reason) {
            case NO_LEADER -> new NoLeaderException(detail);
            case OVERLOADED -> new OverloadedException(detail);
            case TOO_LARGE -> new CommandTooLargeException(detail);
            case CLOSED -> new NodeClosedException(detail);
            case FAILED -> new NodeFailedException(detail, null, false);
            case SESSION_EXPIRED, LOST -> new CommandLostException(detail);
            case INVALID -> new InvalidCommandException(detail);
        };
    }

    /**
     * The command took effect.
     *
     * @param result the result of the state machine. The caller owns the array
     * @param position the place in the log. Use it for {@link ReadLevel#atLeast(Position)} or as a fencing token
     */
    @SuppressWarnings("ArrayRecordComponent") // Outcomes are not compared.
    record Done(byte[] result, Position position) implements Outcome {

        @Override
        public String toString() {
            return "Done[result=" + BytesPreview.of(result) + ", position=" + position + "]";
        }
    }

    /**
     * The command took effect, but its result is no longer stored.
     *
     * <p>The cluster stores a result until its sender has received it. It stores up to 16,384 results or 4 MiB per
     * session, and 32 MiB per log. Beyond that, it drops the oldest results.
     *
     * @param position the place in the log, if it is still known
     */
    record DoneResultGone(Optional<Position> position) implements Outcome {}

    /**
     * The command was not applied and never will be. It is safe to submit it again.
     *
     * @param reason the kind of refusal
     * @param detail a human-readable explanation
     */
    record Refused(Reason reason, String detail) implements Outcome {
        /**
         * Returns the release of the state machine that the cluster still lacks, or 0 if that is not the cause. Above
         * 0, the reason is {@code INVALID}, but another attempt succeeds after the upgrade.
         */
        public int missingRelease() {
            return reason == Reason.INVALID ? RefusalTexts.releaseIn(detail) : 0;
        }
    }

    /**
     * The command may have been sent, and no result has arrived. The command may have taken effect, or may still do so.
     *
     * @param token the argument for {@link PaxosNode#ask}. Empty if the node failed before it could provide one, or if
     *     {@linkplain io.paxos.model.Entry#emit oversized events} have left the command incomplete
     * @param detail a human-readable explanation
     */
    record Unknown(Optional<CommandToken> token, String detail) implements Outcome {}

    /** The reason for a refusal. */
    enum Reason {
        /** No leader accepted the command before its timeout. */
        NO_LEADER,
        /** Too many commands are in flight. */
        OVERLOADED,
        /** The command exceeds the maximum size. Or its events do, and the state machine has undone it. */
        TOO_LARGE,
        /** The node or client was closed. */
        CLOSED,
        /** The node had already stopped permanently. */
        FAILED,
        /** The session of a remote client had expired before the command reached the log. */
        SESSION_EXPIRED,
        /** The command's node restarted before the command was applied. Only {@code ask} reports this reason. */
        LOST,
        /** {@link StateMachine#validate} refused the command. Or see {@link Refused#missingRelease}. */
        INVALID
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.CommandToken;
import io.paxos.Outcome;
import io.paxos.session.client.ClientRefusals;
import io.paxos.session.client.CommandOutcome;
import java.util.Optional;

/** Maps the outcomes of the session to the public {@link Outcome}. */
final class RemoteOutcomes {
    private RemoteOutcomes() {}

    static Outcome of(CommandOutcome outcome) {
        if (outcome instanceof CommandOutcome.Applied applied) {
            return new Outcome.Done(applied.result(), applied.position());
        }
        if (outcome instanceof CommandOutcome.ResultGone gone) {
            CommandOutcome.EarlyEnd end = gone.earlyEnd();
            if (end == null) {
                return new Outcome.DoneResultGone(Optional.ofNullable(gone.position()));
            }
            return end.isUndone()
                    ? new Outcome.Refused(Outcome.Reason.TOO_LARGE, end.detail())
                    : new Outcome.Unknown(Optional.empty(), end.detail());
        }
        if (outcome instanceof CommandOutcome.Refused refused) {
            return new Outcome.Refused(Outcome.Reason.valueOf(refused.reason().name()), refused.detail());
        }
        if (outcome instanceof CommandOutcome.Unknown unknown) {
            CommandToken token = new CommandToken(unknown.session(), unknown.boot(), unknown.sequence());
            return new Outcome.Unknown(Optional.of(token), unknown.detail());
        }
        return new Outcome.Unknown(Optional.empty(), ((CommandOutcome.Failed) outcome).reason());
    }

    static Outcome unknown(CommandToken token) {
        return new Outcome.Unknown(Optional.of(token), "the client has too many requests in flight; ask again later");
    }

    static Outcome tooLarge(int bytes, int bytesMax) {
        return of(ClientRefusals.tooLarge(bytes, bytesMax));
    }

    static Outcome tooManyCommands() {
        return new Outcome.Refused(
                Outcome.Reason.OVERLOADED,
                "the client has reached inFlightCommandsMax or inFlightBytesMax; wait for earlier commands");
    }
}

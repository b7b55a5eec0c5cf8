// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.CommandToken;
import io.paxos.Outcome;
import io.paxos.internal.facade.PublicOutcomes;
import io.paxos.internal.node.client.ClientRefusals;
import java.util.Optional;

/** The outcomes of the calls that the client does not pass to a session. */
public final class RemoteOutcomes {
    private RemoteOutcomes() {}

    public static Outcome unknown(CommandToken token) {
        return new Outcome.Unknown(Optional.of(token), "the client has too many requests in flight; ask again later");
    }

    public static Outcome tooLarge(int bytes, int bytesMax) {
        return PublicOutcomes.of(ClientRefusals.tooLarge(bytes, bytesMax), null);
    }

    public static Outcome tooManyCommands() {
        return new Outcome.Refused(
                Outcome.Reason.OVERLOADED,
                "the client has reached inFlightCommandsMax or inFlightBytesMax; wait for earlier commands");
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.synod.SynodMessage;
import io.paxos.internal.simulation.synod.SynodMessage.Accept;
import io.paxos.internal.simulation.synod.SynodMessage.Accepted;
import io.paxos.internal.simulation.synod.SynodMessage.Chosen;
import io.paxos.internal.simulation.synod.SynodMessage.Prepare;
import io.paxos.internal.simulation.synod.SynodMessage.Promise;
import io.paxos.internal.simulation.synod.SynodMessage.Rejected;
import io.paxos.internal.simulation.synod.Vote;
import java.nio.charset.StandardCharsets;

/** Formats messages for counterexamples. */
final class SynodWording {
    private SynodWording() {}

    static String of(SynodMessage message) {
        return switch (message) {
            case Prepare prepare -> "Prepare(" + prepare.ballot() + ")";
            case Promise promise -> {
                Vote vote = promise.vote();
                yield "Promise(" + promise.ballot() + ", " + (vote == null ? "no vote" : of(vote)) + ")";
            }
            case Accept accept -> "Accept(" + accept.ballot() + ", " + of(accept.value()) + ")";
            case Accepted accepted -> "Accepted(" + accepted.ballot() + ", " + of(accepted.value()) + ")";
            case Rejected rejected -> "Rejected(" + rejected.ballot() + ", promised " + rejected.promised() + ")";
            case Chosen chosen -> "Chosen(" + chosen.ballot() + ", " + of(chosen.value()) + ")";
            default -> throw new IllegalStateException("no words for " + message);
        };
    }

    static String of(Vote vote) {
        return of(vote.value()) + " at " + vote.ballot();
    }

    static String of(Value value) {
        return new String(value.bytes(), StandardCharsets.US_ASCII);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import io.paxos.internal.simulation.epaxos.EPaxosMessage.Answer;
import io.paxos.internal.simulation.epaxos.EPaxosMessage.Request;
import org.jspecify.annotations.Nullable;

/**
 * One replica's attempt to decide an instance. A crash ends it. The methods return the next message for all replicas,
 * or null. An {@code Accept} or a {@code Commit} also ends the round.
 */
interface Round {

    /** Returns the round's first message. */
    Request request();

    /** Takes an answer for the round's ballot. It can be repeated, or belong to an earlier request. */
    @Nullable
    EPaxosMessage onAnswer(int from, Answer answer);

    /** Checks whether a wait has ended. */
    default @Nullable EPaxosMessage poll() {
        return null;
    }

    default EPaxosMessage onTimeout() {
        return request();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.StateMachine;
import io.paxos.simulation.check.Model;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Describes the commands that simulated clients send, and the answers that are correct.
 *
 * <p>One workload serves many runs, so it must keep no state between calls.
 *
 * @param <S> states of the model
 * @param <I> inputs of the model
 * @param <O> outputs of the model
 */
public interface Workload<S, I, O> {

    /**
     * Creates a state machine in its initial state. The simulator calls this at each start of a node. It opens a {@link
     * io.paxos.DiskStateMachine} in a temporary directory, and closes it by the end of the run.
     */
    StateMachine newStateMachine();

    /**
     * Chooses an input that depends on no earlier answer.
     *
     * @param random the only permitted source of randomness
     * @param operation a number from 1 that no other command of the run has, and thus a good value to write
     */
    I nextInput(SplittableRandom random, long operation);

    /**
     * Chooses a client's next input. Override this method to use an earlier answer, such as the token of a lock. The
     * default ignores the answer. Clients that only query use {@link #nextInput(SplittableRandom, long)}.
     *
     * @param random the only permitted source of randomness
     * @param operation a number from 1 that no other command of the run has
     * @param lastAnswer the last answer that this client received, as {@link #decode} returned it; null before the
     *     first answer. A refused command or an unknown outcome leaves it unchanged
     */
    default I nextInput(SplittableRandom random, long operation, @Nullable O lastAnswer) {
        return nextInput(random, operation);
    }

    /** Encodes an input as a command. The state machine receives exactly these bytes. */
    byte[] encode(I input);

    /**
     * Returns whether an input only reads; false by default. Clients send such an input to {@link StateMachine#query}
     * as well as to {@link StateMachine#apply}. Both receive the same bytes and must give the same answer.
     */
    default boolean isRead(I input) {
        return false;
    }

    /**
     * Decodes an answer of the state machine.
     *
     * @param result the bytes that {@link StateMachine#apply} or {@link StateMachine#query} returned
     * @return the output, or null if the answer is only an acknowledgement
     */
    @Nullable
    O decode(I input, byte[] result);

    /** Returns the sequential specification against which the answers must be linearizable. */
    Model<S, I, O> model();
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import java.util.Objects;

/**
 * The effect of one command on a {@link ValueMachine}.
 *
 * @param state the next state, which may be the previous one
 * @param result the result for the command's submitter
 */
public record Transition<S, R>(S state, R result) {

    public Transition {
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(result, "result");
    }
}

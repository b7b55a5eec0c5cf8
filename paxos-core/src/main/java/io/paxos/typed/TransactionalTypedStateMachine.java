// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.TransactionalStateMachine;
import java.util.List;
import java.util.Optional;

/**
 * Lets a {@link TypedStateMachine} take part in transactions, and refuse messages. {@code RocksStateMachine} and
 * {@code SqliteStateMachine} have a {@link #checkTogether}, so their subclasses only declare this interface. For a
 * {@link ValueMachine}, call {@link ValueMachine#withTransactions}.
 *
 * <p>A command that cannot be decoded is refused before the log. In the log, it is a {@link io.paxos.FailedCommand}.
 * If the machine overrides {@link TypedStateMachine#skipUndecodable}, the check refuses it instead.
 *
 * @param <C> the commands of the {@link TypedStateMachine}
 */
public interface TransactionalTypedStateMachine<C> extends TransactionalStateMachine {

    /**
     * Decides whether this group's commands of a transaction, or one message, may take effect. The rules of
     * {@link TransactionalStateMachine#check} apply.
     *
     * @return empty to accept; otherwise the reason for the caller
     */
    Optional<String> checkTogether(List<C> commands);

    /** Decodes the commands for {@link #checkTogether}. */
    @Override
    @SuppressWarnings("unchecked") // The class declares the same type of commands twice.
    default Optional<String> check(List<byte[]> commands) {
        if (!(this instanceof TypedStateMachine<?, ?, ?, ?> typed)) {
            throw new IllegalStateException(getClass().getName() + " must extend TypedStateMachine");
        }
        return ((TypedStateMachine<C, ?, ?, ?>) typed).decodeAndCheck(commands, this::checkTogether);
    }
}

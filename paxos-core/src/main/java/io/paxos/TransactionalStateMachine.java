// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.Entry;
import java.util.List;
import java.util.Optional;

/**
 * A state machine that takes part in {@linkplain ReplicatedGroups#transaction transactions}, and can refuse
 * {@linkplain Entry#send messages}. Usually it is also a {@link KeyedStateMachine}. Otherwise each transaction locks
 * its whole group.
 *
 * <p>A transaction locks the hash slots of its commands' keys from its check until its end. So the check stays true,
 * provided that it depends only on the state of those hash slots.
 */
public interface TransactionalStateMachine extends StateMachine {
    /**
     * Decides whether this group's commands of a transaction, or one message, may take effect. If all groups accept,
     * {@link #apply} gets the commands in this order, with no other command of their hash slots before them.
     *
     * <p>The method runs like {@link #apply}, on all replicas, and an exception is a {@link FailedCommand}. It must
     * be deterministic, and must change nothing. It may read only the state of the commands' hash slots. It
     * gets the time from {@link CheckContext}, and from no other source.
     *
     * <p>Check the commands together. Two withdrawals can each be covered, while their sum is not.
     *
     * @param commands at least one; do not change or keep them
     * @return empty to accept; otherwise the reason for the caller, of which 200 characters are kept
     */
    Optional<String> check(List<byte[]> commands);

    /**
     * Returns true by default. With false, the machine behaves as if it lacked this interface. That serves a class
     * whose instances opt in, such as {@code ValueMachine}. The result must never change.
     */
    default boolean isTransactional() {
        return true;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.HashSlotRange;
import java.util.List;

/**
 * One start of a group's replica on this host. After the replica has moved, restarted or become dormant, its node
 * refuses all calls, and its state machine is outdated. So look the group up for each use, with
 * {@link PaxosHost#group}.
 *
 * <p>If the replica moves away, the outcomes of its open commands are unknown. Commands sent through {@link
 * PaxosHost#log} continue on another replica. A replica ignores {@link StateMachine#appliesQuickly}, so that a hanging
 * state machine blocks no other.
 */
public interface HostedGroup<M extends StateMachine> {
    /** Returns the group's number. */
    int number();

    /** Returns the replica. Only the host closes it and changes its membership. */
    PaxosNode node();

    /** Returns the state. Read it only inside {@link PaxosNode#read}. */
    M stateMachine();

    /**
     * Checks that a split has neither paused these keys, nor given them to another group. Call it first inside each
     * {@link PaxosNode#read} of a {@link KeyedStateMachine}. Queries and commands are checked without this call.
     *
     * <p>A linearizable read then waits only for the transactions that have locked these keys. Without this call, it
     * waits until the group has no lock. Name all keys that must be consistent in one call.
     *
     * @param keys empty if the read concerns all keys of the group
     * @throws KeyMovedException if the state of a key is outdated or missing here
     */
    void requireKeys(List<byte[]> keys);

    /**
     * Returns the hash slots that this replica serves as of its applied state. During a split, they can differ from
     * those in the {@link ClusterLayout}. Any thread may call this method.
     */
    HashSlotRange servedHashSlots();

    /**
     * Returns whether a transaction has locked any key, as of the applied state. A command or read without keys would
     * then wait. The answer can change at once, so use it only as a hint. Any thread may call this method.
     */
    boolean hasLocks();
}

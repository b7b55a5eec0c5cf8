// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import io.paxos.model.Entry;
import java.util.List;
import java.util.Optional;

/**
 * The application's side of a {@link LogConsumer}. It keeps one position for each group. The group of a consumer of
 * one log is 0.
 *
 * <p>The methods may block. The calls for one group never overlap. <b>Up to 8 groups are called at once</b>, so use one
 * database connection for each call, or synchronize the methods.
 *
 * <p>If a method throws, the consumer pauses that group, and then continues at {@link #position}. So a page counts once
 * even if {@link #store} has thrown after its commit.
 */
public interface PageStore {

    /** Returns the position that was stored last for the group, or empty if there is none. It must be durable. */
    Optional<ConsumerPosition> position(int group) throws Exception;

    /**
     * Stores the effects of the entries and the new position in one durable transaction.
     *
     * <p>Two consumers with one name may run at once, for example during a deployment. To exclude duplicates, throw
     * unless the transaction finds {@code previous} stored. The other consumer has then stored these entries.
     *
     * @param entries consecutive entries in the order of the log. The list is empty if only the position advances
     * @param previous the position that the consumer expects in the store; empty for the group's first page
     * @param next the position to store
     */
    void store(int group, List<Entry> entries, Optional<ConsumerPosition> previous, ConsumerPosition next)
            throws Exception;
}

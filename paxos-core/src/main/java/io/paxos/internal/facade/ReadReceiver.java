// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.ReadRefusal;

/**
 * Receives the answers to a remote client's queries. The node makes exactly one call per query, in order and one at a
 * time. The methods must not block or throw, because they run on the node's threads.
 */
public interface ReadReceiver {

    /**
     * Receives the answer to a query.
     *
     * @param query the index of the query, from 0
     * @param result the answer. The receiver owns the array
     * @param slot the last slot that was applied when the query ran
     * @param ageMillis the estimated age of the state; 0 for linearizable and leased reads, and -1 if unknown
     */
    void answered(int query, byte[] result, long slot, long ageMillis);

    /**
     * Receives the refusal of a query.
     *
     * @param query the index of the query, from 0
     * @param detail a human-readable explanation
     */
    void refused(int query, ReadRefusal reason, String detail);
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A request for one page of applied slots.
 *
 * @param slot the first slot
 * @param waitMillis how long to wait for the slot to be applied
 * @param timeoutMillis how much longer the journal may take
 * @param completion called once during an iteration, unless the node stops; must return at once
 * @param isAbandoned returns whether the caller has stopped waiting. The next iteration then fails the request
 */
public record LogRead(
        long slot, long waitMillis, long timeoutMillis, Consumer<LogAnswer> completion, BooleanSupplier isAbandoned) {

    /** Creates a request whose caller waits for the answer. */
    public LogRead(long slot, long waitMillis, long timeoutMillis, Consumer<LogAnswer> completion) {
        this(slot, waitMillis, timeoutMillis, completion, () -> false);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.Optional;

/**
 * Describes why a node has stopped. {@link PaxosNode#awaitEnd()} returns it.
 *
 * @param failed true if the node stopped by itself, false if the application closed it
 * @param reason a sentence for the operator. Of an exception from the application's code, it names only the class
 * @param cause the exception that stopped the node, if there was one. Its text can hold the data of any caller
 */
public record NodeEnd(boolean failed, String reason, Optional<Throwable> cause) {

    @Override
    public String toString() {
        return reason;
    }
}

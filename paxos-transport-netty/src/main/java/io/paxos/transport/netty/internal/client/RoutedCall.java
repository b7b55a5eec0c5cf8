// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.transport.netty.internal.client.route.CallTarget;

/**
 * A request with the log that it addresses.
 *
 * @param limiter has reserved the request's capacity
 */
public record RoutedCall(CallTarget target, InFlightLimiter limiter, Call request) implements QueuedCall {

    /** Returns whether the limiter counts the request as a read. */
    public boolean isRead() {
        return request instanceof PendingRead || request instanceof LogCall || request instanceof RouteQuery;
    }
}

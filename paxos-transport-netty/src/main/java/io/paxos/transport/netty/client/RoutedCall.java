// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

/**
 * A request with the log that it addresses.
 *
 * @param limiter has reserved the request's capacity
 */
record RoutedCall(CallTarget target, InFlightLimiter limiter, Call request) implements QueuedCall {

    /** Returns whether the limiter counts the request as a read. */
    boolean isRead() {
        return request instanceof PendingRead || request instanceof LogCall || request instanceof RouteQuery;
    }
}

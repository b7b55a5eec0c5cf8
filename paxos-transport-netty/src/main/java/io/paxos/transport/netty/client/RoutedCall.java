// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.session.client.OutcomeQuery;
import io.paxos.session.client.PendingCommand;

/**
 * A request with the log that it addresses.
 *
 * @param limiter has reserved the request's capacity
 * @param request has a type that {@link ClientLoop#submit} lists
 */
record RoutedCall(CallTarget target, InFlightLimiter limiter, Object request) {
    /** Returns whether the call's deadline has passed, or its watch is closed. */
    boolean isOver(long nowMillis) {
        if (request instanceof PendingCommand command) {
            return nowMillis >= command.deadlineMillis();
        }
        if (request instanceof OutcomeQuery query) {
            return nowMillis >= query.deadlineMillis();
        }
        if (request instanceof PendingRead read) {
            return nowMillis >= read.deadlineMillis();
        }
        if (request instanceof LogCall call) {
            return nowMillis >= call.deadlineMillis();
        }
        if (request instanceof ReadyWaiter waiter) {
            return nowMillis >= waiter.deadlineMillis();
        }
        return ((QueryWatch) request).isClosed();
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage.Routes;
import io.paxos.transport.netty.internal.wire.ClientMessage.RoutesWanted;

/**
 * Answers the {@link RoutesWanted} of one connection. A request replaces an unanswered one of its kind, so small
 * requests cannot cause many large answers at once. Runs on the event loop.
 */
final class RouteRequests {
    /** The end of a linearizable read of the layout, in the {@link UpdateQueue}. */
    record Confirmation(long id, boolean hasSucceeded) {}

    private final ServedHost host;
    private final EndpointConnection connection;
    private long clientRevision;
    private boolean isWanted;
    private boolean isConfirming;
    private long nextConfirmation;

    RouteRequests(ServedHost host, EndpointConnection connection) {
        this.host = host;
        this.connection = connection;
    }

    /** Records a request for the next {@link #answer}. */
    void add(RoutesWanted request) {
        clientRevision = request.knownRevision();
        if (request.confirmation() == 0) {
            isWanted = true;
        } else {
            nextConfirmation = request.confirmation();
        }
    }

    void answer() {
        if (isWanted) {
            isWanted = false;
            send(0);
        }
        if (nextConfirmation != 0 && !isConfirming) {
            long id = nextConfirmation;
            nextConfirmation = 0;
            isConfirming = true;
            var _ = host.confirmRoutes()
                    .whenComplete((done, failure) -> connection.enqueue(new Confirmation(id, failure == null)));
        }
    }

    void onConfirmation(Confirmation confirmation) {
        isConfirming = false;
        send(confirmation.hasSucceeded ? confirmation.id : 0);
        answer();
    }

    /** Sends the routes unasked, because the client may know no other host. */
    void beforeClosing() {
        send(0);
    }

    private void send(long confirmation) {
        Routes routes = host.routes(clientRevision, confirmation);
        connection.send(connection.version() >= ClientCodec.EPOCHS_VERSION ? host.withEpochs(routes) : routes);
    }
}

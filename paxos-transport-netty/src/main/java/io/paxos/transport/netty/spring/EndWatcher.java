// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.paxos.PaxosServer;
import java.util.function.IntConsumer;

/**
 * Keeps an application without a web server running, and reports a failure of its node or host. The watch begins
 * before Spring creates the next bean, because the node can fail while such a bean waits for it.
 *
 * @param onFailure gets the exit code for the service manager
 */
record EndWatcher(PaxosServer server, IntConsumer onFailure) {

    void start() {
        var thread = new Thread(this::awaitEnd, "paxos-end");
        thread.setDaemon(false);
        thread.start();
    }

    void awaitEnd() {
        try {
            if (server.awaitEnd().failed()) {
                onFailure.accept(server.needsOperator() ? 4 : 1);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}

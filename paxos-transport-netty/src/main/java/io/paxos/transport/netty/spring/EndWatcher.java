// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.paxos.NodeEnd;
import io.paxos.PaxosServer;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.StartFailures;
import java.util.function.IntConsumer;
import org.slf4j.Logger;

/**
 * Keeps an application without a web server running, and reports a failure of its node or host. The watch begins
 * with the node's start, because the node can fail while the creation of a bean waits for it.
 *
 * @param onFailure gets the exit code for the service manager
 */
record EndWatcher(PaxosServer server, IntConsumer onFailure) {
    private static final Logger LOG = Loggers.of(EndWatcher.class);

    void start() {
        var thread = new Thread(this::awaitEnd, "paxos-end");
        thread.setDaemon(false);
        thread.start();
    }

    void awaitEnd() {
        try {
            NodeEnd end = server.awaitEnd();
            if (end.failed()) {
                LOG.error(
                        "{}: the application has lost its node: {}",
                        server.node(),
                        PropertyWording.translate(end.reason()));
                onFailure.accept(server.needsOperator() ? StartFailures.EXIT_CODE : 1);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}

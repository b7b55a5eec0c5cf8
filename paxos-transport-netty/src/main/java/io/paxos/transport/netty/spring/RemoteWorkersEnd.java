// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.paxos.internal.facade.ClusterLink;
import io.paxos.transport.netty.client.PaxosClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/** Ends the workers of a client's tables when the context begins to close, and so before the beans that they use. */
record RemoteWorkersEnd(ApplicationContext context, PaxosClient client)
        implements ApplicationListener<ContextClosedEvent> {
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context) && client instanceof ClusterLink link) {
            link.finishWork();
        }
    }
}

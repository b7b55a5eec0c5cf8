// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.internal.node.client.ClientSession;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage.Attach;
import io.paxos.transport.netty.internal.wire.ClientMessage.Detach;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The attachments that only ask a node for the {@link SessionEvidence}. A link has at most one, and must not be the
 * session's home meanwhile. Runs on the event loop.
 */
final class EvidenceRequests {
    private final List<? extends NodeLink> links;
    private final Map<Integer, SessionId> sessionByLink = new HashMap<>();

    EvidenceRequests(List<? extends NodeLink> links) {
        this.links = links;
    }

    /** Does nothing if the link has an open request. */
    void ask(int link, SessionId session) {
        if (sessionByLink.putIfAbsent(link, session) == null) {
            links.get(link).send(new Attach(session, ClientSession.BOOT));
        }
    }

    boolean isOpen(int link, SessionId session) {
        return !sessionByLink.isEmpty() && session.equals(sessionByLink.get(link));
    }

    boolean isOpen(int link) {
        return sessionByLink.containsKey(link);
    }

    void end(int link) {
        SessionId session = sessionByLink.remove(link);
        if (session != null && links.get(link).isOpen()) {
            links.get(link).send(new Detach(session));
        }
    }

    void endAll() {
        List.copyOf(sessionByLink.keySet()).forEach(this::end);
    }
}

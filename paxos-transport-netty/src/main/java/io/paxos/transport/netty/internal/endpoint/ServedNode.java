// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.SessionId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A node whose log the endpoint serves: its only node, or one start of a host's replica. Thread-safe. */
final class ServedNode {
    final SessionGateway gateway;

    /** The log, or null if clients may not read it. */
    final @Nullable ServedLog log;

    final Quota quota;
    private final Set<Runnable> endWatchers = ConcurrentHashMap.newKeySet();
    private volatile boolean hasEnded;

    /** See {@link SessionQuota#reserve}. */
    interface Quota {
        boolean reserve(SessionUser user, SessionId session);
    }

    ServedNode(SessionGateway gateway, @Nullable ServedLog log, Quota quota) {
        this.gateway = gateway;
        this.log = log;
        this.quota = quota;
    }

    /** Returns whether a replica still runs, and is a member of its group. */
    boolean isServing() {
        return !hasEnded && !gateway.isRemoved();
    }

    /** Returns an action that removes the watcher. Check {@link #isServing} afterwards. */
    Runnable watchEnd(Runnable watcher) {
        endWatchers.add(watcher);
        return () -> endWatchers.remove(watcher);
    }

    void onEnded() {
        hasEnded = true;
        endWatchers.forEach(Runnable::run);
    }
}

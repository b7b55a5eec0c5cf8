// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.Founding;
import io.paxos.model.FoundingId;
import io.paxos.transport.netty.internal.client.RewindVerdict;
import io.paxos.transport.netty.internal.wire.ClientMessage.Routes;
import io.paxos.transport.netty.internal.wire.GroupRoute;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides whether the connected cluster continues the history that the client has seen. Runs on the event loop.
 *
 * <p>Another cluster does so only if a restore has created it. Otherwise it is <em>foreign</em>, and gets no calls. The
 * id of one log shows a restore. Hosts begin empty, so they stay foreign until one of their groups is restored.
 */
final class ClusterHistory {
    private static final Logger LOG = Loggers.of(ClusterHistory.class);

    private static final String LOSS =
            RewindVerdict.describeLoss("its nodes now belong to another cluster, which began empty, without a restore");

    private final String clientName;

    /** The cluster that has the client's history. */
    private FoundingId own = FoundingId.NONE;

    /** The connected cluster if it is foreign, or else none. */
    private FoundingId foreign = FoundingId.NONE;

    private boolean isLost;

    ClusterHistory(String clientName) {
        this.clientName = clientName;
    }

    boolean isForeign() {
        return !foreign.isNone();
    }

    /** Returns whether a node belongs to the client's own cluster, while the client is with a foreign one. */
    boolean isReturnOf(FoundingId founding) {
        return isForeign() && founding.equals(own);
    }

    /** Returns why all calls must fail, or null. */
    @Nullable
    String loss() {
        return isLost ? LOSS : null;
    }

    /** @param hasSeenState whether the client has received any result or answer */
    void onAdmitted(FoundingId founding, boolean isHost, boolean hasSeenState) {
        if (founding.isNone() || founding.equals(foreign)) {
            return;
        }
        if (own.isNone() || founding.equals(own) || !hasSeenState || (!isHost && Founding.isOfRestore(founding))) {
            adopt(founding);
        } else {
            foreign = founding;
            setLost(!isHost);
        }
    }

    /** Returns whether the client may use the routes. */
    boolean accepts(Routes routes) {
        if (!isForeign()) {
            return true;
        }
        List<FoundingId> logs = routes.groups().stream()
                .map(GroupRoute::founding)
                .filter(id -> !id.isNone())
                .toList();
        if (logs.stream().anyMatch(Founding::isOfRestore)) {
            adopt(foreign);
        } else if (!logs.isEmpty() && logs.size() == routes.groups().size() && routes.confirmation() != 0) {
            // A group without a log may be in a restore, and unconfirmed routes may be older than one.
            setLost(true);
        }
        return !isForeign();
    }

    private void adopt(FoundingId founding) {
        own = founding;
        foreign = FoundingId.NONE;
        isLost = false;
    }

    private void setLost(boolean value) {
        if (value && !isLost) {
            LOG.error("{}: all calls fail, because {}", clientName, LOSS);
        }
        isLost = value;
    }
}

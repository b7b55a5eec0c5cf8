// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.protocol.Backlog;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import java.util.TreeMap;

/** The {@link Backlog} of each link of a leader or candidate. */
final class Backlogs {
    private final long validMillis;
    private final TreeMap<NodeId, Backlog> byPeer = new TreeMap<>();

    Backlogs(Timing timing) {
        this.validMillis = timing.electionTimeoutMinMillis();
    }

    void report(NodeId peer, long nowMillis) {
        linkTo(peer, nowMillis).report(nowMillis);
    }

    void reportCongestion(Event.LinkCongested link, long nowMillis) {
        linkTo(link.peer(), nowMillis).reportCongestion(link.delayMillisMax(), nowMillis);
    }

    private Backlog linkTo(NodeId peer, long nowMillis) {
        byPeer.values().removeIf(backlog -> !backlog.excuses(nowMillis, nowMillis));
        return byPeer.computeIfAbsent(peer, absent -> new Backlog(validMillis));
    }

    /** See {@link Backlog#isMoving}. */
    boolean isMoving(NodeId peer, long sinceMillis, long nowMillis) {
        Backlog backlog = byPeer.get(peer);
        return backlog != null && backlog.isMoving(sinceMillis, nowMillis);
    }

    /** See {@link Backlog#excuses}. */
    boolean excuses(NodeId peer, long sinceMillis, long nowMillis) {
        Backlog backlog = byPeer.get(peer);
        return backlog != null && backlog.excuses(sinceMillis, nowMillis);
    }
}

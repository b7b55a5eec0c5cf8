// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import io.paxos.internal.model.Command;
import io.paxos.internal.protocol.Backlog;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Limits the commands that a node forwards over a slow link, once the other end has refused some.
 *
 * <p>Suppose B forwards ten large commands to the leader A, whose queue has space for one. After each refusal, B would
 * send all remaining commands again, while their first copies are still on the link. B's votes would wait behind an
 * ever longer queue. So B first lets the link drain, and then forwards in <em>rounds</em>. The first round carries one
 * chunk. Each round without a refusal doubles the bytes of the next one, until the limit ends.
 *
 * <p>Used only by the driver's thread.
 */
final class ForwardThrottle {
    /** The limit ends when a round may carry this many full chunks. */
    private static final int ROUND_CHUNKS_MAX = 16;

    private final long roundBytesMax;

    /** How long the link must be quiet to count as drained, and backlogged to count as slow. */
    private final long periodMillis;

    /** The backlog of the direction from this node to its hops. */
    private final Backlog backlog;

    /** The leader and the relays that have received commands since the leader changed. */
    private final Set<NodeId> hops = new TreeSet<>();

    private long backlogSinceMillis;
    private boolean isLimited;
    private long roundBytes;
    private long usedBytes;
    private long lastUseMillis;

    ForwardThrottle(int chunkBytesMax, Timing timing) {
        this.roundBytesMax = (long) ROUND_CHUNKS_MAX * chunkBytesMax;
        this.periodMillis = timing.electionTimeoutMinMillis();
        this.backlog = new Backlog(periodMillis);
    }

    void onLeaderChanged() {
        hops.clear();
        backlog.clear();
        isLimited = false;
    }

    void onForwarded(NodeId hop) {
        hops.add(hop);
    }

    /** Records that this node's data is still arriving at the peer. */
    void onOutboundBacklog(NodeId peer, long nowMillis) {
        if (hops.contains(peer)) {
            if (!hasBacklog(nowMillis)) {
                backlogSinceMillis = nowMillis;
            }
            backlog.report(nowMillis);
        }
    }

    /** Records that another member has refused forwarded commands. */
    void onRefused(long nowMillis) {
        if (hasBacklog(nowMillis) && (isLimited || nowMillis - backlogSinceMillis >= periodMillis)) {
            if (!isLimited) {
                lastUseMillis = nowMillis;
            }
            isLimited = true;
            roundBytes = 0;
            usedBytes = 0;
        }
    }

    /** Returns whether a chunk may be forwarded now, and counts it in that case. A small chunk always may. */
    boolean admit(List<Command> chunk, long nowMillis) {
        if (!isLimited) {
            return true;
        }
        long chunkBytes = chunk.stream().mapToLong(Command::encodedLength).sum();
        if (chunkBytes <= Backlog.SMALL_BYTES_MAX) {
            return true;
        }
        if (usedBytes >= roundBytes) {
            if (nowMillis - lastUseMillis < periodMillis || backlog.excuses(lastUseMillis, nowMillis)) {
                return false;
            }
            roundBytes = Math.max(1, 2 * usedBytes);
            usedBytes = 0;
        }
        isLimited = roundBytes < roundBytesMax && nowMillis - lastUseMillis < Backlog.DELAY_MILLIS_MAX;
        usedBytes += chunkBytes;
        lastUseMillis = nowMillis;
        return true;
    }

    private boolean hasBacklog(long nowMillis) {
        return backlog.excuses(nowMillis, nowMillis);
    }
}

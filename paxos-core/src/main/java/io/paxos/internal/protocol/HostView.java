// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Claim;
import io.paxos.internal.protocol.proposer.LeaderClock;
import io.paxos.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What the host of a replica knows about the other voters. The choice of values never depends on it.
 *
 * @param claims the claims of the other voters that run on a host whose beats arrive
 * @param lacksBeats whether the node has no host, and so must rely on its own heartbeats
 * @param load the load of this host and its peers
 * @param leaderOrder the hosts that should lead, best first; may be incomplete
 * @param needsPermit whether each canvass waits for {@link Event.ElectionPermitted}
 * @param unrecordedMillisMax after this idle time, a leader records its agreed time in a slot
 * @param dormantTime null unless the replica was dormant before this start
 */
public record HostView(
        SortedMap<NodeId, Claim> claims,
        boolean lacksBeats,
        Load load,
        List<NodeId> leaderOrder,
        boolean needsPermit,
        long unrecordedMillisMax,
        @Nullable DormantTime dormantTime) {
    /** For how many maximum election timeouts a claim excuses the silence of a replica that is awake. */
    public static final int EXCUSED_TIMEOUTS = 10;

    /** The view of a node that receives no beats. No claim replaces its heartbeats, and it needs every tick. */
    public static final HostView NONE = new HostView(
            Collections.emptySortedMap(), true, Load.LIGHT, List.of(), false, LeaderClock.UNRECORDED_MILLIS_MAX, null);

    private static final long UNRECORDED_MILLIS_PER_REPLICA = 2_000;

    /** The fractions of its multiples are evenly spread. */
    private static final double GOLDEN_RATIO = 1.618033988749895;

    /**
     * Returns a group's {@link #unrecordedMillisMax}. It grows with the host's replicas, so that less than one wakes
     * per second. The groups spread over the upper half of the bound, so that they do not wake together.
     */
    public static long unrecordedMillisMaxOf(int group, int replicas) {
        long boundMillis = Math.max(LeaderClock.UNRECORDED_MILLIS_MAX, UNRECORDED_MILLIS_PER_REPLICA * replicas);
        return boundMillis - (long) (group * GOLDEN_RATIO % 1 * (double) boundMillis / 2);
    }

    /** The last claim of a dormant replica, and a lower bound of the time for which its prefix has been chosen. */
    public record DormantTime(Claim claim, long millis) {}

    /**
     * How busy the hosts are.
     *
     * @param isCrowded whether many replicas are awake, so that heartbeats and ticks must be rare
     * @param isLagging whether threads or links have been late recently
     */
    public record Load(boolean isCrowded, boolean isLagging) {
        public static final Load LIGHT = new Load(false, false);

        private static final int LAG_FACTOR = 4;

        /** Lengthens a timeout while the hosts lag. */
        public long stretch(long timeout) {
            return isLagging ? LAG_FACTOR * timeout : timeout;
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.simulation.Regions;
import io.paxos.model.NodeId;
import java.util.Objects;
import java.util.SortedMap;

/** The distances between the nodes of {@link Regions}. */
@SuppressWarnings("ArrayRecordComponent") // Maps are not compared.
public record RegionMap(SortedMap<NodeId, Integer> regionByNode, long[][] roundTripMillis) {

    /** Returns the shortest round-trip time in which any node can reach a quorum of this size. */
    public long quorumRoundTripMillis(int size) {
        long best = Long.MAX_VALUE;
        for (long[] fromRegion : roundTripMillis) {
            long[] sorted = regionByNode.values().stream()
                    .mapToLong(to -> fromRegion[to])
                    .sorted()
                    .toArray();
            best = Math.min(best, sorted[size - 1]);
        }
        return best;
    }

    /** Returns the index of the node's region in {@link Regions#names}. */
    public int indexOf(NodeId node) {
        return Objects.requireNonNull(regionByNode.get(node));
    }

    public long oneWayMicros(NodeId from, NodeId to) {
        return 500 * roundTripMillis[indexOf(from)][indexOf(to)];
    }
}

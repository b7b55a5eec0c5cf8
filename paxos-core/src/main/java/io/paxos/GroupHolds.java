// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The names of a group's {@linkplain LogReader#hold holds}, by host in ascending order. Hosts without such holds are
 * left out. If a replica has more than 16 holds, one entry counts the others.
 *
 * @param reported the holds that each replica has reported
 * @param blocking the holds for which a move waits, because no majority could serve them without a leaving voter. The
 *     wait ends when their readers catch up, after a release, or when their last holder is dead. While another
 *     voter is down, the move can also wait for further reported holds
 * @param abandoned the holds whose last voter has left or lost its directory. Their readers may lose entries. The
 *     group's next move clears this map
 */
public record GroupHolds(
        Map<NodeId, List<String>> reported, Map<NodeId, List<String>> blocking, Map<NodeId, List<String>> abandoned) {

    public GroupHolds {
        reported = copyOf(reported);
        blocking = copyOf(blocking);
        abandoned = copyOf(abandoned);
    }

    private static Map<NodeId, List<String>> copyOf(Map<NodeId, List<String>> names) {
        Map<NodeId, List<String>> copy = new TreeMap<>(names);
        copy.replaceAll((host, ofHost) -> List.copyOf(ofHost));
        return copy.isEmpty() ? Map.of() : Collections.unmodifiableMap(copy);
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates one warning for each voter whose holds a group has abandoned. Not thread-safe. */
public final class AbandonedHoldWarnings {
    private Placement previous = Placement.EMPTY;

    /** Returns the warnings that are new since the previous call. */
    public List<String> poll(Placement placement) {
        if (placement.revision() == previous.revision()) {
            return List.of();
        }
        List<String> warnings = new ArrayList<>();
        placement
                .groupsChangedSince(previous)
                .forEach(number -> abandonedIn(placement.groups().get(number)).forEach((host, names) -> {
                    if (!names.equals(abandonedIn(previous.groups().get(number)).get(host))) {
                        warnings.add("group " + number + " has abandoned the holds " + names + " of " + host
                                + "; no other voter keeps their entries, so check their readers");
                    }
                }));
        previous = placement;
        return Collections.unmodifiableList(warnings);
    }

    private static Map<NodeId, List<String>> abandonedIn(@Nullable GroupRecord group) {
        GroupRecord.Log log = group == null ? null : group.log();
        return log == null ? Map.of() : log.abandonedHolds();
    }
}

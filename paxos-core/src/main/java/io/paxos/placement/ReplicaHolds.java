// SPDX-License-Identifier: Apache-2.0
package io.paxos.placement;

import io.paxos.model.HoldName;
import io.paxos.model.range.AllowedRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The holds of one replica's log, as the placement knows them.
 *
 * @param names the first names in ascending order. One further entry stands for all others, so that the placement stays
 *     small. Two replicas have the same such entry if they have the same remaining holds
 */
public record ReplicaHolds(List<String> names) {
    static final int NAMES_MAX = 32;

    private static final Pattern PRINTABLE = Pattern.compile("[ -~]{1,64}");

    public static final ReplicaHolds NONE = new ReplicaHolds(List.of());

    public ReplicaHolds {
        AllowedRange.require("holds", names.size(), 0, NAMES_MAX + 1);
        if (!names.stream().allMatch(PRINTABLE.asMatchPredicate())) {
            throw new IllegalArgumentException("holds: a name must have 1 to 64 printable ASCII characters");
        }
        names = List.copyOf(names);
    }

    public static ReplicaHolds of(Collection<HoldName> holds) {
        if (holds.isEmpty()) {
            return NONE;
        }
        List<String> all = holds.stream().map(HoldName::text).sorted().toList();
        if (all.size() <= NAMES_MAX) {
            return new ReplicaHolds(all);
        }
        List<String> named = new ArrayList<>(all.subList(0, NAMES_MAX));
        List<String> others = all.subList(NAMES_MAX, all.size());
        // The JDK specifies the hash code of a list of strings, so all hosts compute the same one.
        named.add(String.format(Locale.ROOT, "%d more #%08x", others.size(), others.hashCode()));
        return new ReplicaHolds(named);
    }
}

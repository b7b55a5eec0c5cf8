// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The groups whose replica has failed on one host. The placement stores them as the text of a reserved service, so
 * hosts that do not know it still apply it.
 *
 * @param lowest the first of these groups in ascending order, as far as the text has space
 */
public record FailedReplicas(int count, List<Integer> lowest) {
    /** The name of the reserved service. */
    public static final String SERVICE = "paxos.failed";

    public static final FailedReplicas NONE = new FailedReplicas(0, List.of());

    private static final int LISTED_MAX = 32;

    public FailedReplicas {
        lowest = List.copyOf(lowest);
    }

    public static FailedReplicas of(SortedSet<Integer> groups) {
        return groups.isEmpty()
                ? NONE
                : new FailedReplicas(
                        groups.size(), groups.stream().limit(LISTED_MAX).toList());
    }

    /** Returns the failures in the text, or {@link #NONE} if the text is null or malformed. */
    static FailedReplicas parse(@Nullable String text) {
        if (text == null || !text.matches("\\d{1,7}(,\\d{1,7})+")) {
            return NONE;
        }
        List<Integer> numbers =
                Stream.of(text.split(",", -1)).map(Integer::valueOf).toList();
        return new FailedReplicas(numbers.get(0), numbers.subList(1, numbers.size()));
    }

    /** Stores the failures among a host's services, unless there are none or no service is free. */
    public void addTo(SortedMap<String, String> services) {
        if (count > 0 && services.size() < HostRecord.SERVICES_MAX) {
            services.put(
                    SERVICE, count + lowest.stream().map(group -> "," + group).collect(Collectors.joining()));
        }
    }

    /** Returns whether the group is listed, or may be among those that the list omits. */
    public boolean mayInclude(int group) {
        return lowest.contains(group) || (count > lowest.size() && group > lowest.get(lowest.size() - 1));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.ClusterId;
import java.util.Collection;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Names one group of a cluster, as in {@code orders.g7of12}. The group's directories and backups carry this name as
 * their cluster name. So no group opens or restores the data of another one.
 *
 * @param cluster the name of the whole cluster, with at most {@link #CLUSTER_LENGTH_MAX} characters
 * @param group the group's number, from 1
 * @param hashSlotGroups how many groups shared the hash slots at the founding. Keys are never routed by it
 */
public record GroupName(ClusterId cluster, int group, int hashSlotGroups) {
    /** Maximum length of the name of a cluster with groups. */
    public static final int CLUSTER_LENGTH_MAX = 48;

    private static final Pattern FORM = Pattern.compile("(.{1,48})\\.g([1-9]\\d{0,6})of(0|[1-9]\\d{0,4})");

    public GroupName {
        AllowedRange.require("cluster name", cluster.name().length(), "characters", 1, CLUSTER_LENGTH_MAX);
        AllowedRange.require("group", group, 1, 9_999_999);
        AllowedRange.require("groups", hashSlotGroups, 0, 99_999);
    }

    /** Returns the group that a directory or a backup names, or empty if it belongs to a cluster with one log. */
    public static Optional<GroupName> parse(ClusterId name) {
        Matcher parts = FORM.matcher(name.name());
        return parts.matches()
                ? Optional.of(new GroupName(
                        new ClusterId(parts.group(1)),
                        Integer.parseInt(parts.group(2)),
                        Integer.parseInt(parts.group(3))))
                : Optional.empty();
    }

    /** Returns {@code group 1}, {@code groups 1, 2, 3}, or {@code groups 1, 2 and 5 more}. */
    public static String describeAll(Collection<Integer> groups, int namedMax) {
        String named = groups.stream().limit(namedMax).map(String::valueOf).collect(Collectors.joining(", "));
        String more = groups.size() > namedMax ? " and " + (groups.size() - namedMax) + " more" : "";
        return (groups.size() == 1 ? "group " : "groups ") + named + more;
    }

    /** Returns the cluster name of the group's replicas. */
    public ClusterId toClusterId() {
        return new ClusterId(toString());
    }

    @Override
    public String toString() {
        return cluster + ".g" + group + "of" + hashSlotGroups;
    }
}

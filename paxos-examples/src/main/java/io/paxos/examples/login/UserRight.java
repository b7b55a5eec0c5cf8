// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.transport.netty.ClientRight;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A user's right, and the groups that it covers: {@code write}, or {@code write:1-3,7}. The groups are part of the
 * word, so a release that does not know them rejects the users file.
 *
 * @param groups ascending ranges with gaps between them; empty if the right covers everything
 */
public record UserRight(ClientRight level, List<GroupRange> groups) {
    /** The right of every client of a server without users. */
    public static final UserRight EVERYTHING = new UserRight(ClientRight.ADMIN, List.of());

    private static final Pattern RANGE = Pattern.compile("(\\d{1,7})(?:-(\\d{1,7}))?");
    private static final String WRONG_GROUPS = "the groups of a right are numbers or ascending ranges from 1 to "
            + PlacementSettings.GROUP_NUMBER_MAX + ", without spaces, as in write:1-3,7";

    /** Consecutive groups, including both ends. */
    public record GroupRange(int first, int last) {
        public GroupRange {
            checkArgument(first >= 1 && last >= first && last <= PlacementSettings.GROUP_NUMBER_MAX, WRONG_GROUPS);
        }

        @Override
        public String toString() {
            return first == last ? Integer.toString(first) : first + "-" + last;
        }
    }

    public UserRight {
        groups = merge(groups);
    }

    private static List<GroupRange> merge(List<GroupRange> ranges) {
        List<GroupRange> merged = new ArrayList<>();
        for (GroupRange next : ranges.stream()
                .sorted(Comparator.comparingInt(GroupRange::first))
                .toList()) {
            GroupRange previous = merged.isEmpty() ? null : merged.get(merged.size() - 1);
            if (previous == null || next.first > previous.last + 1) {
                merged.add(next);
            } else {
                merged.set(merged.size() - 1, new GroupRange(previous.first, Math.max(previous.last, next.last)));
            }
        }
        return List.copyOf(merged);
    }

    /** @throws IllegalArgumentException without the word, which may be a misplaced password */
    static UserRight parse(String word) {
        String[] parts = word.split(":", 2);
        ClientRight level = Stream.of(ClientRight.values())
                .filter(right -> right.name().equalsIgnoreCase(parts[0]))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the right must be read, write or admin"));
        List<GroupRange> ranges = parts.length == 1
                ? List.of()
                : Stream.of(parts[1].split(",", -1)).map(UserRight::parseRange).toList();
        return new UserRight(level, ranges);
    }

    private static GroupRange parseRange(String text) {
        Matcher range = RANGE.matcher(text);
        checkArgument(range.matches(), WRONG_GROUPS);
        int first = Integer.parseInt(range.group(1));
        return new GroupRange(first, range.group(2) == null ? first : Integer.parseInt(range.group(2)));
    }

    /** Returns whether the right covers only some groups. */
    public boolean isLimited() {
        return !groups.isEmpty();
    }

    /** Returns whether the right covers the group's root. So a split neither widens nor narrows a user's access. */
    public boolean covers(int group, ClusterLayout layout) {
        return covers(layout.rootOf(group));
    }

    /** Returns the ranges that name children of splits, and no other group. They grant nothing. */
    List<GroupRange> idleRanges(ClusterLayout layout) {
        List<GroupRange> idle = new ArrayList<>();
        for (GroupRange range : groups) {
            List<Integer> named = layout.groups().stream()
                    .map(GroupLayout::number)
                    .filter(group -> range.first <= group && group <= range.last)
                    .toList();
            if (!named.isEmpty() && named.stream().noneMatch(group -> covers(group, layout))) {
                idle.add(range);
            }
        }
        return idle;
    }

    public boolean covers(int group) {
        return covers(group, group);
    }

    private boolean covers(int first, int last) {
        return !isLimited() || groups.stream().anyMatch(range -> range.first <= first && last <= range.last);
    }

    /** Returns whether this right allows everything that the other one allows. */
    public boolean includes(UserRight other) {
        return level.includes(other.level)
                && (other.isLimited()
                        ? other.groups.stream().allMatch(range -> covers(range.first, range.last))
                        : !isLimited());
    }

    /** Returns the word in the users file. */
    @Override
    public String toString() {
        return isLimited()
                ? groups.stream().map(GroupRange::toString).collect(Collectors.joining(",", level + ":", ""))
                : level.toString();
    }
}

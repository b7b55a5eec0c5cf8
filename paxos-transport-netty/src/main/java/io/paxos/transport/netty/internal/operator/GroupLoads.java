// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import static io.paxos.transport.netty.internal.operator.MemberListing.ABSENT;

import io.paxos.ClusterLayout;
import io.paxos.GroupLayout;
import io.paxos.PaxosHost;
import io.paxos.internal.facade.host.GroupSplit;
import io.paxos.internal.facade.host.HostMetrics;
import io.paxos.internal.facade.host.PlacementLayout;
import io.paxos.transport.netty.internal.report.GroupRates;
import io.paxos.transport.netty.internal.report.InfoParser;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The fields of a group listing that concern splits. The server writes them, and the command line reads them. */
public final class GroupLoads {

    private static final String RATE = "commands_per_s";
    private static final String BOUNDARY = "splitting_at";
    private static final String NEXT = "split_next";

    /** Begins the name of a summary field whose value is a sentence. The parent's number follows. */
    private static final String NOTE = "split_of_";

    private GroupLoads() {}

    /** Adds each group's size, load and split. A host knows the load only of its own replicas. */
    static MemberListing addTo(MemberListing groups, PaxosHost<?> host, GroupRates rates) {
        ClusterLayout layout = host.layout();
        Map<Integer, String> loads = new HashMap<>();
        host.runningGroups()
                .forEach(own -> rates.commandsPerSecond(own.node())
                        .ifPresent(rate -> loads.put(own.number(), Long.toString(Math.round(rate)))));
        Map<Integer, GroupSplit> splits = new HashMap<>();
        PlacementLayout.of(layout).splits().stream()
                .filter(GroupSplit::isInProgress)
                .forEach(split -> splits.put(split.parent(), split));
        Map<Integer, Long> sizes = new HashMap<>();
        Map<String, String> notes = new LinkedHashMap<>();
        List<Map<String, String>> rows = new ArrayList<>();
        for (Map<String, String> known : groups.members()) {
            int number = Integer.parseInt(known.get("group"));
            long bytes = HostMetrics.of(host.metrics())
                    .stateBytes(number)
                    .orElseGet(() -> layout.reportedStateBytes(number));
            sizes.put(number, bytes);
            Optional<GroupSplit> split = Optional.ofNullable(splits.get(number));
            Map<String, String> row = new LinkedHashMap<>(known);
            row.put("bytes", Long.toString(bytes));
            row.put(RATE, loads.getOrDefault(number, ABSENT));
            row.put(
                    BOUNDARY,
                    split.map(each -> Integer.toString(each.hashSlots().first()))
                            .orElse(ABSENT));
            rows.add(row);
            split.flatMap(GroupSplit::progress)
                    .or(() -> layout.splitFailure(number)
                            .map(reason -> "the last split of group " + number + " was cancelled: " + reason))
                    .ifPresent(note ->
                            notes.put(NOTE + number, note.replace("%", "%25").replace(" ", "%20")));
        }
        Map<String, String> summary = new LinkedHashMap<>(groups.summary());
        summary.put(
                NEXT,
                layout.groups().stream()
                        .filter(group -> group.hashSlotCount() > 1 && !splits.containsKey(group.number()))
                        .filter(group -> group.state() != GroupLayout.State.STOPPED)
                        .max(Comparator.comparingLong((GroupLayout group) -> sizes.getOrDefault(group.number(), 0L))
                                .thenComparingInt(GroupLayout::hashSlotCount))
                        .map(group -> Integer.toString(group.number()))
                        .orElse(ABSENT));
        summary.putAll(notes);
        return new MemberListing(summary, rows);
    }

    /** Returns whether the listing lacks the load of a group. */
    public static boolean lacksLoad(MemberListing groups) {
        return groups.members().stream().anyMatch(row -> ABSENT.equals(row.get(RATE)));
    }

    /** Returns the listing with the missing loads that the listings of other hosts contain. */
    public static MemberListing withLoadsOf(MemberListing groups, List<MemberListing> others) {
        Map<String, String> loads = new HashMap<>();
        others.stream()
                .flatMap(other -> other.members().stream())
                .filter(row -> !row.getOrDefault(RATE, ABSENT).equals(ABSENT))
                .forEach(row -> loads.put(row.get("group"), row.get(RATE)));
        List<Map<String, String>> rows = new ArrayList<>();
        for (Map<String, String> known : groups.members()) {
            Map<String, String> row = new LinkedHashMap<>(known);
            row.replace(RATE, ABSENT, loads.getOrDefault(row.get("group"), ABSENT));
            rows.add(row);
        }
        return new MemberListing(groups.summary(), rows);
    }

    /** Returns a sentence for each split that runs or was cancelled, and one that names the next group to split. */
    public static List<String> notesOf(MemberListing groups) {
        List<String> notes = new ArrayList<>();
        groups.summary().forEach((name, value) -> {
            if (name.startsWith(NOTE)) {
                notes.add(value.replace("%20", " ").replace("%25", "%"));
            }
        });
        String next = groups.summary().getOrDefault(NEXT, ABSENT);
        if (!next.equals(ABSENT)) {
            notes.add("the largest group that can split is " + next + ": paxos-kv group split " + next);
        }
        return notes;
    }

    /** Returns the boundary of the group's split in progress, or else the middle of its range, if it has one. */
    public static OptionalLong boundaryOf(MemberListing groups, long group) {
        for (Map<String, String> row : groups.members()) {
            String[] bounds = row.getOrDefault("slots", ABSENT).split("-", 2);
            long first = InfoParser.number(bounds[0]).orElse(0);
            long count = InfoParser.number(bounds[bounds.length - 1]).orElse(0) - first + 1;
            if (Long.toString(group).equals(row.get("group")) && count > 1) {
                return OptionalLong.of(
                        InfoParser.number(row.getOrDefault(BOUNDARY, ABSENT)).orElse(first + count / 2));
            }
        }
        return OptionalLong.empty();
    }
}

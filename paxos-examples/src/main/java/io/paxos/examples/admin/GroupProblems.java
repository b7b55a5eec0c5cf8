// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.transport.netty.internal.report.InfoFields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Combines what several hosts report about the groups that lack a voter or a leader. */
final class GroupProblems {
    private static final Pattern FIELD = Pattern.compile("impaired_(\\d{1,7})");

    /** @param leader {@link InfoFields#ABSENT} if the group has none, and {@code ?} if no answer names it */
    private record ImpairedGroup(String leader, String voters, Set<String> problems) {}

    private final Map<String, InfoFields> hosts = new LinkedHashMap<>();
    private final SortedMap<Integer, ImpairedGroup> groups = new TreeMap<>();

    GroupProblems(List<InfoFields> answers) {
        answers.stream()
                .filter(host -> host.has("layout_revision"))
                .forEach(host -> hosts.put(host.text("node"), host));
        Map<Integer, String> voters = new TreeMap<>();
        for (InfoFields host : hosts.values()) {
            for (String field : host.values().keySet()) {
                Matcher name = FIELD.matcher(field);
                if (name.matches()) {
                    voters.putIfAbsent(
                            Integer.valueOf(name.group(1)), host.parts(field).text("voters"));
                }
            }
        }
        voters.forEach(this::add);
    }

    /** If any voter of the group has answered, only its voters count. Another host may just be partitioned. */
    private void add(int group, String voters) {
        String field = "impaired_" + group;
        List<InfoFields> ofVoters = Stream.of(voters.split(" "))
                .flatMap(id -> Stream.ofNullable(hosts.get(id)))
                .toList();
        Set<String> problems = new LinkedHashSet<>();
        String leader = InfoFields.ABSENT;
        for (InfoFields host : ofVoters.isEmpty() ? hosts.values() : ofVoters) {
            InfoFields parts = host.parts(field);
            if (host.has(field)) {
                problems.addAll(List.of(parts.text("problems").split("; ")));
            }
            if (parts.has("leader") && !denies(parts.text("leader"), field)) {
                leader = parts.text("leader");
            } else if (!host.has(field) && leader.equals(InfoFields.ABSENT) && listsAllLeaderless(host)) {
                leader = "?";
            }
        }
        if (!leader.equals(InfoFields.ABSENT)) {
            problems.removeAll(Set.of("no leader", "no majority"));
        }
        if (!problems.isEmpty()) {
            groups.put(group, new ImpairedGroup(leader, voters.replace(' ', ','), problems));
        }
    }

    private boolean denies(String leader, String field) {
        InfoFields own = hosts.get(leader);
        return own != null && own.has(field) && !own.parts(field).text("leader").equals(leader);
    }

    private static boolean listsAllLeaderless(InfoFields host) {
        return host.number("groups").orElse(0) > 0
                && host.number("groups_without_leader").orElse(0) <= listed(host);
    }

    private static long listed(InfoFields host) {
        return host.values().keySet().stream().filter(FIELD.asMatchPredicate()).count();
    }

    boolean lacksLeader() {
        return groups.values().stream().anyMatch(group -> group.leader.equals(InfoFields.ABSENT));
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        groups.forEach((number, group) -> lines.add("group " + number + ": " + String.join("; ", group.problems)
                + (group.voters.isEmpty() ? "" : " (leader " + group.leader + ", voters " + group.voters + ")")));
        if (hosts.values().stream()
                .anyMatch(host -> host.number("groups_impaired").orElse(0) > listed(host))) {
            lines.add("further groups lack a voter or a leader; run group list");
        }
        return lines;
    }
}

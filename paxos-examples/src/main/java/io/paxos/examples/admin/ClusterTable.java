// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.TextTable;
import io.paxos.model.FoundingId;
import io.paxos.transport.netty.internal.report.InfoFields;
import io.paxos.transport.netty.internal.report.Voters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Combines the answers of several nodes into the table and the exit code of {@code paxos-kv status}. */
final class ClusterTable {
    private static final int EXIT_CODE_SOME_NOT_READY = 3;
    private static final int EXIT_CODE_NO_LEADER = 4;
    private static final int EXIT_CODE_NOT_RESTARTABLE = 5;
    private static final List<String> HEADINGS = List.of("node", "role", "ready", "applied", "lag", "tls", "reasons");
    private static final List<String> HOST_HEADINGS =
            List.of("host", "state", "zone", "ready", "groups", "leads", "tls", "reasons");
    private static final Set<String> RIGHT_ALIGNED = Set.of("applied", "lag", "groups", "leads");

    private final List<InfoAnswer> answers;
    private final List<InfoFields> nodes;
    /** The answer with the newest membership. */
    private final InfoFields newest;

    /** The answer with the newest layout. It has no fields unless the cluster has groups. */
    private final InfoFields layout;

    private final GroupProblems groups;

    ClusterTable(List<InfoAnswer> answers) {
        this.answers = answers;
        this.nodes = answers.stream()
                .filter(InfoAnswer::isAnswered)
                .map(InfoAnswer::info)
                .toList();
        this.newest = highest("membership_version", nodes.stream());
        this.layout = highest("layout_revision", nodes.stream().filter(node -> node.has("layout_revision")));
        this.groups = new GroupProblems(nodes);
    }

    private static InfoFields highest(String field, Stream<InfoFields> nodes) {
        return nodes.max(Comparator.comparingLong(node -> node.number(field).orElse(0)))
                .orElse(new InfoFields(Map.of()));
    }

    int exitCode() {
        if (hasGroups()
                ? layout.number("layout_revision").orElse(0) == 0 || groups.lacksLeader()
                : nodes.stream().noneMatch(node -> node.has("leader"))) {
            return EXIT_CODE_NO_LEADER;
        }
        if (!answers.stream().allMatch(answer -> answer.info().isYes("ready"))
                || nodes.stream().anyMatch(ClusterTable::withholdsState)) {
            return EXIT_CODE_SOME_NOT_READY;
        }
        return restartObstacles().isEmpty() ? 0 : EXIT_CODE_NOT_RESTARTABLE;
    }

    /** A host stays ready while it serves any other group. */
    private static boolean withholdsState(InfoFields node) {
        return node.text("reason_codes").contains("state_withheld");
    }

    /** Like the other exit codes, this concerns only the listed nodes. */
    private List<String> restartObstacles() {
        Set<String> listed = nodes.stream().map(node -> node.text("node")).collect(Collectors.toSet());
        return nodes.stream()
                .flatMap(node -> new Voters(node).restartObstacles(listed::contains).stream())
                .distinct()
                .toList();
    }

    /**
     * Returns whether the nodes differ in the cluster's name, or in the id that their cluster received at its
     * bootstrap (founding). A node that has no such id yet may still join any cluster of its name.
     */
    boolean mixesClusters() {
        Stream<String> names =
                nodes.stream().filter(node -> node.has("cluster")).map(node -> node.text("cluster"));
        Stream<String> foundings = nodes.stream()
                .map(node -> node.text("founding"))
                .filter(id -> !id.equals(InfoFields.ABSENT) && !id.equals(FoundingId.NONE.toString()));
        return names.distinct().count() > 1 || foundings.distinct().count() > 1;
    }

    private boolean hasGroups() {
        return layout.has("layout_revision");
    }

    List<String> lines() {
        List<String> lines = hasGroups() ? hostLines() : nodeLines();
        if (exitCode() == EXIT_CODE_NOT_RESTARTABLE) {
            lines.add("restart no node now: " + String.join("; ", restartObstacles()));
        }
        return lines.stream().map(PlainText::oneLine).toList();
    }

    /** Has a line for each host of the cluster, also for those that were not asked. */
    private List<String> hostLines() {
        List<String> missing = layout.values().keySet().stream()
                .filter(name -> name.matches("host_n\\d+"))
                .map(name -> name.substring("host_".length()))
                .collect(Collectors.toCollection(ArrayList::new));
        nodes.forEach(node -> missing.remove(node.text("node")));
        String failedHost = missing.size() == 1 && answers.size() == nodes.size() + 1 ? missing.remove(0) : "?";
        List<List<String>> rows = new ArrayList<>(List.of(HOST_HEADINGS));
        for (InfoAnswer answer : answers) {
            InfoFields host = answer.info();
            rows.add(
                    answer.isAnswered()
                            ? hostRow(host.text("node"), host.isYes("ready") ? "yes" : "no", host.tls(), host.reasons())
                            : hostRow(failedHost, "no", "-", answer.failure()));
        }
        for (String id : missing) {
            boolean isReached = layout.parts("host_" + id).isYes("reachable");
            rows.add(hostRow(id, "-", "-", (isReached ? "reachable" : "unreachable") + " from " + layout.text("node")));
        }
        List<String> lines = align(rows);
        lines.addAll(groups.lines());
        return lines;
    }

    private List<String> hostRow(String id, String ready, String tls, String reasons) {
        InfoFields host = layout.parts("host_" + id);
        return List.of(
                id,
                host.text("state"),
                layout.text("zone_" + id),
                ready,
                host.text("replicas"),
                host.text("leads"),
                tls,
                reasons);
    }

    private List<String> nodeLines() {
        List<String> missing = new ArrayList<>(newest.members());
        nodes.forEach(node -> missing.remove(node.text("node")));
        // If the list has one address per member and only one fails, that address belongs to the missing member.
        String failedNode = missing.size() == 1 && answers.size() == nodes.size() + 1 ? missing.remove(0) : "?";
        List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
        for (InfoAnswer answer : answers) {
            rows.add(
                    answer.isAnswered()
                            ? row(answer.info())
                            : List.of(failedNode, "-", "no", "-", "-", "-", answer.failure()));
        }
        List<String> lines = align(rows);
        if (!missing.isEmpty()) {
            lines.add("other members, as " + newest.text("node") + " sees them: "
                    + missing.stream()
                            .map(id -> id + (newest.reaches(id) ? " reachable" : " unreachable"))
                            .collect(Collectors.joining(", ")));
        }
        return lines;
    }

    private List<String> row(InfoFields node) {
        return List.of(
                node.text("node"),
                node.role(),
                node.isYes("ready") ? "yes" : "no",
                node.text("applied_slot"),
                lag(node),
                node.tls(),
                node.reasons());
    }

    /** Returns the distance to the highest chosen slot that any node reports. An isolated node cannot know its lag. */
    private String lag(InfoFields node) {
        OptionalLong applied = node.number("applied_slot");
        if (applied.isEmpty() || mixesClusters()) {
            return InfoFields.ABSENT;
        }
        long highestChosenSlot = nodes.stream()
                .mapToLong(each -> each.number("known_chosen_slot").orElse(0)
                        + each.number("lag_slots").orElse(0))
                .max()
                .orElse(0);
        return Long.toString(Math.max(0, highestChosenSlot - applied.getAsLong()));
    }

    private static List<String> align(List<List<String>> rows) {
        List<String> headings = rows.get(0);
        return new ArrayList<>(TextTable.align(rows, column -> RIGHT_ALIGNED.contains(headings.get(column))));
    }
}

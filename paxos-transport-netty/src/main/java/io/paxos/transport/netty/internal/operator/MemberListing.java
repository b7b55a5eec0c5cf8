// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import io.paxos.MemberStatus;
import io.paxos.MembershipStatus;
import io.paxos.internal.base.LibraryVersion;
import io.paxos.internal.base.TextTable;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.netty.internal.report.InfoParser;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members, the hosts or the groups as text. As in Redis's {@code CLIENT LIST}, each line consists of {@code
 * name=value} fields.
 *
 * @param summary the first line, which describes the membership
 * @param members the other lines, one for each member
 */
public record MemberListing(Map<String, String> summary, List<Map<String, String>> members) {

    static final String ABSENT = "-";
    private static final String LOST = "lost";
    private static final int HOLDS_SHOWN_MAX = 16;

    /**
     * Describes the membership as one node sees it.
     *
     * @param confirmed whether a quorum has confirmed that the node is up to date
     * @param configured provides the addresses that the node has not learned
     */
    static MemberListing of(DetailedStatus status, boolean confirmed, Map<NodeId, String> configured) {
        MembershipStatus membership = status.membership();
        Map<String, String> summary = new LinkedHashMap<>();
        summary.put("version", Long.toString(membership.version()));
        summary.put("complete", yesOrNo(membership.complete()));
        summary.put(
                "quorums",
                membership.quorums() instanceof QuorumSystem.FlexibleSizes sizes
                        ? sizes.phase1() + "," + sizes.phase2()
                        : "majority");
        summary.put("leader", status.leader().map(NodeId::toString).orElse("none"));
        summary.put("seen_by", status.node().toString());
        summary.put("confirmed", yesOrNo(confirmed));
        summary.put("library", LibraryVersion.TEXT);
        if (status.isRetentionLocal()) {
            summary.put("retention", "local");
        }
        List<String> holds = status.holds();
        if (!holds.isEmpty()) {
            String shown = holds.stream().limit(HOLDS_SHOWN_MAX).collect(Collectors.joining(","));
            summary.put("holds", holds.size() > HOLDS_SHOWN_MAX ? shown + ",..." : shown);
        }
        return new MemberListing(
                summary,
                membership.members().stream()
                        .map(member -> fieldsOf(member, configured))
                        .toList());
    }

    private static Map<String, String> fieldsOf(MemberStatus member, Map<NodeId, String> configured) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("node", member.node().toString());
        boolean isWitness = member.isWitness() && member.role() == MemberStatus.Role.VOTER;
        fields.put("role", isWitness ? "witness" : member.role().name().toLowerCase(Locale.ROOT));
        fields.put("address", member.address().orElse(configured.getOrDefault(member.node(), ABSENT)));
        fields.put("reachable", yesOrNo(member.reachable()));
        fields.put("lag_slots", textOf(member.lagSlots()));
        fields.put("silent_ms", textOf(member.silentMillis()));
        fields.put(
                "snapshot",
                member.snapshotPercent().isEmpty()
                        ? ABSENT
                        : member.snapshotPercent().getAsInt() + "%");
        fields.put(
                "incarnation", member.incarnation().map(Incarnation::toString).orElse(ABSENT));
        fields.put("vote", member.hasLostVote() ? LOST : yesOrNo(member.role() != MemberStatus.Role.LEARNER));
        fields.put(
                "release",
                member.release().isEmpty()
                        ? ABSENT
                        : Integer.toString(member.release().getAsInt()));
        return fields;
    }

    static String yesOrNo(boolean value) {
        return value ? "yes" : "no";
    }

    private static String textOf(OptionalLong number) {
        return number.isEmpty() ? ABSENT : Long.toString(number.getAsLong());
    }

    /** Returns the summary, and one line for each member. */
    public List<String> lines() {
        return Stream.concat(Stream.of(summary), members.stream())
                .map(MemberListing::lineOf)
                .toList();
    }

    private static String lineOf(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + field.getValue())
                .collect(Collectors.joining(" "));
    }

    /** Reverses {@link #lines}. Returns empty for any other text. */
    public static Optional<MemberListing> parse(List<String> lines) {
        if (lines.size() < 2 || !lines.get(0).startsWith("version=")) {
            return Optional.empty();
        }
        List<Map<String, String>> parsed =
                lines.stream().map(MemberListing::parseLine).toList();
        return Optional.of(new MemberListing(parsed.get(0), parsed.subList(1, parsed.size())));
    }

    private static Map<String, String> parseLine(String line) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String field : line.split(" ", -1)) {
            String[] parts = field.split("=", 2);
            fields.put(parts[0], parts.length == 2 ? parts[1] : ABSENT);
        }
        return fields;
    }

    public long version() {
        return InfoParser.number(summary.getOrDefault("version", "")).orElse(0);
    }

    public boolean isConfirmed() {
        return "yes".equals(summary.get("confirmed"));
    }

    /** Returns the ids of all members, including departing ones whose removal is not complete yet. */
    public List<String> nodes() {
        return members.stream()
                .map(member -> member.getOrDefault("node", ABSENT))
                .toList();
    }

    /** Names the server that has answered, for the end of the first line. Versions before 0.4.0 report no version. */
    public String source() {
        return "as seen by " + summary.get("seen_by")
                + (summary.containsKey("library") ? " with library " + summary.get("library") : "")
                + (isConfirmed() ? "" : " (may be out of date: no quorum has confirmed it)");
    }

    /** Prints the summary and a table of the members. */
    public void print(PrintWriter out) {
        out.println("version " + version() + ("yes".equals(summary.get("complete")) ? "" : " (not complete)")
                + ", quorums " + summary.get("quorums") + ", leader " + summary.get("leader") + ", " + source());
        printTable(out);
        for (Map<String, String> member : members) {
            if (LOST.equals(member.get("vote"))) {
                String node = member.get("node");
                out.println(node + " has lost its vote, because it runs on a new directory: start it with --join"
                        + " or join(true), and run `member replace " + node + "`");
            }
        }
        out.flush();
    }

    /** Prints the lines after the summary, with a heading. */
    public void printTable(PrintWriter out) {
        List<String> names = List.copyOf(members.get(0).keySet());
        List<List<String>> rows = new ArrayList<>();
        rows.add(names.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList());
        for (Map<String, String> member : members) {
            rows.add(names.stream()
                    .map(name -> member.getOrDefault(name, ABSENT))
                    .toList());
        }
        TextTable.align(rows, column -> false).forEach(out::println);
    }
}

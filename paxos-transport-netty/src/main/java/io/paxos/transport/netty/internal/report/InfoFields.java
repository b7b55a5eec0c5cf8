// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The parsed fields of an {@code INFO} reply. Any field can be absent, because the node may still be starting or may
 * run an older release.
 */
public record InfoFields(Map<String, String> values) {
    /** The placeholder for an absent or unknown value. */
    public static final String ABSENT = "-";

    public static InfoFields parse(String info) {
        return of(InfoParser.fields(info));
    }

    private static InfoFields of(Map<String, String> values) {
        values.values().removeIf("none"::equals);
        return new InfoFields(values);
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    public String text(String name) {
        return values.getOrDefault(name, ABSENT);
    }

    public boolean isYes(String name) {
        return text(name).equals("yes");
    }

    public OptionalLong number(String name) {
        return InfoParser.number(text(name));
    }

    /** Parses a field of the form {@code a=1,b=2}. */
    public InfoFields parts(String name) {
        return of(InfoParser.parts(text(name)));
    }

    /** Returns the ids of all members, including the reporting node. */
    public List<String> members() {
        return values.keySet().stream()
                .filter(name -> name.matches("peer_n\\d+"))
                .map(name -> name.substring("peer_".length()))
                .toList();
    }

    public boolean reaches(String member) {
        return !text("peer_" + member).endsWith("unreachable");
    }

    public String role() {
        boolean isWitnessHost = parts("host_" + text("node")).isYes("witness"); // It may lead the placement.
        if (isWitnessHost
                || (text("role").equals("follower")
                        && parts("member_" + text("node")).isYes("witness"))) {
            return "witness";
        }
        return text("role").equals("leading") ? "leader" : text("role").replace('_', '-');
    }

    public String reasons() {
        return values.getOrDefault("reasons", "");
    }

    /** Returns whether the open connections to other members use TLS: {@code yes}, {@code partly} or {@code no}. */
    public String tls() {
        if (!has("member_tls") || text("member_tls").equals("off")) {
            return "no";
        }
        List<String> links =
                members().stream().map(member -> text("tls_" + member)).toList();
        if (links.contains("no")) {
            return links.contains("yes") ? "partly" : "no";
        }
        return links.contains("yes") || !links.contains("not connected") ? "yes" : ABSENT;
    }
}

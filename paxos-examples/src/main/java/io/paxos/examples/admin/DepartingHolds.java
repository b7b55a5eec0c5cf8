// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.examples.cli.ClusterOption;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.operator.MemberListing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds the holds on the nodes that a change removes. A removed node no longer serves its log, and may be the only one
 * with the entries that a reader lacks.
 *
 * @param held describes the holds of each departing node that has some
 * @param unchecked the departing nodes that were not asked, or have not answered
 */
record DepartingHolds(List<String> held, List<String> unchecked) {

    /** @param edit a valid change in the syntax of {@code MEMBER} */
    static DepartingHolds find(List<String> edit, MemberListing before, CommandPorts ports) {
        List<String> departing = before.members().stream()
                .filter(departsIn(edit))
                .map(member -> member.getOrDefault("node", ""))
                .toList();
        Map<String, String> holds = departing.isEmpty() ? Map.of() : holdsByNode(ports);
        return new DepartingHolds(
                departing.stream()
                        .filter(node -> !holds.getOrDefault(node, "").isEmpty())
                        .map(node -> node + " keeps the log for the holds " + holds.get(node))
                        .toList(),
                departing.stream().filter(node -> !holds.containsKey(node)).toList());
    }

    /** Returns the holds of each node that answers, as a list of names. The text is empty if the node has none. */
    private static Map<String, String> holdsByNode(CommandPorts ports) {
        Map<String, String> holds = new HashMap<>();
        for (MemberListing each : ports.listEach()) {
            holds.put(each.summary().getOrDefault("seen_by", ""), each.summary().getOrDefault("holds", ""));
        }
        return holds;
    }

    private static Predicate<Map<String, String>> departsIn(List<String> edit) {
        String verb = edit.get(0);
        if (verb.equals("set")) {
            List<String> staying = ClusterOption.parse(edit.get(1)).addressTexts().keySet().stream()
                    .map(NodeId::toString)
                    .toList();
            return member -> !"learner".equals(member.get("role")) && !staying.contains(member.get("node"));
        }
        if (verb.equals("remove") || (verb.equals("replace") && edit.size() > 2)) {
            String node = NodeId.parse(edit.get(1).strip()).toString();
            return member -> node.equals(member.get("node"));
        }
        return member -> false;
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.NodeId;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A scheduled partition. Nodes in different parts cannot reach each other. Unlisted nodes reach all parts. Listed nodes
 * that the cluster lacks are ignored.
 *
 * @param fromMillis its start, in virtual time since the start of the run
 * @param untilMillis its end, after {@code fromMillis}. If the run's phase with faults ends earlier, the partition ends
 *     then
 * @param parts two or more disjoint groups of nodes
 */
public record Split(long fromMillis, long untilMillis, List<List<NodeId>> parts) {

    /** @throws IllegalArgumentException if the times or the parts are not as described */
    public Split {
        if (fromMillis < 0 || untilMillis <= fromMillis) {
            throw new IllegalArgumentException("split: " + fromMillis + " to " + untilMillis
                    + " ms must start at 0 or later, and end after its start");
        }
        parts = parts.stream().map(List::copyOf).toList();
        checkArgument(parts.size() >= 2, "split parts: " + parts + " are fewer than two");
        TreeSet<NodeId> seen = new TreeSet<>();
        for (List<NodeId> part : parts) {
            for (NodeId node : part) {
                checkArgument(seen.add(node), "split parts: " + node + " is listed twice");
            }
        }
    }

    /** Returns a Java expression that creates this split. */
    String toJava() {
        String lists = parts.stream()
                .map(part -> part.stream()
                        .map(node -> "new NodeId(" + node.number() + ")")
                        .collect(Collectors.joining(", ", "List.of(", ")")))
                .collect(Collectors.joining(", "));
        return "new Split(" + fromMillis + "L, " + untilMillis + "L, List.of(" + lists + "))";
    }

    /** Returns a text such as {@code 2000ms-4000ms:n1,n2/n3}. */
    @Override
    public String toString() {
        return fromMillis + "ms-" + untilMillis + "ms:"
                + parts.stream()
                        .map(part -> part.stream().map(NodeId::toString).collect(Collectors.joining(",")))
                        .collect(Collectors.joining("/"));
    }
}

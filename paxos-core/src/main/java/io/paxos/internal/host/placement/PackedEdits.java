// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.model.Membership;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Encodes the edits of a large plan, so that those of all groups fit into one command. */
@SuppressWarnings("EnumOrdinal") // the enum states that its order is part of the format
final class PackedEdits {
    private static final int HOSTS_MAX = 15;

    private PackedEdits() {}

    private static List<NodeId> nodesIn(List<Plan.GroupEdit> edits) {
        List<NodeId> nodes = edits.stream()
                .flatMap(edit -> edit.hosts().stream())
                .distinct()
                .sorted()
                .toList();
        AllowedRange.require("hosts", nodes.size(), 0, Membership.MEMBERS_MAX);
        return nodes;
    }

    static void write(List<Plan.GroupEdit> edits, FieldBuffer out) {
        List<NodeId> nodes = nodesIn(edits);
        out.putList(nodes, out::putNode).putList(edits, edit -> {
            int count =
                    (int) AllowedRange.require("hosts of a group", edit.hosts().size(), 0, HOSTS_MAX);
            out.putInt((edit.group() << 8) | (edit.kind().ordinal() << 4) | count);
            edit.hosts().forEach(host -> out.putByte(Collections.binarySearch(nodes, host)));
        });
    }

    static List<Plan.GroupEdit> read(FieldBuffer in) {
        List<NodeId> nodes = in.getList(in::getNode);
        List<Plan.Kind> kinds = List.of(Plan.Kind.values());
        List<Plan.GroupEdit> edits = in.getList(() -> {
            int head = in.getInt();
            List<NodeId> hosts = new ArrayList<>();
            while (hosts.size() < (head & HOSTS_MAX)) {
                hosts.add(elementOf(nodes, in.getByte()));
            }
            return new Plan.GroupEdit(head >>> 8, elementOf(kinds, (head >>> 4) & 0xf), hosts);
        });
        checkArgument(nodes.equals(nodesIn(edits)), "the nodes of a plan are unused, or do not ascend");
        return edits;
    }

    private static <T> T elementOf(List<T> list, int index) {
        return list.get((int) AllowedRange.require("index", index, 0, list.size() - 1));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.MemberStatus;
import io.paxos.MembershipStatus;
import io.paxos.internal.model.GroupName;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** Reports the nodes in a setting that the cluster does not have. They may join later, so they prevent no start. */
public final class UnknownNodes {
    private UnknownNodes() {}

    /** Returns the reasons of a node. A host checks the settings of its replicas against all hosts instead. */
    static List<String> ofNode(CheckedConfiguration configuration, MembershipStatus membership) {
        if (GroupName.parse(configuration.cluster()).isPresent()) {
            return List.of();
        }
        List<NodeId> members =
                membership.members().stream().map(MemberStatus::node).toList();
        if (!members.contains(configuration.node())) {
            return List.of(); // A joining or removed node may know outdated members.
        }
        List<String> reasons = new ArrayList<>(ofLocalReaders(configuration.localReaders(), members));
        List<NodeId> preferred =
                configuration.settings().options().preferredLeaders().order();
        reasons.addAll(describe("preferredLeaders or --preferred-leaders", preferred, members));
        return Collections.unmodifiableList(reasons);
    }

    public static List<String> ofLocalReaders(List<NodeId> readers, Collection<NodeId> members) {
        return describe("localReaders or --local-reads", readers, members);
    }

    private static List<String> describe(String setting, List<NodeId> named, Collection<NodeId> members) {
        List<NodeId> unknown =
                named.stream().filter(node -> !members.contains(node)).toList();
        return unknown.isEmpty()
                ? List.of()
                : List.of(setting + " names " + unknown + ", which the cluster does not have; correct the list");
    }
}

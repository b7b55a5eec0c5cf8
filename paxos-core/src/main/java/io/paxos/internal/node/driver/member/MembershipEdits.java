// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.model.Membership;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A membership change, expressed as edits of one membership version. Every node derives the same {@link ChangePlan}
 * from the edits. So a caller may repeat the change through any member at any time, and it takes effect at most once.
 *
 * @param baseVersion the version of the membership to edit
 * @param edits the edits, in the order in which they apply
 * @param quorums the new quorum system, or null to keep that of the base version
 * @param force whether the leader skips its checks that new voters have caught up and that a quorum is reachable
 * @param directories the data directories that may become voters. If the list is empty, any directory may
 * @param learnersMax the most learners that the result may have
 */
public record MembershipEdits(
        long baseVersion,
        List<Edit> edits,
        @Nullable QuorumSystem quorums,
        boolean force,
        List<MemberId> directories,
        int learnersMax) {
    /** The kinds of edit. The methods of {@link MembershipEdits} describe them. */
    public enum EditKind {
        ADD,
        ADD_LEARNER,
        REMOVE,
        PROMOTE,
        DEMOTE,
        REPLACE,
        REMOVE_ALL_VOTERS,

        /** Like {@link #ADD}, for a node that runs as a witness. */
        ADD_WITNESS
    }

    /**
     * One edit.
     *
     * @param node the node to edit; {@link NodeId#NONE} for {@link EditKind#REMOVE_ALL_VOTERS}
     * @param address the node's address for other members; empty if the transport knows it or needs none
     */
    public record Edit(EditKind kind, NodeId node, String address) {
        public Edit {
            NodeAddress.requireValid(address);
        }
    }

    public MembershipEdits {
        checkArgument(baseVersion >= 1, "base version: " + baseVersion + " is below 1");
        edits = List.copyOf(edits);
        directories = List.copyOf(directories);
    }

    /** Creates a request for a cluster with one log. */
    public MembershipEdits(long baseVersion, List<Edit> edits, @Nullable QuorumSystem quorums, boolean force) {
        this(baseVersion, edits, quorums, force, List.of(), Membership.LEARNERS_MAX);
    }

    /** Returns a copy in which only this directory may become a voter. */
    public MembershipEdits onlyWith(MemberId directory) {
        return new MembershipEdits(baseVersion, edits, quorums, force, List.of(directory), learnersMax);
    }

    /** Returns a copy that allows as many learners as a cluster may have hosts. */
    public MembershipEdits forHosts() {
        return new MembershipEdits(baseVersion, edits, quorums, force, directories, Membership.MEMBERS_MAX);
    }

    boolean allowsAsVoter(MemberId directory) {
        return directories.isEmpty() || directories.contains(directory);
    }

    /** Returns a request without edits. */
    public static MembershipEdits basedOn(long version) {
        return new MembershipEdits(version, List.of(), null, false);
    }

    /** Adds a voter. A node that is not a member first becomes a learner and catches up. */
    public MembershipEdits add(NodeId node, String address) {
        return with(EditKind.ADD, node, address);
    }

    /** Adds a learner. */
    public MembershipEdits addLearner(NodeId node, String address) {
        return with(EditKind.ADD_LEARNER, node, address);
    }

    /** Removes a voter or a learner. */
    public MembershipEdits remove(NodeId node) {
        return with(EditKind.REMOVE, node, "");
    }

    /** Makes a learner a voter. */
    public MembershipEdits promote(NodeId node) {
        return with(EditKind.PROMOTE, node, "");
    }

    /** Makes a voter a learner. */
    public MembershipEdits demote(NodeId node) {
        return with(EditKind.DEMOTE, node, "");
    }

    /** Lets a voter that lost its data directory vote again with a new directory. */
    public MembershipEdits replace(NodeId node) {
        return with(EditKind.REPLACE, node, "");
    }

    /** Makes exactly these nodes the voters, and removes the other voters. The map's values are the addresses. */
    public MembershipEdits voters(Map<NodeId, String> voters) {
        MembershipEdits request = with(EditKind.REMOVE_ALL_VOTERS, NodeId.NONE, "");
        for (Map.Entry<NodeId, String> voter : new TreeMap<>(voters).entrySet()) {
            request = request.add(voter.getKey(), voter.getValue());
        }
        return request;
    }

    /** Changes the quorum system. */
    public MembershipEdits quorums(QuorumSystem system) {
        return new MembershipEdits(baseVersion, edits, system, force, directories, learnersMax);
    }

    /** Returns a copy with {@link #force} set. */
    public MembershipEdits forced() {
        return new MembershipEdits(baseVersion, edits, quorums, true, directories, learnersMax);
    }

    private MembershipEdits with(EditKind kind, NodeId node, String address) {
        List<Edit> all = new ArrayList<>(edits);
        all.add(new Edit(kind, node, address));
        return withEdits(all);
    }

    /** Returns a copy with these edits, and the same conditions. */
    public MembershipEdits withEdits(List<Edit> replacement) {
        return new MembershipEdits(baseVersion, replacement, quorums, force, directories, learnersMax);
    }
}

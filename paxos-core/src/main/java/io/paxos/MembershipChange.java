// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A list of edits to one version of the membership, the <em>base version</em>. Immutable: each method returns a new
 * change.
 * <pre>{@code
 * MembershipChange change = MembershipChange.from(node.status().membership())
 *         .remove(NodeId.parse("n3"))
 *         .add(NodeId.parse("n4"), "10.0.0.4:7101");
 * MembershipOutcome outcome = node.changeMembership(change, Duration.ofMinutes(10)).join();
 * }</pre>
 *
 * <p>All edits take effect together. It is safe to submit the same change again, through any member. If the edits
 * cannot be applied to the base version, the node refuses them as {@link MembershipOutcome.Reason#INVALID}.
 */
public final class MembershipChange {
    /**
     * One step of a change.
     *
     * @param node {@link NodeId#NONE} for {@link Kind#REMOVE_ALL_VOTERS}
     */
    public record Edit(Kind kind, NodeId node) {
        /** The method that has added the step. {@link MembershipChange#voters} first removes all voters. */
        public enum Kind {
            ADD,
            ADD_WITNESS,
            ADD_LEARNER,
            REMOVE,
            REMOVE_ALL_VOTERS,
            REPLACE,
            PROMOTE,
            DEMOTE
        }
    }

    private final long baseVersion;
    private final List<Edit> edits;
    private final Map<NodeId, String> addresses;
    private final @Nullable QuorumSystem quorums;
    private final boolean force;

    private MembershipChange(
            long baseVersion,
            List<Edit> edits,
            Map<NodeId, String> addresses,
            @Nullable QuorumSystem quorums,
            boolean force) {
        this.baseVersion = baseVersion;
        this.edits = edits;
        this.addresses = addresses;
        this.quorums = quorums;
        this.force = force;
    }

    /** Returns a change without edits that is based on this membership. */
    public static MembershipChange from(MembershipStatus membership) {
        return new MembershipChange(membership.version(), List.of(), Map.of(), null, false);
    }

    /** Bases the edits on another version. Use it to repeat a change that another process began. */
    public MembershipChange baseVersion(long version) {
        return new MembershipChange(version, edits, addresses, quorums, force);
    }

    /** Returns the version that the edits apply to. */
    public long baseVersion() {
        return baseVersion;
    }

    /** Adds a voter. A new node is first added as a learner to catch up, so the membership version rises by two. */
    public MembershipChange add(NodeId node) {
        return with(Edit.Kind.ADD, node);
    }

    /** Adds a voter with its {@link #address}. */
    public MembershipChange add(NodeId node, String address) {
        return add(node).address(node, address);
    }

    /** Like {@link #add(NodeId)}, for a node that runs as a {@linkplain NodeBuilder#witness witness}. */
    public MembershipChange addWitness(NodeId node) {
        return with(Edit.Kind.ADD_WITNESS, node);
    }

    /** Like {@link #addWitness(NodeId)}, with the address at which the members reach the node. */
    public MembershipChange addWitness(NodeId node, String address) {
        return addWitness(node).address(node, address);
    }

    /** Adds a learner. */
    public MembershipChange addLearner(NodeId node) {
        return with(Edit.Kind.ADD_LEARNER, node);
    }

    /** Adds a learner with its {@link #address}. */
    public MembershipChange addLearner(NodeId node, String address) {
        return addLearner(node).address(node, address);
    }

    /** Removes a voter or a learner. */
    public MembershipChange remove(NodeId node) {
        return with(Edit.Kind.REMOVE, node);
    }

    /**
     * Lets a voter that lost its data directory vote again with a new directory. Start the node with
     * {@link NodeBuilder#join}.
     */
    public MembershipChange replace(NodeId node) {
        return with(Edit.Kind.REPLACE, node);
    }

    /** Removes a member and adds a voter. If both ids are equal, calls {@link #replace(NodeId)}. */
    public MembershipChange replace(NodeId node, NodeId successor) {
        return node.equals(successor) ? replace(node) : remove(node).add(successor);
    }

    /** Calls {@link #replace(NodeId, NodeId)} and sets the successor's {@link #address}. */
    public MembershipChange replace(NodeId node, NodeId successor, String address) {
        return replace(node, successor).address(successor, address);
    }

    /** Makes a learner a voter. */
    public MembershipChange promote(NodeId node) {
        return with(Edit.Kind.PROMOTE, node);
    }

    /** Makes a voter a learner. */
    public MembershipChange demote(NodeId node) {
        return with(Edit.Kind.DEMOTE, node);
    }

    /** Makes exactly these nodes the voters, and removes the other voters. The other learners stay. */
    public MembershipChange voters(Collection<NodeId> voters) {
        MembershipChange change = with(Edit.Kind.REMOVE_ALL_VOTERS, NodeId.NONE);
        for (NodeId voter : voters) {
            change = change.add(voter);
        }
        return change;
    }

    /**
     * Sets the address at which the members reach a node that this change edits. A member that only moves needs no
     * change, because it announces its new address itself.
     *
     * @param address in the form that the transport expects, such as {@code 10.0.0.4:7101}
     */
    public MembershipChange address(NodeId node, String address) {
        Map<NodeId, String> all = new TreeMap<>(addresses);
        all.put(node, Objects.requireNonNull(address, "address"));
        return new MembershipChange(baseVersion, edits, all, quorums, force);
    }

    /** Sets the quorum system, which must be valid for the new number of voters. */
    public MembershipChange quorums(QuorumSystem system) {
        return new MembershipChange(baseVersion, edits, addresses, Objects.requireNonNull(system, "quorums"), force);
    }

    /**
     * Skips the checks that new voters have caught up and that a quorum of them is reachable. Without such a quorum,
     * the cluster is unavailable after the change. The current voters must still choose the change.
     */
    public MembershipChange force() {
        return new MembershipChange(baseVersion, edits, addresses, quorums, true);
    }

    /** Returns the steps in the order of the calls. */
    public List<Edit> edits() {
        return List.copyOf(edits);
    }

    /** Returns the addresses that the change sets, by node. */
    public Map<NodeId, String> addresses() {
        return Collections.unmodifiableMap(addresses);
    }

    /** Returns the new quorums, or empty if the change sets none. */
    public Optional<QuorumSystem> quorums() {
        return Optional.ofNullable(quorums);
    }

    /** Returns whether {@link #force} was called. */
    public boolean isForced() {
        return force;
    }

    private MembershipChange with(Edit.Kind kind, NodeId node) {
        List<Edit> all = new ArrayList<>(edits);
        all.add(new Edit(kind, Objects.requireNonNull(node, "node")));
        return new MembershipChange(baseVersion, all, addresses, quorums, force);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MembershipChange that
                && baseVersion == that.baseVersion
                && edits.equals(that.edits)
                && addresses.equals(that.addresses)
                && Objects.equals(quorums, that.quorums)
                && force == that.force;
    }

    @Override
    public int hashCode() {
        return Objects.hash(baseVersion, edits, addresses, quorums, force);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("change of version " + baseVersion);
        for (Edit edit : edits) {
            text.append(", ").append(edit.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '));
            text.append(edit.node().isNone() ? "" : " " + edit.node());
        }
        return text + (quorums == null ? "" : ", quorums " + quorums) + (force ? ", forced" : "");
    }
}

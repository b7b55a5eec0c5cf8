// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.GroupLayout;
import io.paxos.model.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The host to which one host sends the Redis clients of a group. The owner is the leader in the layout, or else the
 * first reachable voter. A voter that a move will remove is <em>leaving</em>, and comes last. A witness owns nothing.
 *
 * <p>A host names itself only while its replica knows a leader. If it reaches no majority, it names a voter that it
 * cannot reach, because the group can only be running there. A group always has an owner, because clients refuse gaps
 * in their map.
 *
 * @param host the owner in this host's map
 * @param planned the owner by the layout alone, which all hosts agree on; {@link NodeId#NONE} without a leader
 */
record GroupOwner(NodeId host, NodeId planned, Contact contact) {

    /** What a host can confirm about a group. */
    enum Contact {
        /** Its voter knows a leader. Or it has no running voter, and reaches a majority. */
        CONFIRMED,
        /** It reaches a majority, but its voter knows no leader. */
        LEADERLESS,
        /** It reaches no majority, or the group does not run. */
        LOST
    }

    /** The state of the host's own voter of a group. */
    enum OwnVoter {
        ABSENT,
        LEADERLESS,
        KNOWS_LEADER
    }

    /**
     * What a host knows about the hosts.
     *
     * @param hasAddress whether a host has a Redis address
     */
    record Hosts(
            NodeId self, Predicate<NodeId> isReachable, Predicate<NodeId> hasAddress, Predicate<NodeId> isWitness) {}

    static GroupOwner of(GroupLayout group, OwnVoter own, Hosts hosts) {
        List<NodeId> voters = votersOf(group);
        Predicate<NodeId> isSelf = hosts.self::equals;
        Predicate<NodeId> answers = host -> isSelf.test(host) ? own != OwnVoter.ABSENT : hosts.isReachable.test(host);
        Contact contact = contactOf(
                own,
                2 * voters.stream().filter(answers).count() > group.voters().size());
        Predicate<NodeId> isPreferred = contact == Contact.LOST
                ? isSelf.negate().and(answers.negate())
                : host -> isSelf.test(host) ? own == OwnVoter.KNOWS_LEADER : answers.test(host);
        Stream<NodeId> others = Stream.concat(voters.stream(), group.target().stream())
                .filter(isSelf.negate())
                .sorted(Comparator.comparing(host -> !hosts.isReachable.test(host)));
        Optional<NodeId> owner = Stream.concat(voters.stream().filter(isPreferred), others)
                .filter(hosts.hasAddress.and(hosts.isWitness.negate()))
                .findFirst();
        NodeId planned = group.leader().isEmpty()
                ? NodeId.NONE
                : voters.stream().filter(hosts.isWitness.negate()).findFirst().orElse(NodeId.NONE);
        return new GroupOwner(owner.orElse(hosts.self), planned, contact);
    }

    /** Returns the hosts that can vote: the leader first, and leaving voters last. */
    static List<NodeId> votersOf(GroupLayout group) {
        return Stream.concat(group.leader().stream(), group.voters().stream())
                .distinct()
                .filter(host -> hasVote(group, host))
                .sorted(Comparator.comparing(host -> isLeaving(group, host)))
                .toList();
    }

    private static Contact contactOf(OwnVoter own, boolean reachesMajority) {
        if (own == OwnVoter.KNOWS_LEADER) {
            return Contact.CONFIRMED;
        }
        return !reachesMajority ? Contact.LOST : own == OwnVoter.ABSENT ? Contact.CONFIRMED : Contact.LEADERLESS;
    }

    static boolean hasVote(GroupLayout group, NodeId host) {
        return group.voters().contains(host) && !group.lostVotes().contains(host);
    }

    /** Stays true after the move, because the replica can learn of its removal later than the layout does. */
    static boolean isLeaving(GroupLayout group, NodeId host) {
        return !group.target().contains(host);
    }

    /** Returns whether the group runs, and this host names the same owner as the others. */
    boolean isAgreed() {
        return contact == Contact.CONFIRMED && host.equals(planned);
    }
}

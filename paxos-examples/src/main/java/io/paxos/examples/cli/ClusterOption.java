// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.cli;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members and their addresses, written as {@code n1=host:port,n2=host:port}.
 *
 * @param addresses the address of each node, ordered by id
 * @param learners the nodes without a vote
 */
public record ClusterOption(Map<NodeId, Address> addresses, Set<NodeId> learners) {

    /** Maximum number of voters, and of learners, of a new cluster. */
    public static final int MEMBERS_MAX = 7;

    public ClusterOption {
        addresses = new TreeMap<>(addresses);
        learners = new TreeSet<>(learners);
        requireSize(addresses.size() - learners.size(), learners.size(), Membership.MEMBERS_MAX);
        if (addresses.values().stream().distinct().count() < addresses.size()) {
            throw new IllegalArgumentException("cluster: two members have the same address in " + addresses);
        }
    }

    /**
     * Parses a list by the rules of {@link AddressList}.
     *
     * @throws IllegalArgumentException with a message that quotes the invalid part
     */
    public static ClusterOption parse(String text) {
        ClusterOption parsed = parseHosts(text);
        parsed.requireSizeOfOneLog(false);
        return parsed;
    }

    /** Like {@link #parse}, but allows as many entries as a cluster with groups has hosts. */
    public static ClusterOption parseHosts(String text) {
        return new ClusterOption(AddressList.parseByNode("cluster", text), Set.of());
    }

    /**
     * Returns a copy with additional learners.
     *
     * @param added the learners, or null for none
     * @throws IllegalArgumentException if a learner has the id or the address of a voter
     */
    public ClusterOption withLearners(@Nullable ClusterOption added) {
        if (added == null) {
            return this;
        }
        Map<NodeId, Address> all = new TreeMap<>(addresses);
        added.addresses.forEach((id, address) -> {
            checkArgument(all.put(id, address) == null, "learners: " + id + " is one of the cluster's " + voters());
        });
        return new ClusterOption(all, added.addresses.keySet());
    }

    /** Checks the limits of a cluster with one log. Membership changes may exceed those of its founding. */
    public void requireSizeOfOneLog(boolean founding) {
        requireSize(voters().size(), learners.size(), founding ? MEMBERS_MAX : Membership.VOTERS_MAX);
    }

    private static void requireSize(int voters, int learners, int max) {
        if (voters < 1 || voters > max || learners > max) {
            throw new IllegalArgumentException("cluster: " + voters + " members are outside the allowed range 1.." + max
                    + ", or " + learners + " learners outside 0.." + max);
        }
    }

    /** Returns the addresses as {@code host:port}, ordered by id. */
    public Map<NodeId, String> addressTexts() {
        Map<NodeId, String> texts = new TreeMap<>();
        addresses.forEach((id, address) -> texts.put(id, address.toString()));
        return texts;
    }

    /** Returns the ids of the voters in ascending order. */
    public List<NodeId> voters() {
        return addresses.keySet().stream().filter(id -> !learners.contains(id)).toList();
    }

    @Override
    public String toString() {
        return addresses.entrySet().stream()
                .map(member -> member.getKey() + "=" + member.getValue())
                .collect(Collectors.joining(","));
    }
}

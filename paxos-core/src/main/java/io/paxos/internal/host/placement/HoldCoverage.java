// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which replicas a group's readers depend on. A replica <em>covers</em> a hold if it can serve it. */
public record HoldCoverage(GroupRecord group) {
    /** Returns the voters that are not part of the target. */
    private List<NodeId> surplusVoters() {
        return group.voters().stream()
                .filter(voter -> !group.target().contains(voter))
                .toList();
    }

    /**
     * Returns the surplus voters that the promoted host may replace. Each hold of such a voter must be covered by the
     * promoted host, or by a majority without that voter. That holds for a dead voter too, because it may only reboot.
     * Without its successor, every quorum includes a holder.
     *
     * <p>One remaining copy is not enough. Suppose only A has the hold, and restarts. B and C trim the slots that A has
     * missed. A must then install a snapshot, which replaces its log. With a majority, every quorum includes a holder.
     *
     * <p>With a witness, a dead voter leaves if one other voter has its holds. All members then keep the slots that A
     * has missed. And the witness would fill up while the move waits.
     *
     * @param answers selects the voters that count as a copy. A silent one may have failed long before the move
     */
    public List<NodeId> removableVoters(NodeId promoted, Predicate<NodeId> isDead, Predicate<NodeId> answers) {
        boolean keepsWitness = group.voters().stream().anyMatch(group::isWitness)
                && group.target().stream().anyMatch(group::isWitness);
        return surplusVoters().stream()
                .filter(voter -> holdsThatNeed(voter, promoted, answers).stream()
                        .allMatch(
                                name -> isDead.test(voter) && keepsWitness && copiesWithout(voter, name, answers) > 0))
                .toList();
    }

    /** Returns whether the voter has unread entries that no answering voter has. */
    public boolean isLastHolder(NodeId voter, Predicate<NodeId> answers) {
        ReplicaHolds holds = holdsOf(voter);
        return holds.slots().keySet().stream()
                .anyMatch(name -> !holds.isTrimmed(name) && copiesWithout(voter, name, answers) == 0);
    }

    private List<String> holdsThatNeed(NodeId voter, NodeId promoted, Predicate<NodeId> answers) {
        ReplicaHolds holds = holdsOf(voter);
        return holds.notCoveredBy(holdsOf(promoted)).stream()
                .filter(name -> !holds.isTrimmed(name) && !isCoveredByMajority(voter, name, answers))
                .toList();
    }

    private boolean isCoveredByMajority(NodeId leaving, String name, Predicate<NodeId> answers) {
        long copies = copiesWithout(leaving, name, answers);
        return 2 * copies > group.voters().size();
    }

    private long copiesWithout(NodeId leaving, String name, Predicate<NodeId> answers) {
        return group.voters().stream()
                .filter(answers)
                .filter(other -> !other.equals(leaving) && holdsOf(leaving).isCoveredBy(holdsOf(other), name))
                .count();
    }

    private List<String> notCoveredByAnyVoter(ReplicaHolds holds) {
        List<String> names = new ArrayList<>(holds.slots().keySet());
        group.voters().forEach(host -> names.retainAll(holds.notCoveredBy(holdsOf(host))));
        return names;
    }

    private ReplicaHolds holdsOf(NodeId host) {
        ReplicaRecord replica = group.replicas().get(host);
        return replica == null ? ReplicaHolds.NONE : replica.holds();
    }

    /** Returns the reported holds of each replica that has some. */
    public SortedMap<NodeId, List<String>> reported() {
        return byHost(
                List.copyOf(group.replicas().keySet()),
                host -> List.copyOf(holdsOf(host).slots().keySet()));
    }

    /** Returns the holds for which a move waits while all voters answer. Empty if some surplus voter may leave. */
    public SortedMap<NodeId, List<String>> blocking() {
        boolean canContinue = incomingHosts()
                .anyMatch(promoted ->
                        !removableVoters(promoted, host -> false, host -> true).isEmpty());
        return byHost(canContinue ? List.of() : surplusVoters(), this::blockingOn);
    }

    private Stream<NodeId> incomingHosts() {
        return group.target().stream().filter(host -> !group.voters().contains(host));
    }

    private List<String> blockingOn(NodeId voter) {
        return incomingHosts()
                .flatMap(promoted -> holdsThatNeed(voter, promoted, host -> true).stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the holds of the voters that no voter covers in a later state of the group. */
    SortedMap<NodeId, List<String>> lostIn(GroupRecord later) {
        return byHost(group.voters(), voter -> later.holds().notCoveredByAnyVoter(holdsOf(voter)));
    }

    private static SortedMap<NodeId, List<String>> byHost(List<NodeId> hosts, Function<NodeId, List<String>> namesOf) {
        SortedMap<NodeId, List<String>> names = new TreeMap<>();
        hosts.forEach(host -> names.put(host, namesOf.apply(host)));
        names.values().removeIf(List::isEmpty);
        return names;
    }

    /**
     * Returns whether the host must report its current holds. Slots advance constantly. An advance needs a report only
     * if it changes whether one replica can serve the readers of another.
     */
    public boolean needsReport(NodeId host, ReplicaHolds current) {
        ReplicaHolds known = holdsOf(host);
        if (current.equals(known)) {
            return false;
        }
        return !current.isAdvanceOf(known)
                || group.replicas().keySet().stream()
                        .filter(other -> !other.equals(host))
                        .map(this::holdsOf)
                        .anyMatch(other -> !current.notCoveredBy(other).equals(known.notCoveredBy(other))
                                || !other.notCoveredBy(current).equals(other.notCoveredBy(known)));
    }
}

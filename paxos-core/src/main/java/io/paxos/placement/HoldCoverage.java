// SPDX-License-Identifier: Apache-2.0
package io.paxos.placement;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which replicas the readers of a group's log depend on. A replica <em>covers</em> a hold if it can serve it. */
public record HoldCoverage(GroupRecord group) {
    /** Returns the voters that are not part of the target. */
    private List<NodeId> surplusVoters() {
        return group.voters().stream()
                .filter(voter -> !group.target().contains(voter))
                .toList();
    }

    /**
     * Returns the surplus voters that the promoted host may replace. The last voter that can serve some hold stays,
     * because its reader would lose entries. A dead host serves no reader, and may leave.
     */
    public List<NodeId> removableVoters(NodeId promoted, Predicate<NodeId> answers, Predicate<NodeId> isDead) {
        return surplusVoters().stream()
                .filter(voter -> isDead.test(voter)
                        || holdsOnlyOn(voter, promoted, answers).isEmpty())
                .toList();
    }

    /** Returns the voter's holds that neither another answering voter nor the promoted host covers. */
    private List<String> holdsOnlyOn(NodeId voter, NodeId promoted, Predicate<NodeId> answers) {
        return uncovered(
                holdsOf(voter),
                Stream.concat(group.voters().stream(), Stream.of(promoted))
                        .filter(other -> !other.equals(voter) && answers.test(other)));
    }

    private List<String> uncovered(ReplicaHolds holds, Stream<NodeId> hosts) {
        List<String> names = new ArrayList<>(holds.slots().keySet());
        hosts.forEach(host -> names.retainAll(holds.notCoveredBy(holdsOf(host))));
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

    /** Returns the holds for which a move waits while all hosts answer. Empty if some surplus voter may leave. */
    public SortedMap<NodeId, List<String>> blocking() {
        boolean canContinue = group.target().stream()
                .anyMatch(promoted ->
                        !removableVoters(promoted, host -> true, host -> false).isEmpty());
        return byHost(canContinue ? List.of() : surplusVoters(), this::blockingOn);
    }

    /** Leaves out the holds that all incoming replicas cover, because their readers delay nothing. */
    private List<String> blockingOn(NodeId voter) {
        return group.target().stream()
                .filter(host -> !group.voters().contains(host))
                .flatMap(promoted -> holdsOnlyOn(voter, promoted, host -> true).stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the holds of the voters that no voter covers in a later state of the group. */
    SortedMap<NodeId, List<String>> lostIn(GroupRecord later) {
        return byHost(group.voters(), voter -> later.holds().uncovered(holdsOf(voter), later.voters().stream()));
    }

    private static SortedMap<NodeId, List<String>> byHost(List<NodeId> hosts, Function<NodeId, List<String>> namesOf) {
        SortedMap<NodeId, List<String>> names = new TreeMap<>();
        hosts.forEach(host -> names.put(host, namesOf.apply(host)));
        names.values().removeIf(List::isEmpty);
        return names;
    }

    /**
     * Returns whether the host must report its current holds. Slots advance constantly. A new slot needs a report only
     * if it changes whether one replica can serve the readers of another.
     */
    public boolean needsReport(NodeId host, ReplicaHolds current) {
        ReplicaHolds known = holdsOf(host);
        if (current.equals(known)) {
            return false;
        }
        return !current.slots().keySet().equals(known.slots().keySet())
                || group.replicas().keySet().stream()
                        .filter(other -> !other.equals(host))
                        .map(this::holdsOf)
                        .anyMatch(other -> !current.notCoveredBy(other).equals(known.notCoveredBy(other))
                                || !other.notCoveredBy(current).equals(other.notCoveredBy(known)));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.AutoJoinCluster.Pod;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Judges each tick of an {@link AutoJoinCluster} by what has really happened, and not by any declaration. */
final class AutoJoinRules {
    /** After this time without a fault, each node must have noticed the new situation. */
    private static final long NOTICE_MILLIS = 1_600;

    private final AutoJoinCluster cluster;
    private final Set<FoundingId> foundings = new HashSet<>();
    private final Set<MemberId> formerVoters = new HashSet<>();
    private final Set<NodeId> voterNodes = new TreeSet<>();
    private final Map<MemberId, Pod> allPods = new HashMap<>();
    private final List<String> log = new ArrayList<>();
    private final Map<TurnedNode, Integer> checkedEntries = new HashMap<>();
    private final Map<Pod, Long> promisedAtMillis = new HashMap<>();
    private long lastFaultMillis;

    AutoJoinRules(AutoJoinCluster cluster) {
        this.cluster = cluster;
    }

    void onFault() {
        lastFaultMillis = cluster.nowMillis;
    }

    List<String> log() {
        return log;
    }

    void check() {
        for (Pod pod : cluster.running()) {
            if (!pod.process.stops.isEmpty() && isReplaced(pod.directory)) {
                pod.process = null; // A report of its successor's promise has reached it, and it must not vote anyway.
                continue;
            }
            boolean isCopy =
                    !allPods.computeIfAbsent(pod.directory, directory -> pod).equals(pod);
            assertTrue(isCopy || pod.process.stops.isEmpty(), () -> pod.directory + " stops: " + pod.process.stops);
            checkVote(pod, isCopy);
            checkLog(pod.process);
            pod.process.admissions.forEach(this::checkAdmitted);
            pod.process.admissions.clear();
            pod.process.requestedChanges.forEach(next -> checkRequest(pod, next));
            pod.process.requestedChanges.clear();
        }
        List<NodeId> current = cluster.voters().stream().map(MemberId::node).toList();
        assertTrue(current.containsAll(voterNodes), () -> "a voter was removed: " + current);
        voterNodes.addAll(current);
        formerVoters.addAll(cluster.voters());
    }

    private boolean isReplaced(MemberId directory) {
        return formerVoters.contains(directory) && !cluster.voters().contains(directory);
    }

    private void checkVote(Pod pod, boolean isCopy) {
        ReplicaStatus status = pod.status();
        if (!status.promised().isNone()) {
            assertFalse(isCopy, () -> "a copy of " + pod.directory + " votes");
            promisedAtMillis.putIfAbsent(pod, cluster.nowMillis);
            foundings.add(status.founding());
            assertEquals(1, foundings.size(), "clusters");
        }
    }

    private void checkLog(TurnedNode process) {
        for (int i = checkedEntries.getOrDefault(process, 0); i < process.entries.size(); i++) {
            String command = TurnedNode.text(process.entries.get(i).command());
            if (i == log.size()) {
                log.add(command);
            }
            assertEquals(log.get(i), command, "the logs differ");
        }
        checkedEntries.put(process, process.entries.size());
    }

    private void checkAdmitted(List<MemberId> directories) {
        for (MemberId directory : directories) {
            long votedAt = promisedAtMillis.getOrDefault(allPods.get(directory), cluster.nowMillis);
            boolean hasLostVote =
                    formerVoters.contains(directory) && !cluster.voters().contains(directory);
            assertFalse(
                    hasLostVote && cluster.nowMillis - votedAt > NOTICE_MILLIS,
                    () -> directory + " is admitted, although it has voted before");
        }
    }

    private void checkRequest(Pod leader, Membership next) {
        Membership current = cluster.history.current();
        if (!next.succeeds(current)) {
            return; // It can never be chosen.
        }
        List<NodeId> before = FoundingPlan.of(current).voters();
        for (MemberId voter : next.voters()) {
            if (!before.contains(voter.node())) {
                checkGrowth(leader, voter.node(), current, next);
            } else if (!current.isVoter(voter)) {
                checkReplacement(leader, current.voters().get(before.indexOf(voter.node())), current);
            }
        }
    }

    private void checkGrowth(Pod leader, NodeId node, Membership current, Membership next) {
        for (MemberId voter : current.voters()) {
            long listedAt = allPods.get(voter).listedAtMillis.getOrDefault(node, 0L);
            assertTrue(cluster.nowMillis - listedAt <= NOTICE_MILLIS, () -> voter + " does not declare " + node);
        }
        List<NodeId> after = FoundingPlan.of(next).voters();
        assertTrue(after.size() % 2 == 1 || after.containsAll(leader.declared), () -> "needlessly even: " + after);
    }

    private void checkReplacement(Pod leader, MemberId replaced, Membership current) {
        if (cluster.lossPercent > 0 || cluster.nowMillis - lastFaultMillis < NOTICE_MILLIS) {
            return;
        }
        for (MemberId voter : current.voters()) {
            Pod other = allPods.get(voter);
            if (cluster.connects(leader, other)) {
                assertFalse(cluster.connects(other, allPods.get(replaced)), () -> voter + " still hears " + replaced);
                assertTrue(other.declared.contains(replaced.node()), () -> voter + " does not declare " + replaced);
            }
        }
    }
}

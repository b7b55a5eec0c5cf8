// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.AutoJoinCluster.Pod;
import io.paxos.model.NodeId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * One seeded run of automatic joins under load: restarts, partitions, lost frames, wiped directories, second processes
 * under one id, and lists that differ. Afterwards all pods get one list, and must vote without an operator.
 */
final class AutoJoinRun {
    private static final int FAULTS = 12;
    private static final long SETTLE_MILLIS = 30_000;
    private static final List<NodeId> THREE = AutoJoinCluster.ids(1, 2, 3);
    private static final List<NodeId> FIVE = AutoJoinCluster.ids(1, 2, 3, 4, 5);
    private static final List<List<NodeId>> LISTS =
            List.of(THREE, FIVE, FIVE, FIVE, AutoJoinCluster.ids(1, 2, 3, 4), AutoJoinCluster.ids(1, 2, 4, 5));

    private final SplittableRandom random;
    private final AutoJoinCluster cluster;
    private final AutoJoinRules rules;
    private final Map<String, List<CommandOutcome>> outcomes = new LinkedHashMap<>();

    AutoJoinRun(long seed) {
        this.random = new SplittableRandom(seed);
        this.cluster = new AutoJoinCluster(random.split());
        this.rules = new AutoJoinRules(cluster);
    }

    /** Throws an {@link AssertionError} for any violation. Returns the last version of the membership. */
    long execute() {
        found();
        cluster.lossPercent = random.nextInt(4) == 0 ? 5 : 0;
        for (int i = 0; i < FAULTS; i++) {
            injectFault();
            rules.onFault();
            run(random.nextInt(3) == 0 ? random.nextInt(2_000, 3_500) : random.nextInt(25, 600));
        }
        settle();
        return cluster.history.current().version();
    }

    /** The pods begin at different times, and some have another list for a while. */
    private void found() {
        for (NodeId node : THREE) {
            Pod pod = cluster.startEmpty(node, random.nextInt(6) == 0 ? FIVE : THREE);
            run(random.nextInt(25, 200));
            cluster.restart(pod, THREE);
        }
        if (random.nextInt(3) == 0) {
            run(random.nextInt(2_000, 3_000));
            Pod pod = oneOf(cluster.pods);
            cluster.restart(pod, FIVE);
            run(random.nextInt(25, 600));
            cluster.restart(pod, THREE);
        }
        await("the founding", cluster.pods);
    }

    private void injectFault() {
        Pod pod = oneOf(cluster.pods);
        switch (random.nextInt(11)) {
            case 0 -> crash(pod);
            case 1 -> cluster.pods.stream().filter(each -> each.process == null).forEach(this::restart);
            case 2 -> redeclare(pod, oneOf(LISTS));
            case 3 -> rollOut(oneOf(LISTS));
            case 4 -> startMissing(oneOf(FIVE));
            case 5 -> wipe(pod);
            case 6 -> startTwin(pod);
            case 7 -> cut(pod, false);
            case 8 -> cut(pod, true);
            case 9 -> slowDown(pod);
            default -> cluster.cuts.clear();
        }
    }

    private void crash(Pod pod) {
        if (pod.process != null) {
            pod.process.diskStuck = true;
            run(50);
            pod.process = null;
        }
        if (random.nextBoolean()) {
            restart(pod);
        }
    }

    private void restart(Pod pod) {
        cluster.restart(pod, pod.declared);
    }

    /** A new directory cannot start with a list that lacks its node. */
    private void redeclare(Pod pod, List<NodeId> list) {
        if (list.contains(pod.node()) || cluster.voters().contains(pod.directory)) {
            cluster.restart(pod, list);
        }
    }

    private void rollOut(List<NodeId> list) {
        for (Pod pod : List.copyOf(cluster.pods)) {
            redeclare(pod, list);
            rules.onFault();
            run(random.nextInt(25, 200));
        }
        startMissing(oneOf(FIVE));
    }

    private void startMissing(NodeId from) {
        for (NodeId node : FIVE) {
            if (node.compareTo(from) >= 0 && podsOf(node).isEmpty()) {
                cluster.startEmpty(node, FIVE);
            }
        }
    }

    private void wipe(Pod pod) {
        if (canLose(pod)) {
            cluster.delete(pod);
            cluster.startEmpty(pod.node(), pod.declared.contains(pod.node()) ? pod.declared : FIVE);
        }
    }

    private void startTwin(Pod pod) {
        if (podsOf(pod.node()).size() == 1 && canLose(pod)) {
            cluster.startEmpty(pod.node(), FIVE);
            if (random.nextBoolean()) {
                cut(pod, random.nextBoolean());
            }
        }
    }

    /**
     * Keeps a majority of each membership that may still be needed. Only one node at a time has a directory without a
     * vote, because empty directories for a whole list would rightly found a cluster.
     */
    private boolean canLose(Pod pod) {
        boolean isPending = cluster.running().stream()
                .anyMatch(each -> each.problems().toString().contains("caught up"));
        return cluster.history.isComplete()
                && !isPending
                && cluster.voters().stream()
                        .allMatch(voter -> podsOf(voter.node()).stream()
                                .allMatch(each -> each.directory.equals(voter) || hasVoted(each)))
                && cluster.voters().contains(pod.directory);
    }

    private static boolean hasVoted(Pod pod) {
        return !pod.log.recover(pod.directory, pod.boot).promised().isNone();
    }

    private void cut(Pod pod, boolean fromAll) {
        for (Pod other : cluster.pods) {
            if (!other.equals(pod) && (fromAll || random.nextBoolean())) {
                cluster.cuts.add(Set.of(pod, other));
            }
        }
    }

    /** A new directory then needs long to catch up, so the situation can change during its admission. */
    private void slowDown(Pod fallback) {
        Pod pod = cluster.running().stream()
                .filter(each -> !cluster.voters().contains(each.directory))
                .findFirst()
                .orElse(fallback);
        if (pod.process != null) {
            pod.process.applyStuck = !pod.process.applyStuck;
        }
    }

    /** The operator stops each second process, once no change is in flight. */
    private void settle() {
        cluster.cuts.clear();
        cluster.lossPercent = 0;
        List.copyOf(cluster.pods).forEach(pod -> cluster.restart(pod, FIVE));
        rules.onFault();
        if (cluster.pods.size()
                > cluster.pods.stream().map(Pod::node).distinct().count()) {
            run(4_000);
        }
        for (NodeId node : FIVE) {
            List<Pod> twins = podsOf(node);
            boolean hasVoter = twins.stream().anyMatch(pod -> cluster.history.hasVoter(pod.directory));
            twins.stream()
                    .filter(pod -> !cluster.history.hasVoter(pod.directory) && (hasVoter || hasVoted(pod)))
                    .forEach(cluster::delete);
        }
        startMissing(FIVE.get(0));
        rules.onFault();
        long endMillis = cluster.nowMillis + SETTLE_MILLIS;
        while (cluster.nowMillis < endMillis && !hasFiveReadyVoters()) {
            run(100);
        }
        assertTrue(hasFiveReadyVoters(), this::describe);
        outcomes.forEach((command, ends) -> assertTrue(
                ends.stream().noneMatch(CommandOutcome.Applied.class::isInstance)
                        || Collections.frequency(rules.log(), command) == 1,
                () -> command + " is not in the log once"));
    }

    private boolean hasFiveReadyVoters() {
        List<Pod> voting = cluster.pods.stream()
                .filter(pod -> cluster.voters().contains(pod.directory))
                .toList();
        return voting.size() == FIVE.size() && cluster.hasSettledOn(voting);
    }

    private void await(String what, List<Pod> voters) {
        long endMillis = cluster.nowMillis + SETTLE_MILLIS;
        while (!cluster.hasSettledOn(voters)) {
            assertTrue(cluster.nowMillis < endMillis, () -> what + " does not end: " + describe());
            run(100);
        }
    }

    private String describe() {
        return "the voters are " + cluster.history
                + cluster.running().stream()
                        .map(pod -> "\n" + pod.directory + " " + pod.status().role() + " " + pod.problems())
                        .collect(Collectors.joining());
    }

    private void run(long millis) {
        for (long end = cluster.nowMillis + millis; cluster.nowMillis < end; ) {
            Pod pod = oneOf(cluster.pods);
            if (pod.process != null && random.nextInt(10) == 0) {
                String command = "c" + outcomes.size();
                outcomes.put(command, pod.process.submit(command, 2_000));
            }
            cluster.tick();
            rules.check();
        }
    }

    private List<Pod> podsOf(NodeId node) {
        return cluster.pods.stream().filter(pod -> pod.node().equals(node)).toList();
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.build.Effort;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Membership;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Random membership changes under message loss, partitions, and crashes between any two records.
 * {@code -Dchanges.runs=1 -Dchanges.seed=…} replays one run.
 */
class RandomChangesTest {
    private static final List<MemberId> NODES = List.of(Given.A, Given.B, Given.C, Given.D, Given.E);

    @Test
    void everyRunIsSafeAndRecovers() {
        long first = Long.getLong("changes.seed", 1);
        for (long seed = first; seed < first + Integer.getInteger("changes.runs", Effort.of(20, 5_000)); seed++) {
            try {
                run(new SplittableRandom(seed));
            } catch (AssertionError | RuntimeException failed) {
                throw new AssertionError("replay with -Dchanges.runs=1 -Dchanges.seed=" + seed, failed);
            }
        }
    }

    private static void run(SplittableRandom random) {
        ChangingCluster cluster = ChangingCluster.of(3, 1 << random.nextInt(4));
        cluster.addLearners(Given.A, Given.D, Given.E);
        for (int round = 0; round < 30; round++) {
            injectFaults(cluster, random);
            cluster.submit(anyOf(random));
            cluster.request(
                    anyOf(random),
                    anyChange(cluster, random),
                    random.nextBoolean(),
                    cluster.after(random.nextInt(500)));
        }
        cluster.heal();
        NODES.stream().filter(node -> !cluster.isRunning(node)).forEach(cluster::start);
        cluster.awaitService(NODES.toArray(MemberId[]::new));
        for (MemberId node : NODES) {
            assertEquals(cluster.log().latest(), cluster.replica(node).history().current());
        }
    }

    private static void injectFaults(ChangingCluster cluster, SplittableRandom random) {
        NODES.stream()
                .filter(node -> !cluster.isRunning(node) && random.nextBoolean())
                .forEach(cluster::start);
        if (random.nextInt(3) == 0) {
            cluster.crashAfter(
                    anyOf(random),
                    record -> random.nextInt(record instanceof DurableRecord.MembershipUpdated ? 2 : 10) == 0);
        }
        if (random.nextBoolean()) {
            List<MemberId> side =
                    NODES.stream().filter(node -> random.nextInt(5) == 0).toList();
            int lossPercent = random.nextInt(20);
            cluster.lose(packet ->
                    side.contains(packet.from()) != side.contains(packet.to()) || random.nextInt(100) < lossPercent);
        }
    }

    private static Membership anyChange(ChangingCluster cluster, SplittableRandom random) {
        MemberId certain = anyOf(random);
        List<MemberId> voters = NODES.stream()
                .filter(node -> node.equals(certain) || random.nextBoolean())
                .toList();
        Membership next = cluster.next(
                voters, NODES.stream().filter(node -> !voters.contains(node)).toList());
        int phase2 = 1 + random.nextInt(voters.size());
        QuorumSystem flexible = new QuorumSystem.FlexibleSizes(voters.size() + 1 - phase2, phase2);
        return random.nextInt(3) > 0
                ? next
                : new Membership(next.version(), voters, next.learners(), flexible, next.alpha());
    }

    private static MemberId anyOf(SplittableRandom random) {
        return NODES.get(random.nextInt(NODES.size()));
    }
}

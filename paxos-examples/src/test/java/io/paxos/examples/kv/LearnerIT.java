// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A learner process follows three voters while clients increment counters. */
@Tag("slow")
class LearnerIT {

    private static final int LEARNER = KvCluster.LEARNER;

    @TempDir
    Path home;

    @Test
    void aLearnerComesLateIsKilledLosesItsDirectoryAndIsWaitedForByNobody() throws IOException {
        try (KvCluster cluster = new KvCluster(home).withLearner()) {
            Stream.of(0, 1, 2).forEach(node -> cluster.embed(node, List.of()));
            Stream.of(0, 1, 2).forEach(cluster::awaitReady);
            try (CountingClients clients = CountingClients.start(cluster, "LearnerIT")) {
                clients.awaitProgress();
                cluster.start(LEARNER);
                cluster.awaitReady(LEARNER);
                assertEquals("learner", cluster.info(LEARNER, "role"));
                clients.awaitProgress();
                KvCluster.await(
                        "progress of n4 in the leader INFO",
                        () -> cluster.info(cluster.awaitLeader(), "learner_n4")
                                .matches("known_chosen_slot=[1-9].*,silent_millis=[0-9]+"));

                cluster.kill(LEARNER);
                clients.awaitProgress();
                cluster.wipe(LEARNER);
                cluster.start(LEARNER);
                cluster.awaitReady(LEARNER);
                assertTrue(cluster.isAlive(LEARNER));
                clients.awaitProgress();
                clients.stopAndCheck();
                KvCluster.await(
                        "catch-up of learner n4",
                        () -> cluster.info(LEARNER, "applied_slot")
                                .equals(cluster.info(cluster.awaitLeader(), "applied_slot")));
                KvCluster.await(
                        "zero lag at the leader",
                        () -> cluster.info(cluster.awaitLeader(), "learner_n4").contains("lag_slots=0"));
                assertCommandsAreAnsweredByTheLearner(cluster);
            }
        }
    }

    private static void assertCommandsAreAnsweredByTheLearner(KvCluster cluster) {
        try (KvClient client = new KvClient()) {
            assertEquals("+OK", client.call(cluster.port(LEARNER), "SET a 1").reply());
            assertEquals(":2", client.call(cluster.port(LEARNER), "INCR a").reply());
        }
    }
}

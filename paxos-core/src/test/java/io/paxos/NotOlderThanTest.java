// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static io.paxos.LocalCluster.PATIENCE;
import static io.paxos.LocalCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads with a bound on their age, through the public API. */
class NotOlderThanTest {

    @Test
    void aLearnerWithoutALeaderAnswersOnlyWithinTheBound(@TempDir Path directory) throws InterruptedException {
        try (LocalCluster cluster = new LocalCluster(directory, 1, 1).startAll()) {
            PaxosNode learner = cluster.node(2);
            ReadLevel hour = ReadLevel.notOlderThan(Duration.ofHours(1));
            Supplier<Integer> count = cluster.machine(2).applied()::size;
            cluster.node(1).submitAndWait(bytes("one"), PATIENCE);
            assertEquals(1, learner.read(hour, count, PATIENCE).join().value());
            cluster.stop(1);
            eventually("the leader is lost", () -> learner.leader().isEmpty());

            assertEquals(1, learner.read(hour, count, PATIENCE).join().value());
            ReadLevel recent = ReadLevel.notOlderThan(Duration.ofMillis(50));
            assertThrows(NoLeaderException.class, () -> learner.queryAndWait(recent, bytes(""), Duration.ofMillis(50)));
        }
    }

    @Test
    void theBoundIsChecked() {
        assertEquals(ReadLevel.LINEARIZABLE, ReadLevel.notOlderThan(Duration.ZERO));
        assertThrows(IllegalArgumentException.class, () -> ReadLevel.notOlderThan(Duration.ofNanos(-1)));
        assertThrows(IllegalArgumentException.class, () -> ReadLevel.notOlderThan(Duration.ofSeconds(Long.MAX_VALUE)));
        assertThrows(IllegalArgumentException.class, () -> new ReadLevel(ReadLevel.Kind.LOCAL, 0, 5));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests in virtual time what a driver reports about its own service, and about that of the other voters. */
class ServiceStateTest {
    private final TurnedCluster cluster = new TurnedCluster(3);
    private final TurnedNode leader = cluster.settle();
    private final TurnedNode follower = cluster.followers().get(0);
    private final NodeId followerId = follower.self.node();

    private static String statesWhere(Predicate<ServiceState> condition) {
        return Stream.of(ServiceState.values()).filter(condition).toList().toString();
    }

    private void write(int commands) {
        for (int i = 0; i < commands; i++) {
            var outcome = leader.submit("x", 60_000);
            cluster.runUntil("the command completes", () -> !outcome.isEmpty());
        }
    }

    private List<NodeId> survey() {
        List<List<NodeId>> results = new ArrayList<>();
        leader.driver.surveyVoters(results::add);
        leader.driver.surveyVoters(results::add);
        cluster.runUntil("the survey ends", () -> !results.isEmpty());
        assertEquals(List.of(results.get(0), results.get(0)), results);
        return results.get(0);
    }

    @Test
    void eachSignalCoversItsStates() {
        assertEquals("[SERVING]", statesWhere(ServiceState::isReady));
        assertEquals("[BEHIND, CATCHING_UP, CALLBACKS_BLOCKED, SERVING]", statesWhere(ServiceState::actsAsLeader));
        assertEquals(
                "[REMOVED, NO_LEADER, LOADING, WRITES_BLOCKED, CATCHING_UP, CALLBACKS_BLOCKED, SERVING]",
                statesWhere(state -> !state.isImpaired()));
    }

    @Test
    void aNodeIsNeverReadyBetweenAPartitionAndTheEndOfALongLog() {
        cluster.lost = sent -> sent.to().equals(followerId);
        write(20);
        cluster.runUntil("it has lost the leader", () -> follower.driver.serviceState() == ServiceState.NO_LEADER);

        follower.applyStuck = true;
        cluster.lost = sent -> false;
        for (int tick = 0; tick < 300; tick++) {
            cluster.tick();
            assertFalse(follower.driver.isReady());
        }
        assertEquals(ServiceState.BEHIND, follower.driver.serviceState());
        assertEquals(List.of(followerId), survey());

        follower.applyStuck = false;
        cluster.runUntil("it is ready", follower.driver::isReady);
        assertEquals(leader.applied(), follower.applied());
        assertEquals(List.of(), survey());
    }

    @Test
    void aPausedProcessIsNotReadyWhileItAppliesWhatItHasMissed() {
        cluster.down.add(followerId.number());
        write(20);
        cluster.run(2_000);

        follower.applyStuck = true;
        cluster.down.clear();
        cluster.run(1_200);
        assertEquals(ServiceState.BEHIND, follower.driver.serviceState());
    }

    @Test
    void aConnectedVoterWithAFullDiskCannotTakeOver() {
        follower.driver.onJournalSpace(false, "no next segment");
        assertEquals(ServiceState.DISK_FULL, follower.driver.serviceState());
        assertEquals(List.of(followerId), survey());
    }

    @Test
    void aConnectedVoterThatDoesNotAnswerCannotTakeOver() {
        cluster.down.add(followerId.number());
        assertEquals(List.of(followerId), survey());
    }
}

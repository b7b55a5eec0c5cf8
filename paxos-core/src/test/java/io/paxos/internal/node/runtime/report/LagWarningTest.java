// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.ReplicaStatus.Role;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class LagWarningTest {

    private static final Ballot LEADER = new Ballot(1, new MemberId(new NodeId(1), new Incarnation(7)));

    private final LagWarning lagWarning = new LagWarning();
    private final List<String> warnings = new ArrayList<>();
    private Role role = Role.LEARNER;

    private void poll(long second, Ballot leader, long chosen, long applied, boolean isFetching) {
        var replica = new ReplicaStatus(
                role, FoundingId.NONE, List.of(), leader, leader, chosen, chosen, 0, 0, 0, 0, chosen, List.of());
        String warning = lagWarning.poll(replica, applied, isFetching, 1_000 * second);
        if (warning != null) {
            warnings.add(warning);
        }
    }

    /** Returns the warnings of 15 s in which the log grows by 100 slots per second. */
    private List<String> warningsOf(LongUnaryOperator lagAtSecond, boolean isFetching) {
        for (long second = 0; second <= 15; second++) {
            long chosen = 5_000 + 100 * second;
            poll(second, LEADER, chosen, chosen - lagAtSecond.applyAsLong(second), isFetching);
        }
        return warnings;
    }

    /** The member replays its own log, and then learns of the slots of its downtime. The cluster is idle. */
    @Test
    void slotsThatARestartedMemberHasMissedAreNoLoad() {
        poll(0, Ballot.NONE, 5_000, 0, false);
        for (long second = 1; second <= 25; second++) {
            poll(second, LEADER, 500_000, 10_000 * second, false);
        }
        assertEquals(List.of(), warnings);
    }

    @Test
    void memberThatWaitsForItsVoteWarnsToo() {
        role = Role.FOLLOWER_WITHOUT_VOTE;
        assertEquals(1, warningsOf(second -> 1_000 + 40 * second, false).size());
    }

    @Test
    void voterIsSilent() {
        role = Role.FOLLOWER;
        assertEquals(List.of(), warningsOf(second -> 1_000 + 40 * second, false));
    }

    @Test
    void memberThatFallsBehindNamesBothRatesOnce() {
        assertEquals(
                List.of("is 1400 slots behind, and cannot keep up: it applies 60.0 slots per second, but needs more"
                        + " than 100.0. Lower the load, or use a faster machine"),
                warningsOf(second -> 1_000 + 40 * second, false));
    }

    @Test
    void memberThatCatchesUpIsSilent() {
        assertEquals(List.of(), warningsOf(second -> 1_000 - second, false));
    }

    @Test
    void memberThatWaitsForItsSnapshotIsSilent() {
        assertEquals(List.of(), warningsOf(second -> 5_000 + 100 * second, false));
    }

    @Test
    void smallLagIsNormal() {
        assertEquals(List.of(), warningsOf(second -> LagWarning.LAG_SLOTS_MIN - 1, false));
    }

    @Test
    void memberThatFetchesASnapshotIsSilent() {
        assertEquals(List.of(), warningsOf(second -> 1_000 + 40 * second, true));
    }
}

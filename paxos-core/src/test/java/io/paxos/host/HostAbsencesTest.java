// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.NodeId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HostAbsencesTest {
    private static final NodeId HOST = new NodeId(2);
    private static final long LIMIT_MILLIS = 10L * HostAbsences.TIMEOUTS_MAX;

    private final HostAbsences absences = new HostAbsences(10);

    private boolean isDeadAt(long nowMillis, boolean isReachable) {
        absences.observe(Set.of(HOST), host -> isReachable, nowMillis);
        return absences.isDead(1, HOST);
    }

    @Test
    void onlyAnUninterruptedAbsenceCounts() {
        assertFalse(isDeadAt(0, false));
        assertFalse(isDeadAt(LIMIT_MILLIS - 1, false));
        assertFalse(isDeadAt(LIMIT_MILLIS, true));
        assertFalse(isDeadAt(LIMIT_MILLIS + 1, false));
        assertTrue(isDeadAt(2 * LIMIT_MILLIS + 1, false));
        assertFalse(isDeadAt(2 * LIMIT_MILLIS + 2, true));
    }

    private boolean isSilentReplicaDeadAt(long nowMillis) {
        absences.observe(Set.of(HOST), host -> true, nowMillis);
        absences.observeVoters(1, List.of(HOST), voter -> false);
        return absences.isDead(1, HOST);
    }

    @Test
    void aSilentReplicaOnAReachableHostIsDeadOnlyInItsGroup() {
        assertFalse(isSilentReplicaDeadAt(0));
        assertFalse(isSilentReplicaDeadAt(LIMIT_MILLIS - 1));
        assertTrue(isSilentReplicaDeadAt(LIMIT_MILLIS));
        assertFalse(absences.isDead(2, HOST));
    }

    @Test
    void silenceDuringAnEarlierLeadershipDoesNotCount() {
        assertFalse(isSilentReplicaDeadAt(0));
        assertFalse(isDeadAt(1, true));
        assertFalse(isSilentReplicaDeadAt(LIMIT_MILLIS));
    }
}

// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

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

    @Test
    void aHostInACrashLoopIsDeadWhileItIsDown() {
        for (int crash = 0; crash < HostAbsences.CRASHES_MIN - 1; crash++) {
            assertFalse(isDeadAt(crash * LIMIT_MILLIS / 2, false));
            assertFalse(isDeadAt(crash * LIMIT_MILLIS / 2 + 10, true));
        }
        assertTrue(isDeadAt(2 * LIMIT_MILLIS, false));
        assertFalse(isDeadAt(2 * LIMIT_MILLIS + 10, true));
        assertFalse(isDeadAt(3 * LIMIT_MILLIS + 10, false), "a long run ends the loop");
    }

    @Test
    void aReplicaInACrashLoopIsDeadOnlyAfterTheAllowedAbsence() {
        for (long nowMillis = 0; nowMillis < LIMIT_MILLIS; nowMillis += 20) {
            assertFalse(isSilentReplicaDeadAt(nowMillis));
            absences.observe(Set.of(HOST), host -> true, nowMillis + 10);
            absences.observeVoters(1, List.of(HOST), voter -> true);
        }
        assertTrue(isSilentReplicaDeadAt(LIMIT_MILLIS));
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

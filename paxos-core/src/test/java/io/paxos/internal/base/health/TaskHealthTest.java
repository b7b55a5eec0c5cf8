// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TaskHealthTest {
    private long nowSeconds;
    private final TaskHealth health = new TaskHealth(() -> TimeUnit.SECONDS.toNanos(nowSeconds));

    @Test
    void lastingFailureStaysUntilASuccessAndHidesTheMessage() {
        health.onFailure(MonitoredTask.SNAPSHOT, new IllegalStateException("a customer's name"));
        nowSeconds = 100_000;
        assertEquals(
                List.of("a snapshot has failed (java.lang.IllegalStateException): the log grows until one succeeds"),
                health.reasons());

        health.onSuccess(MonitoredTask.SNAPSHOT);
        assertEquals(List.of(), health.reasons());
    }

    @Test
    void failureOfATaskThatMayNeverRunAgainEndsAfterAMinute() {
        health.onFailure(MonitoredTask.TRANSFER_OUT, "damaged");
        nowSeconds = 59;
        assertTrue(health.isFailing(MonitoredTask.TRANSFER_OUT));
        nowSeconds = 60;
        assertFalse(health.isFailing(MonitoredTask.TRANSFER_OUT));
    }

    @ParameterizedTest
    @EnumSource
    void oneHangingCallIsFoundAmongCallsThatReturn(MonitoredTask task) {
        CallTimer.Calls hanging = health.begin(task);
        while (nowSeconds <= task.hangSeconds) {
            assertFalse(health.call(task, () -> health.isFailing(task)));
            nowSeconds++;
        }
        assertEquals(
                List.of(task.subject + " has hung for " + task.hangSeconds + " s: " + task.consequence),
                health.reasons());

        hanging.end();
        assertEquals(List.of(), health.reasons());
    }

    @Test
    void overlappingShortCallsAreNoHang() {
        CallTimer.Calls open = health.begin(MonitoredTask.VALIDATION);
        for (; nowSeconds < 100; nowSeconds++) {
            CallTimer.Calls next = health.begin(MonitoredTask.VALIDATION);
            open.end();
            open = next;
            assertEquals(List.of(), health.reasons());
        }
    }
}

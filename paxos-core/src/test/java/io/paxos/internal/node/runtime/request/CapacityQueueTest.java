// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CapacityQueueTest {

    @Test
    void newCallerDoesNotOvertakeAWaitingOne() throws Exception {
        var isWaiting = new CountDownLatch(1);
        var queue = new CapacityQueue(() -> {
            isWaiting.countDown();
            return false;
        });
        var isAdmitted = new AtomicBoolean();
        var first = new FutureTask<>(() -> queue.await(isAdmitted::get, 60_000));
        new Thread(first).start();
        isWaiting.await();

        boolean hasOvertaken = queue.await(() -> true, 1);
        isAdmitted.set(true);

        assertFalse(hasOvertaken);
        assertTrue(first.get());
    }
}

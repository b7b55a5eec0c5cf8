// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckQueueTest {
    @Test
    void checksBehindAHangingOneAreBoundedAndTakeNoThread() {
        ArrayDeque<Runnable> threads = new ArrayDeque<>();
        List<String> checked = new ArrayList<>();
        CheckQueue queue = new CheckQueue(threads::add, 1_000);

        assertTrue(queue.tryExecute(0, () -> checked.add("empty")));
        assertTrue(queue.tryExecute(5_000, () -> checked.add("large")));
        assertFalse(queue.tryExecute(0, () -> checked.add("refused")));
        assertEquals(1, threads.size());

        threads.remove().run();
        threads.remove().run();
        assertTrue(queue.tryExecute(0, () -> checked.add("later")));
        threads.remove().run();
        assertEquals(List.of("empty", "large", "later"), checked);
    }
}

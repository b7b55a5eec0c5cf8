// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class SnapshotTasksTest {

    private final SoleVoter node = new SoleVoter();

    private void requestFailingCapture(Error thrown) throws IOException {
        node.start();
        node.onCapture = () -> {
            throw thrown;
        };
        node.iterate(driver -> assertTrue(driver.snapshots().takeNow()));
    }

    @Test
    void outOfMemoryErrorOfACaptureReachesTheHost() throws IOException {
        Error noMemory = new OutOfMemoryError("planted");
        requestFailingCapture(noMemory);
        assertSame(noMemory, assertThrows(Error.class, node::applyAll));
    }

    @Test
    void anyOtherErrorOnlyEndsTheAttempt() throws IOException {
        requestFailingCapture(new StackOverflowError());
        node.applyAll();
        node.onCapture = () -> {};
        node.iterate(driver -> driver.snapshots().takeNow());
        node.applyAll();
        assertEquals(1, node.held.snapshotTasks.size(), "the next attempt queues its write");
    }
}

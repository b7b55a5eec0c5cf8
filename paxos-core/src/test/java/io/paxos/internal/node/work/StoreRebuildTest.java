// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.SumStore;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.node.driver.failure.SkipRequest;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.FailurePolicy;
import io.paxos.model.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node with a store, in virtual time, whose state machine throws during a flush. */
class StoreRebuildTest implements AutoCloseable {

    private final Path directory = Files.createTempDirectory("store");
    private boolean isFaulty;

    private final SumStore store = new SumStore() {
        @Override
        public synchronized byte[] apply(Entry entry) {
            if (isFaulty) {
                isFaulty = false;
                throw new ArithmeticException();
            }
            return super.apply(entry);
        }
    };

    private final SoleVoter node =
            new SoleVoter(store.asApplicationIn(directory), new MemoryStorage(), SnapshotOptions.DEFAULT);

    StoreRebuildTest() throws IOException {}

    private void run(long millis) throws IOException {
        for (long end = node.nowMillis + millis; node.nowMillis < end; ) {
            node.runMillis(10);
            for (var read : HeldWork.takeAll(node.held.logReads)) {
                node.workers.journal().read(read, lost -> {});
            }
            for (SnapshotTask task : HeldWork.takeAll(node.held.snapshotTasks)) {
                node.workers.snapshots().run(task, node.held.applyTasks::add);
            }
        }
    }

    @Test
    void aFlushFromBeforeTheFailureIsCancelledBecauseReopeningCanLoseItsSlots() throws IOException {
        node.workers.applier().failureMemory.use(FailurePolicy.WAIT);
        node.start();
        node.iterate(driver -> driver.snapshots().takeNow());
        node.applyAll();
        isFaulty = true;
        node.submit(5_000);
        node.runMillis(100);
        ApplyFailure failure = node.core.driver().failures().view().failure();

        node.iterate(driver -> driver.failures()
                .skip(new SkipRequest(
                        failure.position(), failure.checksumText(), SkipRequest.Scope.ONE, 5_000, outcome -> {})));
        run(3_000);

        assertTrue(node.core.driver().isReady());
        assertEquals(0, node.core.driver().status().snapshots().flushedSlot());
        node.iterate(driver -> driver.snapshots().takeNow());
        run(1_000);
        assertTrue(node.core.driver().status().snapshots().flushedSlot() > failure.slot());
    }

    @Override
    @AfterEach
    public void close() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
